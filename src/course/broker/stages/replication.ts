/** Stage 5: followers fetch, and acks=all waits for the high watermark. Leaders do not change. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { asInLine, expectMetadata, listsVersions } from '../checks/descriptions.ts'
import { expectWritten } from '../checks/log-files.ts'
import { expectRetry, findCoordinator, newProducerIds } from '../checks/producers.ts'
import {
  auditReplica,
  expectEqualLogs,
  expectReport,
  expectTimeout,
  followersCopy,
  startWrite,
  TIMEOUT_MS,
} from '../checks/replicas.ts'
import type { Stage } from '../checks/stage.ts'
import { overdue, wakesInTime } from '../checks/timers.ts'
import { audit } from '../client/audit.ts'
import { LARGEST_KEY_BYTES } from '../client/batch.ts'
import type { Partition } from '../client/partition.ts'
import { EARLIEST, FOREVER_MS, LATEST, listOffsets, produce } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, explained, lines, Mistake } from '../mistake.ts'
import { whatFetchesProve } from './evidence.ts'

const { NONE } = errorCode
const REFUSAL_SECONDS = 1
const ID_RANGE_MAX = 1024
/** Once for each of eleven partitions, this is far more than a broker may be late. */
const SHARED_TIMEOUT_MS = 1500

export const replication: Stage = {
  number: 5,
  handout: '5-replication',
  title: inBoth('Replication', '복제'),
  brokers: 3,
  checks: [
    listsVersions([[apis.fetch, 4]]),
    {
      title: inBoth('three brokers, and only the leader serves clients', '브로커 셋, 클라이언트는 리더만 상대'),
      run: roles,
    },
    { title: inBoth('what a follower’s Fetch proves', '팔로워의 Fetch가 증명하는 것'), run: whatFetchesProve },
    { title: inBoth('followers copy three partitions', '파티션 세 개의 복제'), run: copies },
    { title: inBoth('a follower in the ISR is cut off', '연결이 막힌 ISR의 팔로워'), run: cutOff },
    { title: inBoth('the ISR shrinks and grows', 'ISR의 축소와 확대'), run: shrinksAndGrows },
    { title: inBoth('one Produce for two partitions', '파티션 두 개에 보내는 Produce 하나'), run: twoPartitions },
    {
      title: inBoth(
        'a late line, and a follower that has much to catch up on',
        '늦게 온 줄과 따라잡을 것이 많은 팔로워',
      ),
      startsAfresh: true,
      run: recovery,
    },
    { title: inBoth('one timeout for many partitions', '여러 파티션에 타임아웃은 하나'), run: sharedTimeout },
  ],
}

async function roles(cluster: Cluster): Promise<void> {
  const [, orders] = await cluster.create('orders', [1, 2])
  await cluster.changeIsr(orders, [2, 3])
  for (const id of cluster.ids) {
    await expectMetadata(cluster, id, null, asInLine('orders'))
    for (const group of ['shop', 'a', 'b']) await findCoordinator(cluster, cluster.client(id), group).reply()
  }
  const [lowest, next] = await newProducerIds(cluster, [1, 2, 3, 1, 2, 3])
  // If each broker counts in a small range of its own, broker 1 runs into the next.
  const range = next! - lowest!
  if (range > 0 && range <= ID_RANGE_MAX) await newProducerIds(cluster, Array(range).fill(1))
  const why = inBoth(
    'Broker 3 only follows this partition. The error 6 makes a client look for the leader.',
    '브로커 3은 이 파티션의 팔로워입니다. 오류 6을 받아야 클라이언트가 리더를 찾습니다.',
  )
  const follower = cluster.client(3)
  const refusal = { errorCode: errorCode.NOT_LEADER_OR_FOLLOWER }
  orders.send(follower, orders.batch(), { acks: 0 })
  for (const acks of [1, -1])
    expectFields(await orders.send(follower, orders.batch(), { acks }).reply(why), refusal, why)
  for (const offset of [0, 5])
    expectFields(await orders.fetch(follower, offset, { maxWaitMs: FOREVER_MS }).reply(why), refusal, why)
  for (const timestamp of [LATEST, EARLIEST])
    expectFields((await listOffsets(follower, [orders], timestamp).reply())[0]!, refusal, why)
  await expectEqualLogs(
    cluster,
    orders,
    inBoth('A follower must not store a producer’s batch.', '팔로워는 프로듀서의 배치를 저장하면 안 됩니다.'),
  )
}

