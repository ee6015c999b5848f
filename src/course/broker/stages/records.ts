/** Stage 2: Produce, ListOffsets and a Fetch that waits. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { listsVersions } from '../checks/descriptions.ts'
import type { Stage } from '../checks/stage.ts'
import { audit } from '../client/audit.ts'
import { type Batch, damaged } from '../client/batch.ts'
import type { Partition } from '../client/partition.ts'
import { EARLIEST, type Fetched, FOREVER_MS, fetch, LATEST, listOffsets, produce } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, Mistake } from '../mistake.ts'

const WAIT_MS = 400
/** Timers may fire a little early, and Windows has a coarse clock. */
const EARLY_MS = 50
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
    { title: inBoth('a large batch, and a small limit', '큰 배치와 작은 한도'), run: limits },
    { title: inBoth('damaged batches', '손상된 배치'), run: damagedBatches },
    { title: inBoth('a producer that does not wait', '기다리지 않는 프로듀서'), run: withoutWaiting },
    { title: inBoth('a Fetch that waits until its time is up', '시간이 다 될 때까지 기다리는 Fetch'), run: timeIsUp },
    {
      title: inBoth('a Fetch that waits until a record arrives', '레코드가 올 때까지 기다리는 Fetch'),
      run: recordArrives,
    },
  ],
}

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
  const [earliest] = await listOffsets(client, [orders], EARLIEST)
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
    expectFirst(orders, reply, { offset, batch: batches[index]! }, containing)
    expectFields(reply, { highWatermark: 6, lastStableOffset: 6 }, endRule)
  }
  const outside = inBoth(
    'A Fetch outside the log gets the error 1 at once, so that the consumer can reset its position.',
    '로그 범위를 벗어난 Fetch에는 바로 오류 1을 보내야 컨슈머가 위치를 다시 잡습니다.',
  )
  for (const offset of [7, -1])
    expectFields(
      await orders.fetch(client, offset, { maxWaitMs: FOREVER_MS }).reply(outside),
      { errorCode: errorCode.OFFSET_OUT_OF_RANGE },
      outside,
    )
}

async function severalPartitions(cluster: Cluster): Promise<void> {
  const known = [...(await cluster.create('payments', [1, 1])), ...(await cluster.create('refunds', [1]))]
  const unknown = [
    { topic: 'payments', index: 2 },
    { topic: 'nowhere', index: 0 },
  ]
  const client = cluster.client()
  const batches = known.map((partition, index) => partition.batch({ count: index + 1 }))
  const places = [...unknown, ...known.map(({ place }) => place)]
  const own = inBoth('Each partition has its own log and its own error.', '파티션마다 로그와 오류가 따로 있습니다.')
  const missing = inBoth(
    'A partition that does not exist gets the error 3.',
    '존재하지 않는 파티션에는 오류 3을 보냅니다.',
  )
  const produced = await produce(
    client,
    places.map((place, index) => ({ ...place, records: batches.at(index - unknown.length)!.bytes })),
  ).reply()
  const listed = await listOffsets(client, places, LATEST)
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
    expectFirst(partition, fetched[at]!, { offset: 0, batch: batches[index]! }, own)
  }
}

async function limits(cluster: Cluster): Promise<void> {
  const [photos] = await cluster.create('photos', [1])
  const client = cluster.client()
  const small = await photos.write(client)
  await photos.write(client)
  const large = await photos.write(client, photos.batch({ keyBytes: 200_000 }))
  await photos.write(client)
  const why = inBoth(
    'The first batch is sent even if it exceeds partitionMaxBytes. Otherwise the consumer is stuck at it forever.',
    '첫 배치는 partitionMaxBytes를 넘더라도 보내야 합니다. 그러지 않으면 컨슈머가 그 배치에서 영영 멈춥니다.',
  )
  for (const [offset, batch, partitionMaxBytes] of [
    [0, small, small.bytes.length + 70],
    [2, large, 1000],
  ] as const) {
    const reply = await photos.fetch(client, offset, { partitionMaxBytes }).reply()
    expectFirst(photos, reply, { offset, batch }, why)
    const { length } = reply.records
    if (length <= Math.max(partitionMaxBytes, batch.bytes.length)) continue
    const what = inBoth(
      `The response has ${length} bytes of records, but partitionMaxBytes is ${partitionMaxBytes}. Only the first batch may exceed it.`,
      `partitionMaxBytes는 ${partitionMaxBytes}인데 응답의 레코드는 ${length}바이트입니다. 한도를 넘어도 되는 것은 첫 배치뿐입니다.`,
    )
    throw new Mistake(what, [reply.exchange])
  }
  await audit(photos, client)
}

