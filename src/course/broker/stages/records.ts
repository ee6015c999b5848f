/** Stage 2: Produce, ListOffsets and Fetch. */

import { inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { BATCH_FIELD, LOG_OVERHEAD } from '../../../protocol/record-batch.ts'
import { listsVersions } from '../checks/descriptions.ts'
import type { Stage } from '../checks/stage.ts'
import { audit } from '../client/audit.ts'
import { type Batch, damaged, LARGEST_KEY_BYTES, withLength } from '../client/batch.ts'
import type { Partition } from '../client/partition.ts'
import { EARLIEST, FOREVER_MS, fetch, LATEST, listOffsets, produce } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, explained } from '../mistake.ts'

const { NONE } = errorCode

export const records: Stage = {
  number: 2,
  handout: '2-records',
  title: inBoth('Produce, ListOffsets and Fetch', 'Produce, ListOffsets, Fetch'),
  brokers: 1,
  checks: [
    listsVersions([
      [apis.produce, 3],
      [apis.fetch, 4],
      [apis.listOffsets, 1],
    ]),
    {
      title: inBoth('batches get offsets, and are read from any of them', '배치의 오프셋과 임의의 오프셋에서 읽기'),
      run: offsets,
    },
    { title: inBoth('several partitions in one request', '한 요청에 담긴 여러 파티션'), run: severalPartitions },
    { title: inBoth('batches of mixed sizes, and every limit', '크기가 다양한 배치와 여러 한도'), run: limits },
    { title: inBoth('damaged batches', '손상된 배치'), run: damagedBatches },
    { title: inBoth('a producer that does not wait', '기다리지 않는 프로듀서'), run: withoutWaiting },
  ],
}

const own = inBoth('Each partition has its own log and its own error.', '파티션마다 로그와 오류가 따로 있습니다.')
const endRule = inBoth(
  'The end offset is the one that the next record gets.',
  '끝 오프셋은 다음 레코드가 받을 오프셋입니다.',
)

async function offsets(cluster: Cluster): Promise<void> {
  const [orders] = await cluster.create('orders', [1])
  const client = cluster.client()
  await orders.expectEnd(client, 0, endRule)
  const batches: Batch[] = []
  for (const count of [1, 3, 2])
    batches.push(await orders.write(client, orders.batch({ count }), { acks: count === 3 ? 1 : -1 }))
  await orders.expectEnd(client, 6, endRule)
  const [earliest] = await listOffsets(client, [orders], EARLIEST).reply()
  expectFields(
    earliest!,
    { errorCode: NONE, offset: 0 },
    inBoth('The timestamp −2 asks for the first offset.', '타임스탬프 −2는 첫 오프셋을 묻습니다.'),
  )
  await audit(orders, client)
  const containing = inBoth(
    'The response begins with the batch that contains fetchOffset.',
    '응답은 fetchOffset이 든 배치로 시작해야 합니다.',
  )
  for (const [offset, index] of [0, 1, 1, 1, 2, 2].entries()) {
    const reply = await orders.fetch(client, offset, { maxWaitMs: FOREVER_MS }).reply(containing)
    orders.expectFirst(reply, { offset, batch: batches[index]! }, containing)
    expectFields(reply, { highWatermark: 6, lastStableOffset: 6 }, endRule)
  }
  const outside = inBoth(
    'A Fetch outside the log gets the error 1 at once, so that the consumer can reset its position.',
    '로그 범위를 벗어난 Fetch에는 바로 오류 1을 보내야 컨슈머가 위치를 다시 잡습니다.',
  )
  for (const offset of [7, -1, 2 ** 32])
    expectFields(
      await orders.fetch(client, offset, { maxWaitMs: FOREVER_MS }).reply(outside),
      { errorCode: errorCode.OFFSET_OUT_OF_RANGE },
      outside,
    )
}

