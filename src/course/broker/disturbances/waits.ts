/** Every request that waits on broker 1. In a cluster the followers are cut off and samsa fetches in their names, so it decides what is committed. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { newProducerIds } from '../checks/producers.ts'
import { commitRule, expectCommitted, expectStored, reportAs, writeToLeader } from '../checks/replicas.ts'
import { damaged } from '../client/batch.ts'
import { type Connection, mapReply, type Pending } from '../client/connection.ts'
import type { Partition, Stored } from '../client/partition.ts'
import { CONSUMER, type Fetched, fetch, type Outcome, type Produced, produce } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, Mistake } from '../mistake.ts'
import type { Subject, Trait } from './subject.ts'

interface Setting {
  readonly cluster: Cluster
  readonly partition: Partition
  /** A Fetch also names this one, which stays empty. */
  readonly idle: Partition
  /** Nobody waits for this one. */
  readonly other: Partition
}

interface Parts<Result extends Outcome> {
  /** For how long it must wait. */
  readonly rule: Bilingual
  /** The errors that it may get when the leader is deposed. */
  readonly refusals: readonly number[]
  start(connection: Connection, waitMs: number): Pending<Result>
  /** Waits until the broker has acted on the request that was started last, if that can be seen. */
  arrived?(): Promise<void>
  /** Writes to the partition in a way that must not end the wait. */
  write(): Promise<unknown>
  expectTimeUp(reply: Result): void
  /** Brings about what the requests wait for, and checks their responses. */
  finish(waiting: readonly Pending<Result>[]): Promise<void>
  /** Only if a commit ends the wait: prepares the waits for one new batch. The whole log must be committed. */
  nextBatch?(): Promise<BatchWaits<Result>>
}

/** The requests that wait for the commit of one batch. */
interface BatchWaits<Result extends Outcome> {
  /** They are started in this order. The last can be repeated. */
  readonly requests: readonly Pick<Parts<Result>, 'start' | 'arrived'>[]
  expectTimeUp(reply: Result): void
  expectServed(reply: Result, why: Bilingual): void
}

export type WaitScene = Setting & Parts<Outcome>

const { NONE, NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH } = errorCode

export const waits: readonly Subject<WaitScene>[] = [
  wait(inBoth('a Fetch that waits', '기다리는 Fetch'), 2, [], (setting) => fetchAtEnd(setting, CONSUMER)),
  wait(inBoth('a follower’s Fetch that waits', '기다리는 팔로워의 Fetch'), 5, ['led'], (setting) =>
    fetchAtEnd(setting, 2),
  ),
  wait(inBoth('a Fetch that waits for a commit', '커밋을 기다리는 Fetch'), 5, ['led'], fetchAtHighWatermark),
  wait(inBoth('a Produce that waits', '기다리는 Produce'), 5, ['led'], produceForAll),
]

function wait(
  name: Bilingual,
  stage: number,
  traits: readonly Trait[],
  partsOf: (setting: Setting) => Parts<Outcome>,
): Subject<WaitScene> {
  async function prepare(cluster: Cluster): Promise<WaitScene> {
    cluster.holdAll()
    const [idle, partition, other] = await cluster.create('alerts', [1, 1, 1])
    await cluster.changeIsr(other, [1])
    const setting = { cluster, partition, idle, other }
    return { ...setting, ...partsOf(setting) }
  }
  return { name, stage, traits, prepare }
}

/** @throws {Mistake} */
export function expectWaiting(waiting: readonly Pending<unknown>[], rule: Bilingual): void {
  const early = waiting.find(({ exchange }) => exchange.response !== undefined)
  if (early === undefined) return
  throw new Mistake(inBoth(`The response has come too early. ${rule.en}`, `응답이 너무 일찍 왔습니다. ${rule.ko}`), [
    early.exchange,
  ])
}

const wakes = inBoth(
  'A record that a waiting Fetch may read must end its wait, in any of its partitions, and for everybody who waits.',
  '기다리는 Fetch가 읽을 수 있는 레코드가 어느 파티션에든 생기면, 기다리던 모두가 바로 응답을 받아야 합니다.',
)

function fetching(
  { partition, idle }: Setting,
  replicaId: number,
  offsetOf: () => number,
): Omit<Parts<Fetched>, 'write' | 'finish'> {
  const rule = inBoth(
    'A Fetch with nothing that it may read waits until maxWaitMs after its arrival, and then gets no error and no records.',
    '읽을 수 있는 것이 없는 Fetch는 도착한 때부터 maxWaitMs만큼 기다린 뒤 오류도 레코드도 없는 응답을 받습니다.',
  )
  let count = 0
  return {
    rule,
    refusals: replicaId === CONSUMER ? [NOT_LEADER_OR_FOLLOWER] : [FENCED_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER],
    start(connection, maxWaitMs) {
      const at = count++ % 2
      const parts = [{ ...idle.place, fetchOffset: 0 }].toSpliced(at, 0, {
        ...partition.place,
        fetchOffset: offsetOf(),
      })
      return mapReply(fetch(connection, parts, { replicaId, currentLeaderEpoch: 0, maxWaitMs }), (replies) => {
        if (replicaId === CONSUMER && replies[at]!.errorCode === NONE)
          partition.committedIn(replies[at]!, parts[at]!.fetchOffset)
        return replies[at]!
      })
    },
    expectTimeUp(reply) {
      const visible = replicaId === CONSUMER && { highWatermark: offsetOf() }
      expectFields({ ...reply, records: reply.records.length }, { errorCode: NONE, records: 0, ...visible }, rule)
    },
  }
}

