/** Every request that a broker answers at once, in a form that can be sent any number of times, on any connection to broker 1. */

import { inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { expectVersions, NO_SOFTWARE } from '../checks/descriptions.ts'
import { Group } from '../checks/group.ts'
import { expectRetry, findCoordinator, newProducerId, newProducerIds } from '../checks/producers.ts'
import { audit } from '../client/audit.ts'
import { type Batch, LARGEST_KEY_BYTES } from '../client/batch.ts'
import { type Connection, mapReply, type Pending } from '../client/connection.ts'
import type { Partition } from '../client/partition.ts'
import { CONSUMER, endsOfEpochs, LATEST, listOffsets, type Outcome } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, Mistake } from '../mistake.ts'
import type { Subject, Trait } from './subject.ts'

export interface RequestScene {
  readonly cluster: Cluster
  readonly partition: Partition
  /** Whether a broker can respond without reading the body. */
  readonly mayIgnoreBody?: boolean
  /** The reply checks the response. `isLarge` asks for a large request or response, if there is one. */
  send(connection: Connection, isLarge?: boolean): Pending<unknown>
  /** Checks what the requests so far have stored. */
  audit?(): Promise<unknown>
}

type Parts = Omit<RequestScene, 'cluster' | 'partition'>
type Prepare = (cluster: Cluster, partition: Partition) => Parts | Promise<Parts>

const { NONE, NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH } = errorCode
const IN_FLIGHT_MAX = 5
const usual = inBoth('This request must get its usual response.', '이 요청은 평소와 같은 응답을 받아야 합니다.')

export const requests: readonly Subject<RequestScene>[] = [
  request('ApiVersions', 1, [], () => ({
    mayIgnoreBody: true,
    send: (connection) =>
      mapReply(connection.send(apis.apiVersions, 0, NO_SOFTWARE), (reply) =>
        expectVersions(reply, [[apis.metadata, 1]]),
      ),
  })),
  request('Metadata', 1, ['large'], metadata),
  request('Produce', 2, ['stores', 'led'], produce),
  request('ListOffsets', 2, ['led'], listOffset),
  request('Fetch', 2, ['large', 'led'], fetchAs(CONSUMER)),
  request('FindCoordinator', 4, [], (cluster) => ({
    mayIgnoreBody: true,
    send: (connection) => findCoordinator(cluster, connection),
  })),
  request('OffsetCommit', 4, ['stores'], offsetCommit),
  request('OffsetFetch', 4, [], offsetFetch),
  request('InitProducerId', 4, ['stores'], (cluster) => ({
    mayIgnoreBody: true,
    send: (connection) => newProducerId(cluster, connection),
    audit: () => newProducerIds(cluster, [1, 1]),
  })),
  { ...request('Produce', 4, ['stores'], idempotentProduce), name: inBoth('an idempotent Produce', '멱등적 Produce') },
  request('Fetch v9', 5, ['large', 'led'], fetchAs(2)),
  request('OffsetForLeaderEpoch', 6, ['led'], endOfEpoch),
]

function request(name: string, stage: number, traits: readonly Trait[], partsOf: Prepare): Subject<RequestScene> {
  async function prepare(cluster: Cluster): Promise<RequestScene> {
    const [partition] = await cluster.create('orders', [1])
    return { cluster, partition, ...(await partsOf(cluster, partition)) }
  }
  return { name: inBoth(name, name), stage, traits, prepare }
}

/** Checks the error, which is `refusal` once broker 1 is deposed. Returns whether there is none. */
function isServed({ leader }: Partition, reply: Outcome, refusal: number = NOT_LEADER_OR_FOLLOWER): boolean {
  const deposed = inBoth('Broker 1 no longer leads this partition.', '브로커 1은 더 이상 이 파티션의 리더가 아닙니다.')
  expectFields(reply, { errorCode: leader === 1 ? NONE : refusal }, leader === 1 ? usual : deposed)
  return leader === 1
}

function metadata(): Parts {
  const clientIds = ['samsa', null, '', '가게'.repeat(100)]
  const nameOf = (number: number) => String(number).replace(/\d/g, (digit) => 'abcdefghij'[Number(digit)]!)
  const many = Array.from({ length: 1000 }, (_, index) => nameOf(index).padEnd(240, 'z'))
  let count = 0
  return {
    send(connection, isLarge) {
      const names = isLarge ? many : ['orders', `unknowntopic${nameOf(count)}`]
      const clientId = clientIds[count++ % clientIds.length] ?? null
      const pending = connection.send(apis.metadata, 1, { topics: names.map((name) => ({ name })) }, { clientId })
      return mapReply(pending, ({ exchange, topics }) => {
        const found = new Set(topics.map(({ name }) => name))
        const missing = names.filter((name) => !found.has(name)).slice(0, 1)
        expectFields({ exchange, topics: topics.length, missing }, { topics: names.length, missing: [] }, usual)
      })
    },
  }
}