async function copies(cluster: Cluster): Promise<void> {
  const partitions = await cluster.create('payments', [1, 2, 3])
  const why = inBoth(
    'With acks −1, every member of the ISR has the batch before the producer gets its response.',
    'acks가 −1이면 프로듀서가 응답을 받기 전에 ISR의 모든 멤버가 배치를 갖고 있어야 합니다.',
  )
  for (const options of [{ count: 1 }, { count: 3, isUnusual: true }, { keyBytes: 100_000 }]) {
    for (const partition of partitions) {
      await partition.write(cluster.client(partition.leader), partition.batch(options))
      for (const id of cluster.ids) expectWritten(cluster, partition, id)
      for (const id of cluster.ids) await auditReplica(cluster, partition, id, why)
    }
  }
  for (const partition of partitions) {
    await expectEqualLogs(cluster, partition, followersCopy)
    await audit(partition, cluster.client(partition.leader))
  }
}

/** Checks that consumers see the records below `committed`, and no others. */
async function expectVisible(cluster: Cluster, partition: Partition, committed: number, why: Bilingual): Promise<void> {
  const client = cluster.client(partition.leader)
  await partition.expectEnd(client, committed, why)
  for (let offset = 0; offset <= partition.end; offset++) {
    const reply = await partition.fetch(client, offset).reply()
    const inLog = inBoth(
      'An offset up to the log’s end offset is not out of range, even above the high watermark.',
      '로그의 끝 오프셋까지는 하이 워터마크보다 커도 범위를 벗어난 것이 아닙니다.',
    )
    expectFields(reply, { errorCode: NONE }, inLog)
    expectFields(reply, { highWatermark: committed, lastStableOffset: committed }, why)
    partition.committedIn(reply, offset)
  }
}

async function cutOff(cluster: Cluster): Promise<void> {
  const [refunds] = await cluster.create('refunds', [1])
  const [producerId] = await newProducerIds(cluster, [1])
  await refunds.write(cluster.client(1))
  cluster.hold(3, 1)
  const batch = refunds.batch({ producer: { producerId: producerId!, producerEpoch: 0, baseSequence: 0 } })
  const missing = inBoth(
    `Broker 3 is in the ISR and lacks ${batch.name}. If it became the leader, the record would be lost.`,
    `브로커 3은 ISR에 있는데 ${batch.name} 배치가 없습니다. 브로커 3이 리더가 되면 이 레코드는 사라집니다.`,
  )
  await expectTimeout(cluster, refunds, { to: 1, batch }, missing)
  refunds.end++
  const producer = await startWrite(cluster, refunds, 1)
  await expectReport(cluster, refunds, 2)
  await expectTimeout(
    cluster,
    refunds,
    { to: 1, batch },
    inBoth(`A retry must wait for the commit as well. ${missing.en}`, `재시도도 커밋을 기다려야 합니다. ${missing.ko}`),
  )
  await expectVisible(cluster, refunds, 1, missing)
  const retry = refunds.send(cluster.connect(1), batch)
  cluster.hold(3, 1, 'nothing')
  const committed = inBoth(
    'Broker 3 can fetch again. When the high watermark rises, producers and consumers that wait get their responses.',
    '브로커 3이 다시 페치할 수 있습니다. 하이 워터마크가 오르면 기다리던 프로듀서와 컨슈머가 응답을 받아야 합니다.',
  )
  await expectEqualLogs(cluster, refunds, followersCopy)
  expectFields(await producer.reply(committed), { errorCode: NONE, baseOffset: 2 }, committed)
  expectFields(await retry.reply(committed), { errorCode: NONE, baseOffset: 1 }, committed)
  await expectVisible(cluster, refunds, 3, committed)
  cluster.hold(3, 1)
  refunds.send(cluster.client(1), refunds.batch(), { acks: 0 })
  await explained(
    expectRetry(refunds, cluster.client(1), batch),
    inBoth(
      'A retry waits only for its first copy, which is committed. The Produce with acks 0 before it waits for nothing.',
      '재시도는 처음 저장한 배치만 기다리며, 그 배치는 이미 커밋되었습니다. 그 앞의 acks가 0인 Produce는 아무것도 기다리지 않습니다.',
    ),
  )
  cluster.releaseAll()
}

async function twoPartitions(cluster: Cluster): Promise<void> {
  const [alone, blocked] = await cluster.create('returns', [1, 1])
  await cluster.changeIsr(alone, [1])
  cluster.holdAll()
  const why = inBoth(
    'The batch for returns-0 is committed, and the one for returns-1 is not. Each partition of a request waits for its own high watermark.',
    'returns-0의 배치는 커밋되었고 returns-1의 배치는 아닙니다. 한 요청의 파티션은 각자의 하이 워터마크를 기다립니다.',
  )
  for (const partitions of [
    [alone, blocked],
    [blocked, alone],
  ]) {
    const parts = partitions.map((partition) => ({ ...partition.place, records: partition.batch().bytes }))
    const replies = await produce(cluster.client(1), parts, { timeoutMs: TIMEOUT_MS }).reply(why)
    for (const [index, reply] of replies.entries())
      expectFields(reply, { errorCode: partitions[index] === alone ? NONE : errorCode.REQUEST_TIMED_OUT }, why)
  }
  cluster.releaseAll()
}