async function damagedBatches(cluster: Cluster): Promise<void> {
  const [parcels] = await cluster.create('parcels', [1])
  const client = cluster.client()
  const { bytes } = parcels.batch()
  const longer = Buffer.from(bytes)
  longer.writeInt32BE(bytes.length, 8)
  const cases = [
    [
      damaged(bytes),
      inBoth(
        'One byte of this batch has changed, so its checksum is wrong.',
        '이 배치는 한 바이트가 바뀌어 체크섬이 맞지 않습니다.',
      ),
    ],
    [
      longer,
      inBoth(
        'The batchLength of this batch is too large. The checksum does not cover that field.',
        '이 배치는 batchLength가 너무 큽니다. 이 필드는 체크섬에 포함되지 않습니다.',
      ),
    ],
  ] as const
  for (const [records, why] of cases) {
    const [reply] = await produce(client, [{ ...parcels.place, records }]).reply(why)
    expectFields(reply!, { errorCode: errorCode.CORRUPT_MESSAGE }, why)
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
  const sent = [0, -1, 1, 0, -1].map((acks) => ({ acks, pending: clicks.send(client, clicks.batch(), { acks }) }))
  for (const [baseOffset, { acks, pending }] of sent.entries())
    if (acks !== 0) expectFields(await pending.reply(), { errorCode: NONE, baseOffset }, why)
  await audit(clicks, client)
}

async function timeIsUp(cluster: Cluster): Promise<void> {
  const [quiet, busy] = await cluster.create('returns', [1, 1])
  await quiet.write(cluster.client())
  const consumer = cluster.connect()
  const why = inBoth(
    'A Fetch at the end offset waits for maxWaitMs, and then gets no error and no records.',
    '끝 오프셋의 Fetch는 maxWaitMs만큼 기다린 뒤 오류도 레코드도 없는 응답을 받습니다.',
  )
  const startMs = performance.now()
  const waiting = quiet.fetch(consumer, 1, { maxWaitMs: WAIT_MS })
  const behind = quiet.fetch(consumer, 0)
  await busy.write(cluster.client())
  const reply = await waiting.reply(why)
  const waitedMs = Math.round(performance.now() - startMs)
  expectFields(reply, { errorCode: NONE, highWatermark: 1 }, why)
  quiet.batchesIn(reply, 1)
  if (waitedMs < WAIT_MS - EARLY_MS) throw new Mistake(tooEarly, [reply.exchange])
  await behind.reply()
}

const tooEarly = inBoth(
  'The Fetch got an empty response before maxWaitMs had passed. An idle consumer would ask again and again.',
  'maxWaitMs가 지나기 전에 Fetch가 빈 응답을 받았습니다. 읽을 것이 없는 컨슈머가 쉬지 않고 다시 묻게 됩니다.',
)

async function recordArrives(cluster: Cluster): Promise<void> {
  const [first, second] = await cluster.create('alerts', [1, 1])
  const client = cluster.client()
  const parts = [first, second].map(({ place }) => ({ ...place, fetchOffset: 0 }))
  const leaving = cluster.connect()
  fetch(leaving, parts, { maxWaitMs: FOREVER_MS })
  const waiting = [cluster.connect(), cluster.connect()].map((consumer) =>
    fetch(consumer, parts, { maxWaitMs: FOREVER_MS }),
  )
  cluster.story.push(
    inBoth('Three consumers wait for alerts-0 and alerts-1.', '컨슈머 셋이 alerts-0과 alerts-1을 기다림.'),
  )
  const concurrent = inBoth(
    'A Fetch that waits must not hold up other connections.',
    '기다리는 Fetch 때문에 다른 연결이 멈추면 안 됩니다.',
  )
  // This gives the broker time to read those requests.
  await first.fetch(client, 0, { maxWaitMs: 100 }).reply(concurrent)
  const early = waiting.find(({ exchange }) => exchange.response !== undefined)
  if (early !== undefined) throw new Mistake(tooEarly, [early.exchange])
  cluster.story.push(inBoth('One of them disconnects.', '그중 하나가 연결을 끊음.'))
  leaving.reset()
  const batch = await second.write(client)
  const why = inBoth(
    'A record for any partition of a waiting Fetch must end its wait, for every consumer that waits.',
    '기다리는 Fetch의 어느 파티션에든 레코드가 오면, 기다리던 모든 컨슈머가 바로 응답을 받아야 합니다.',
  )
  for (const pending of waiting) expectFirst(second, (await pending.reply(why))[1]!, { offset: 0, batch }, why)
  await second.write(client)
}

function expectFirst(
  partition: Partition,
  reply: Fetched,
  wanted: { readonly offset: number; readonly batch: Batch },
  why: Bilingual,
): void {
  expectFields(reply, { errorCode: NONE }, why)
  const [first] = partition.batchesIn(reply, wanted.offset)
  expectFields({ exchange: reply.exchange, records: first?.batch.name ?? '' }, { records: wanted.batch.name }, why)
}