async function severalPartitions(cluster: Cluster): Promise<void> {
  const known = [
    ...(await cluster.create('payments', [1])),
    ...(await cluster.create('refunds', [1])),
    ...(await cluster.create('payments', [1])),
  ]
  const unknown = [
    { topic: 'payments', index: 2 },
    { topic: 'payments', index: -1 },
    { topic: 'nowhere', index: 0 },
  ]
  const client = cluster.client()
  const batches = known.map((partition, index) => partition.batch({ count: index + 1 }))
  const places = [...unknown, ...known.map(({ place }) => place)]
  const missing = inBoth(
    'A partition that does not exist gets the error 3.',
    '존재하지 않는 파티션에는 오류 3을 보냅니다.',
  )
  const produced = await produce(
    client,
    places.map((place, index) => ({ ...place, records: batches.at(index - unknown.length)!.bytes })),
  ).reply()
  const listed = await listOffsets(client, places, LATEST).reply()
  const fetched = await fetch(
    client,
    places.map((place) => ({ ...place, fetchOffset: 0 })),
  ).reply()
  for (const replies of [produced, listed, fetched])
    for (const reply of replies.slice(0, unknown.length))
      expectFields(reply, { errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION }, missing)
  for (const [index, partition] of known.entries()) {
    const at = unknown.length + index
    expectFields(produced[at]!, { errorCode: NONE, baseOffset: 0 }, own)
    expectFields(listed[at]!, { errorCode: NONE, offset: index + 1 }, own)
    partition.expectFirst(fetched[at]!, { offset: 0, batch: batches[index]! }, own)
  }
  const mixed = await listOffsets(client, [{ ...known[0]!.place, timestamp: EARLIEST }, known[2]!], LATEST).reply()
  for (const [index, offset] of [0, 3].entries()) expectFields(mixed[index]!, { offset }, own)
  const atOnce = inBoth(
    'A Fetch waits only if none of its partitions has records or an error.',
    'Fetch는 어느 파티션에도 레코드나 오류가 없을 때만 기다립니다.',
  )
  const empty = { ...known[0]!.place, fetchOffset: 1 }
  for (const other of [
    { ...known[1]!.place, fetchOffset: 0 },
    { ...known[1]!.place, fetchOffset: 9 },
    { ...unknown[0]!, fetchOffset: 0 },
  ])
    for (const parts of [
      [empty, other],
      [other, empty],
    ])
      await fetch(client, parts, { maxWaitMs: FOREVER_MS }).reply(atOnce)
}

const oversized = inBoth(
  'In each partition, the first batch is sent even if it exceeds partitionMaxBytes. Otherwise the consumer is stuck at it forever.',
  '파티션마다 첫 배치는 partitionMaxBytes를 넘더라도 보내야 합니다. 그러지 않으면 컨슈머가 그 배치에서 영영 멈춥니다.',
)

async function limits(cluster: Cluster): Promise<void> {
  const partitions = await cluster.create('photos', [1, 1])
  const [photos] = partitions
  const client = cluster.client()
  for (const keyBytes of [10, 10, 5000, 10, 400, 900, 400, 10]) await photos.write(client, photos.batch({ keyBytes }))
  const header = inBoth(
    'The previous batch is compressed, and came with a baseOffset of its own. Its header says how many records it has.',
    '앞의 배치는 압축되어 있고 baseOffset에 값이 들어 있었습니다. 레코드 수는 헤더에 있습니다.',
  )
  const unusual = inBoth(
    'This batch is compressed, and the broker sets its baseOffset.',
    '이 배치는 압축되어 있으며, baseOffset은 브로커가 정합니다.',
  )
  await explained(photos.write(client, photos.batch({ count: 300, isUnusual: true })), unusual)
  await photos.write(client, photos.batch(), { why: header })
  const log = await audit(photos, client)
  const ends = inBoth(
    'The records end before the first batch that does not fit.',
    '레코드는 한도에 들어가지 않는 첫 배치 앞에서 끝납니다.',
  )
  for (const [index, { offset: first, batch }] of log.entries()) {
    const offset = first + batch.count - 1
    const sizes = log.slice(index).map(({ bytes }) => bytes.length)
    const almostEnough = sizes.map((_, last) => sizes.slice(0, last + 1).reduce((sum, size) => sum + size, -1))
    for (const partitionMaxBytes of [0, ...almostEnough]) {
      const reply = await photos.fetch(client, offset, { partitionMaxBytes }).reply()
      photos.batchesIn(reply, offset, ends)
      photos.expectFirst(reply, { offset, batch }, oversized)
    }
  }
  await largestBatches(cluster, partitions)
}