async function shrinksAndGrows(cluster: Cluster): Promise<void> {
  const [invoices] = await cluster.create('invoices', [1])
  const leader = cluster.client(1)
  await invoices.write(leader)
  cluster.holdAll()
  await cluster.changeIsr(invoices, [1])
  const alone = inBoth(
    'The leader is the whole ISR now, so its log is committed without any Fetch.',
    '이제 ISR에는 리더뿐이므로 Fetch가 없어도 리더의 로그는 커밋된 것입니다.',
  )
  await invoices.write(leader, invoices.batch(), { why: alone })
  await cluster.changeIsr(invoices, [1, 2])
  await expectVisible(
    cluster,
    invoices,
    2,
    inBoth(
      'The high watermark never falls, even if a new member of the ISR is behind.',
      'ISR의 새 멤버가 뒤처져 있어도 하이 워터마크는 내려가지 않습니다.',
    ),
  )
  await expectTimeout(
    cluster,
    invoices,
    { to: 1, batch: invoices.batch() },
    inBoth(
      'Broker 2 is in the ISR again, and lacks the batch.',
      '브로커 2가 다시 ISR에 들어왔고, 이 배치를 갖고 있지 않습니다.',
    ),
  )
  invoices.end++
  cluster.hold(2, 1, 'nothing')
  await invoices.write(leader, invoices.batch(), {
    why: inBoth('Broker 3 is not in the ISR, so nobody waits for it.', '브로커 3은 ISR에 없으므로 기다리지 않습니다.'),
  })
  cluster.releaseAll()
  await expectEqualLogs(
    cluster,
    invoices,
    inBoth('A follower outside the ISR keeps fetching.', 'ISR 밖의 팔로워도 계속 페치합니다.'),
  )
}

async function recovery(cluster: Cluster): Promise<void> {
  const [alerts] = await cluster.create('alerts', [1], [2, 3])
  const wasRefused = (id: number) =>
    [...cluster.sighting(id, alerts).exchanges.values()].some(({ response }) => response)
  await cluster.patience.until(() => wasRefused(2) || wasRefused(3), REFUSAL_SECONDS)
  cluster.story.push(inBoth('Broker 1 gets the line.', '브로커 1이 줄을 받음.'))
  await cluster.publish()
  const write = () => alerts.write(cluster.client(1), alerts.batch({ count: 2 }), { acks: 1 })
  await write()
  await expectEqualLogs(
    cluster,
    alerts,
    inBoth(
      'A follower tries again after an error from the leader.',
      '팔로워는 리더에게서 오류를 받으면 다시 시도합니다.',
    ),
  )
  await alerts.write(cluster.client(1))
  await cluster.kill(3)
  cluster.hold(3, 1)
  await cluster.start(3)
  await auditReplica(
    cluster,
    alerts,
    3,
    inBoth(
      'A follower writes a batch to its file before it reports it, and keeps it in a restart.',
      '팔로워는 배치를 파일에 쓴 뒤에 받았다고 알리고, 재시작해도 그 배치를 유지합니다.',
    ),
  )
  for (const keyBytes of [10, 300_000, ...Array<number>(4).fill(LARGEST_KEY_BYTES), 10, 10])
    await alerts.write(cluster.client(1), alerts.batch({ keyBytes }), { acks: 1 })
  cluster.releaseAll()
  await expectEqualLogs(
    cluster,
    alerts,
    inBoth(
      'A follower continues at its own end offset. One response may have several batches, up to the bytes that it has asked for.',
      '팔로워는 자신의 끝 오프셋부터 이어서 페치합니다. 응답 하나에는 요청한 바이트 수만큼 배치가 여러 개 있을 수 있습니다.',
    ),
  )
  await alerts.write(cluster.client(1))
}

async function sharedTimeout(cluster: Cluster): Promise<void> {
  const partitions = await cluster.create('receipts', Array<number>(11).fill(1))
  cluster.holdAll()
  const why = inBoth(
    'None of these batches can be committed, so each gets the error 7 when timeoutMs has passed. That time counts once for the whole request, not for each partition.',
    '이 배치들은 커밋될 수 없으므로 timeoutMs가 지나면 모두 오류 7을 받아야 합니다. 이 시간은 파티션마다가 아니라 요청 전체에 한 번만 적용됩니다.',
  )
  const parts = partitions.map((partition) => ({ ...partition.place, records: partition.batch().bytes }))
  const pending = produce(cluster.connect(1), parts, { timeoutMs: SHARED_TIMEOUT_MS })
  if (!(await wakesInTime(cluster, () => pending.exchange.response !== undefined, SHARED_TIMEOUT_MS)))
    throw new Mistake(lines(overdue, why), [pending.exchange])
  for (const reply of await pending.reply(why)) expectFields(reply, { errorCode: errorCode.REQUEST_TIMED_OUT }, why)
  cluster.releaseAll()
}
