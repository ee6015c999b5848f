/** Stage 4, with its checks of idempotent producers. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { listsVersions } from '../checks/descriptions.ts'
import { asWritten, tear } from '../checks/log-files.ts'
import { expectProducersKnown, expectRetry, newProducerIds, producerOf } from '../checks/producers.ts'
import type { Stage } from '../checks/stage.ts'
import { audit } from '../client/audit.ts'
import { type Batch, damaged } from '../client/batch.ts'
import type { Partition } from '../client/partition.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { connectAll } from '../disturbances/disturb-request.ts'
import { expectFields } from '../mistake.ts'
import { anyText, groups } from './group-offsets.ts'

const { NONE, OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH } = errorCode

export const exactlyOnce: Stage = {
  number: 4,
  handout: '4-exactly-once',
  title: inBoth('Offsets of a group, and an idempotent producer', '그룹의 오프셋과 멱등적 프로듀서'),
  brokers: 1,
  checks: [
    listsVersions([
      [apis.findCoordinator, 0],
      [apis.offsetCommit, 2],
      [apis.offsetFetch, 1],
      [apis.initProducerId, 0],
    ]),
    { title: inBoth('the offsets of two groups, and restarts', '두 그룹의 오프셋과 재시작'), run: groups },
    { title: inBoth('groups with any name', '어떤 이름이든 가능한 그룹'), run: anyText },
    { title: inBoth('lost responses, and retries', '사라진 응답과 재시도'), run: retries },
    { title: inBoth('gaps and epochs', '빠진 번호와 에포크'), run: gapsAndEpochs },
    { title: inBoth('producers across a restart', '재시작 전후의 프로듀서'), run: restart },
    { title: inBoth('many producers with long histories', '이력이 긴 여러 프로듀서'), run: histories },
  ],
}

const comesNext = inBoth(
  'This batch comes next: sequence numbers count records, separately for each producer and partition.',
  '이 배치가 다음 차례입니다. 시퀀스 번호는 프로듀서와 파티션마다 따로, 레코드 단위로 셉니다.',
)

async function retries(cluster: Cluster): Promise<void> {
  const [payments, other] = await cluster.create('payments', [1, 1])
  const [id, otherId] = await newProducerIds(cluster, [1, 1])
  const batchAt = producerOf(payments, id!)
  const write = (batch: Batch, partition = payments) => partition.write(cluster.client(), batch, { why: comesNext })
  const oldest = await write(batchAt(0, 0, 2))
  cluster.story.push(
    inBoth('That response is lost, and the producer connects again.', '이 응답이 사라져 프로듀서가 다시 연결함.'),
  )
  await expectRetry(payments, cluster.connect(), oldest)
  await write(producerOf(other, id!)(0, 0, 2), other)
  const latest: Batch[] = []
  for (const sequence of [2, 5, 8, 11, 14]) latest.push(await write(batchAt(0, sequence, 3)))
  await write(producerOf(payments, otherId!)(0, 0, 2))
  for (const batch of latest) await expectRetry(payments, cluster.client(), batch)
  const old = await payments.send(cluster.client(), oldest).reply()
  const why = inBoth(
    'An older retry gets the offset of its first copy, or the error 45.',
    '더 오래된 재시도에는 처음 저장한 오프셋이나 오류 45를 보냅니다.',
  )
  expectFields(old, old.errorCode === NONE ? { baseOffset: 0 } : { errorCode: OUT_OF_ORDER_SEQUENCE_NUMBER }, why)
  await write(batchAt(0, 17))
  await audit(payments, cluster.client())
  const plain = await other.write(cluster.client())
  await other.write(cluster.client(), plain, {
    why: inBoth(
      'A batch with the producerId −1 is always stored, even if it equals an earlier one.',
      'producerId가 −1인 배치는 이전 배치와 같더라도 항상 저장합니다.',
    ),
  })
}

const overEpoch = inBoth(
  'The producer has moved on to a higher epoch, so this batch is too late.',
  '프로듀서가 더 높은 에포크로 넘어갔으므로 이 배치는 너무 늦었습니다.',
)
const gap = inBoth(
  'An earlier batch is missing. If this one were stored, the records would be out of order.',
  '앞선 배치가 빠졌습니다. 이 배치를 저장하면 레코드의 순서가 바뀝니다.',
)

async function gapsAndEpochs(cluster: Cluster): Promise<void> {
  const [parcels] = await cluster.create('parcels', [1])
  const client = cluster.client()
  const [id] = await newProducerIds(cluster, [1])
  const batchAt = producerOf(parcels, id!)
  const refuse = async (batch: Batch, code: number, why: Bilingual) =>
    expectFields(await parcels.send(client, batch).reply(), { errorCode: code }, why)
  await parcels.write(client, batchAt(0, 40, 2), {
    why: inBoth(
      'A producer’s first batch in a partition is stored whatever its numbers are.',
      '파티션에서 프로듀서의 첫 배치는 번호와 상관없이 저장합니다.',
    ),
  })
  const missing = batchAt(0, 42)
  const early = batchAt(0, 43)
  await refuse(early, OUT_OF_ORDER_SEQUENCE_NUMBER, gap)
  for (const batch of [missing, early]) await parcels.write(client, batch, { why: comesNext })
  const overlap = inBoth(
    'This batch has more records than the stored one with its baseSequence, so it is no retry.',
    '이 배치는 baseSequence가 같은 저장된 배치보다 레코드가 많으므로 재시도가 아닙니다.',
  )
  await refuse(batchAt(0, 43, 2), OUT_OF_ORDER_SEQUENCE_NUMBER, overlap)
  const fromZero = inBoth(
    'A higher epoch counts from 0, and its batches are no retries of an older one.',
    '높은 에포크는 0부터 다시 세며, 그 배치는 이전 에포크의 재시도가 아닙니다.',
  )
  await refuse(batchAt(1, 44), OUT_OF_ORDER_SEQUENCE_NUMBER, fromZero)
  await parcels.write(client, batchAt(0, 44), {
    why: inBoth(
      'A refused batch changes nothing, not even the epoch.',
      '거부한 배치는 에포크를 포함해 아무것도 바꾸지 않습니다.',
    ),
  })
  for (const epoch of [1, 2]) await parcels.write(client, batchAt(epoch, 0), { why: fromZero })
  await refuse(batchAt(2, 43), OUT_OF_ORDER_SEQUENCE_NUMBER, fromZero)
  for (const batch of [batchAt(1, 1), early]) await refuse(batch, INVALID_PRODUCER_EPOCH, overEpoch)
  await audit(parcels, client)
}

async function restart(cluster: Cluster): Promise<void> {
  const [invoices] = await cluster.create('invoices', [1])
  const ids = await newProducerIds(cluster, [1, 1, 1])
  const batchAt = producerOf(invoices, ids[0]!)
  const stored = [batchAt(1, 0, 2), batchAt(1, 2)]
  for (const batch of stored) await invoices.write(cluster.client(), batch)
  const torn = batchAt(1, 3)
  await cluster.kill(1)
  tear(
    cluster,
    invoices,
    damaged(asWritten(invoices, torn)),
    inBoth(`a damaged copy of ${torn.name}`, `손상된 ${torn.name}`),
  )
  await cluster.start(1)
  const remembered = inBoth(
    'What the broker knows of a producer must survive a restart. It is all in the log.',
    '프로듀서에 대한 정보는 재시작한 뒤에도 남아야 합니다. 필요한 것은 모두 로그에 있습니다.',
  )
  for (const batch of stored) await expectRetry(invoices, cluster.client(), batch, remembered)
  expectFields(
    await invoices.send(cluster.client(), batchAt(0, 3)).reply(),
    { errorCode: INVALID_PRODUCER_EPOCH },
    remembered,
  )
  await invoices.write(cluster.client(), torn)
  const why = inBoth(
    'A batch that the recovery has dropped must be stored when it is retried.',
    '복구할 때 버린 배치는 재시도가 오면 저장해야 합니다.',
  )
  await audit(invoices, cluster.client(), { why })
  await newProducerIds(cluster, [1, 1, 1])
}

async function histories(cluster: Cluster): Promise<void> {
  const [bids] = await cluster.create('bids', [1])
  const write = (batch: Batch) => bids.write(cluster.client(), batch, { why: comesNext })
  // Another broker may have returned these ids. They are equal in their lower 32 bits.
  const [steady, raising] = [0, 2 ** 40].map((id) => producerOf(bids, id))
  for (let index = 0; index < 8; index++) {
    await write(steady!(0, 70_000 + 2 * index, 2))
    await write(raising!(index < 6 ? 0 : 300, index % 6))
  }
  for (let id = 5000; id < 5020; id++) await write(producerOf(bids, id)(2, 3))
  for (let count = 0; count < 110; count++) await bids.write(cluster.client())
  await expectProducersKnown(cluster, bids)
  await cluster.restart()
  await expectProducersKnown(cluster, bids)
  await write(raising!(300, 2))
  await expectStoredOnce(cluster, bids)
}

/** The first copy and its retries arrive together. */
async function expectStoredOnce(cluster: Cluster, partition: Partition): Promise<void> {
  const clients = await connectAll(cluster, 4)
  const why = inBoth(
    'The batch has arrived on four connections at once. Checking its numbers and storing it must be one step.',
    '이 배치는 연결 네 개로 동시에 도착했습니다. 번호 확인과 저장은 한 단계로 이루어져야 합니다.',
  )
  for (let baseSequence = 0; baseSequence < 60; baseSequence++, partition.end++) {
    const batch = partition.batch({ keyBytes: 10_000, producer: { producerId: 6000, producerEpoch: 0, baseSequence } })
    for (const pending of clients.map((client) => partition.send(client, batch)))
      expectFields(await pending.reply(), { errorCode: NONE, baseOffset: partition.end }, why)
  }
}