async function largestBatches(cluster: Cluster, partitions: readonly Partition[]): Promise<void> {
  const client = cluster.client()
  const why = inBoth(
    'A batch has up to 1 MB, and a request may have several.',
    '배치는 최대 1 MB이고, 한 요청에 여러 개가 있을 수 있습니다.',
  )
  const batches = partitions.map((partition, index) =>
    partition.batch({ keyBytes: index === 0 ? 200_000 : LARGEST_KEY_BYTES }),
  )
  const produced = await produce(
    client,
    partitions.map(({ place }, index) => ({ ...place, records: batches[index]!.bytes })),
  ).reply(why)
  for (const [index, partition] of partitions.entries()) {
    expectFields(produced[index]!, { errorCode: NONE, baseOffset: partition.end++ }, why)
    await partition.write(client)
  }
  for (const limits of [
    [1000, 2_000_000],
    [2_000_000, 1000],
  ]) {
    const parts = partitions.map(({ place, end }, index) => ({
      ...place,
      fetchOffset: end - 2,
      partitionMaxBytes: limits[index]!,
    }))
    for (const [index, reply] of (await fetch(client, parts).reply()).entries())
      partitions[index]!.expectFirst(reply, { offset: parts[index]!.fetchOffset, batch: batches[index]! }, oversized)
  }
}

async function damagedBatches(cluster: Cluster): Promise<void> {
  const [parcels, other] = await cluster.create('parcels', [1, 1])
  const client = cluster.client()
  const { bytes } = parcels.batch()
  const checksum = inBoth(
    'Bytes of this batch have changed, so its checksum is wrong.',
    '이 배치는 바이트가 바뀌어 체크섬이 맞지 않습니다.',
  )
  const length = inBoth(
    'The batchLength of this batch is not the number of bytes that follow it. The checksum does not cover that field.',
    '이 배치의 batchLength는 뒤따르는 바이트 수와 다릅니다. 이 필드는 체크섬에 포함되지 않습니다.',
  )
  const wrongChecksums = [
    ...[{}, { keyBytes: 100_000 }, { isUnusual: true }].map((options) => damaged(parcels.batch(options).bytes)),
    bytes.slice().fill(0, BATCH_FIELD.crc, BATCH_FIELD.attributes),
  ]
  const wrongLengths = [
    ...[bytes.length, bytes.length - LOG_OVERHEAD - 1, -1].map((batchLength) => withLength(bytes, batchLength)),
    Buffer.concat([bytes, Buffer.alloc(5)]),
    ...[-1, 30, 5].map((end) => bytes.subarray(0, end)),
  ]
  for (const [index, records] of [...wrongChecksums, ...wrongLengths].entries()) {
    const why = index < wrongChecksums.length ? checksum : length
    const parts = [
      { ...parcels.place, records },
      { ...other.place, records: other.batch().bytes },
    ]
    const [refused, stored] = await produce(client, parts, { acks: index % 2 === 0 ? -1 : 1 }).reply(why)
    expectFields(refused!, { errorCode: errorCode.CORRUPT_MESSAGE }, why)
    expectFields(stored!, { errorCode: NONE, baseOffset: index }, own)
    await parcels.expectEnd(
      client,
      0,
      inBoth('A refused batch must not be stored.', '거부한 배치는 저장하면 안 됩니다.'),
    )
  }
  await parcels.write(client)
  await audit(parcels, client)
}

async function withoutWaiting(cluster: Cluster): Promise<void> {
  const [clicks] = await cluster.create('clicks', [1])
  const client = cluster.client()
  const why = inBoth(
    'The batches of one connection are stored in the order in which they were sent, including those with acks 0.',
    '한 연결의 배치는 acks가 0인 것도 포함해 보낸 순서대로 저장해야 합니다.',
  )
  // Not even an error gets a response.
  for (const place of [clicks.place, { topic: 'nowhere', index: 0 }])
    produce(client, [{ ...place, records: damaged(clicks.batch().bytes) }], { acks: 0 })
  const sent = [0, -1, 1, 0, -1].map((acks) => ({
    acks,
    pending: clicks.send(client, clicks.batch({ keyBytes: acks === 0 ? 100_000 : 10 }), { acks }),
  }))
  for (const [baseOffset, { acks, pending }] of sent.entries())
    if (acks !== 0) expectFields(await pending.reply(), { errorCode: NONE, baseOffset }, why)
  await audit(clicks, client)
}