function produce(cluster: Cluster, partition: Partition): Parts {
  const latest = new Map<Connection, number>()
  const inOrder = inBoth(
    'The batches of one connection must be stored in the order in which they were sent.',
    '한 연결의 배치는 보낸 순서대로 저장해야 합니다.',
  )
  return {
    send: (connection, isLarge) =>
      mapReply(partition.send(connection, partition.batch({ keyBytes: isLarge ? 30_000 : 10 })), (reply) => {
        if (!isServed(partition, reply)) return
        if (reply.baseOffset <= (latest.get(connection) ?? -1))
          throw new Mistake(inOrder, [reply.exchange], 'baseOffset')
        latest.set(connection, reply.baseOffset)
      }),
    audit: () => audit(partition, cluster.client()),
  }
}

/** A producer sends only as many batches as may be in flight, so that each can be retried. */
function idempotentProduce(cluster: Cluster, partition: Partition): Parts {
  const latest = new Map<Connection, Batch>()
  const sent: Batch[] = []
  const store = (connection: Connection, batch: Batch) =>
    mapReply(partition.send(connection, batch), (reply) => isServed(partition, reply))
  let producerId = 7_000_000
  return {
    send(connection) {
      const last = latest.get(connection)?.producer
      const producer =
        last !== undefined && last.baseSequence + 1 < IN_FLIGHT_MAX
          ? { ...last, baseSequence: last.baseSequence + 1 }
          : { producerId: producerId++, producerEpoch: 0, baseSequence: 0 }
      const batch = partition.batch({ keyBytes: 10, producer })
      latest.set(connection, batch)
      sent.push(batch)
      return store(connection, batch)
    },
    async audit() {
      for (const batch of sent)
        if (partition.fates.get(batch) === 'unknown') await store(cluster.client(), batch).reply()
      for (const batch of [sent[0]!, sent.at(-1)!]) await expectRetry(partition, cluster.client(), batch)
      await audit(partition, cluster.client())
    },
  }
}

async function listOffset(cluster: Cluster, partition: Partition): Promise<Parts> {
  await partition.write(cluster.client())
  return {
    send: (connection) =>
      mapReply(listOffsets(connection, [partition], LATEST), ([reply]) => {
        if (isServed(partition, reply!)) expectFields(reply!, { offset: 1 }, usual)
      }),
  }
}

function fetchAs(replicaId: number): Prepare {
  return async (cluster, partition) => {
    const batches: Batch[] = []
    for (const keyBytes of [LARGEST_KEY_BYTES, 10, 900, 70])
      batches.push(await partition.write(cluster.client(), partition.batch({ keyBytes })))
    const refusal = replicaId === CONSUMER ? NOT_LEADER_OR_FOLLOWER : FENCED_LEADER_EPOCH
    let count = 0
    return {
      send(connection, isLarge) {
        const offset = isLarge ? 0 : 1 + (count++ % 3)
        return mapReply(partition.fetch(connection, offset, { replicaId, currentLeaderEpoch: 0 }), (reply) => {
          if (isServed(partition, reply, refusal))
            partition.expectFirst(reply, { offset, batch: batches[offset]! }, usual)
        })
      },
    }
  }
}

function offsetCommit(cluster: Cluster, { place }: Partition): Parts {
  const groups = new Map<Connection, Group>()
  return {
    send: (connection) =>
      groups.getOrInsertComputed(connection, () => new Group(`shop-${groups.size}`, place)).commit(connection),
    async audit() {
      for (const group of groups.values()) await group.fetch(cluster.client()).reply()
    },
  }
}

async function offsetFetch(cluster: Cluster, { place }: Partition): Promise<Parts> {
  const group = new Group('warehouse', place)
  await group.commit(cluster.client()).reply()
  return { send: (connection) => group.fetch(connection) }
}

async function endOfEpoch(cluster: Cluster, partition: Partition): Promise<Parts> {
  await partition.write(cluster.client())
  const asked = { ...partition.place, currentLeaderEpoch: 0, leaderEpoch: 0 }
  return {
    send: (connection) =>
      mapReply(endsOfEpochs(connection, [asked]), ([reply]) => {
        if (isServed(partition, reply!, FENCED_LEADER_EPOCH))
          expectFields(reply!, { leaderEpoch: 0, endOffset: 1 }, usual)
      }),
  }
}