function fetchAtEnd(setting: Setting, replicaId: number): Parts<Fetched> {
  const { cluster, partition } = setting
  return {
    ...fetching(setting, replicaId, () => partition.end),
    write() {
      cluster.story.push(
        inBoth(`samsa sends a damaged batch to ${partition.name}.`, `${partition.name}에 손상된 배치 전송.`),
      )
      return produce(cluster.client(), [{ ...partition.place, records: damaged(partition.batch().bytes) }]).reply()
    },
    async finish(waiting) {
      const stored = { batch: partition.batch(), offset: partition.end++ }
      partition.send(cluster.connect(), stored.batch, { acks: (stored.offset % 3) - 1 })
      for (const pending of waiting) partition.expectFirst(await pending.reply(wakes), stored, wakes)
    },
  }
}

function fetchAtHighWatermark(setting: Setting): Parts<Fetched> {
  const { cluster, partition } = setting
  const uncommitted: Pick<Stored, 'offset' | 'batch'>[] = []
  const write = async (): Promise<void> => {
    uncommitted.push({ offset: partition.end, batch: await writeToLeader(cluster, partition) })
    await reportAs(cluster, partition, [2], partition.end)
  }
  return {
    ...fetching(setting, CONSUMER, () => uncommitted[0]?.offset ?? partition.end),
    write,
    async nextBatch() {
      uncommitted.length = 0
      const stored = { offset: partition.end, batch: await writeToLeader(cluster, partition) }
      const { start, expectTimeUp } = fetching(setting, CONSUMER, () => stored.offset)
      return {
        requests: [{ start }],
        expectTimeUp,
        expectServed: (reply, why) => partition.expectFirst(reply, stored, why),
      }
    },
    async finish(waiting) {
      do await write()
      while (uncommitted.length < 2)
      const first = uncommitted.shift()!
      await reportAs(cluster, partition, [3], first.offset + 1)
      for (const pending of waiting) {
        const reply = await pending.reply(wakes)
        partition.expectFirst(reply, first, wakes)
        expectFields(reply, { highWatermark: first.offset + 1, lastStableOffset: first.offset + 1 }, commitRule)
      }
    },
  }
}

function produceForAll({ cluster, partition }: Setting): Parts<Produced> {
  const rule = inBoth(
    'A Produce with acks −1 waits until the whole ISR has its own batch, whatever follows it. It gets the error 7 at timeoutMs after its arrival.',
    'acks가 −1인 Produce는 뒤에 무엇이 오든 ISR 전체가 자신의 배치를 가질 때까지만 기다립니다. 도착한 때부터 timeoutMs가 지나면 오류 7을 받습니다.',
  )
  const offsets = new Map<Pending<Produced>, number>()
  const expectTimeUp = (reply: Produced) => expectFields(reply, { errorCode: errorCode.REQUEST_TIMED_OUT }, rule)
  let arrived: () => Promise<void>
  return {
    rule,
    refusals: [NOT_LEADER_OR_FOLLOWER],
    start(connection, timeoutMs) {
      const batch = partition.batch()
      const pending = partition.send(connection, batch, { timeoutMs })
      offsets.set(pending, partition.end)
      arrived = () => expectStored(cluster, partition, batch, pending.exchange)
      return pending
    },
    arrived: () => arrived(),
    async write() {
      await writeToLeader(cluster, partition)
      await reportAs(cluster, partition, [2], partition.end)
    },
    expectTimeUp,
    async nextBatch() {
      const [producerId] = await newProducerIds(cluster, [1])
      const batch = partition.batch({ producer: { producerId: producerId!, producerEpoch: 0, baseSequence: 0 } })
      const baseOffset = partition.end
      let sent: Pending<Produced>
      const start = (connection: Connection, timeoutMs: number) => {
        sent = partition.send(connection, batch, { timeoutMs })
        return sent
      }
      return {
        // The second is a retry.
        requests: [{ start, arrived: () => expectStored(cluster, partition, batch, sent.exchange) }, { start }],
        expectTimeUp,
        expectServed: (reply, why) => expectFields(reply, { errorCode: NONE, baseOffset }, why),
      }
    },
    async finish(waiting) {
      await reportAs(cluster, partition, [2], partition.end)
      for (const [index, pending] of waiting.entries()) {
        const baseOffset = offsets.get(pending)!
        await reportAs(cluster, partition, [3], baseOffset + 1)
        expectFields(await pending.reply(rule), { errorCode: NONE, baseOffset }, rule)
        await expectCommitted(cluster, partition, baseOffset + 1, commitRule)
        expectWaiting(waiting.slice(index + 1), rule)
      }
      await reportAs(cluster, partition, [3], partition.end)
    },
  }
}
