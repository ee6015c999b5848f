/** Stage 5: followers fetch, and acks=all waits for the high watermark. Leaders do not change. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { asInLine, expectMetadata } from '../checks/descriptions.ts'
import { expectCoordinator, newProducerIds } from '../checks/producers.ts'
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
import { audit } from '../client/audit.ts'
import type { Partition } from '../client/partition.ts'
import { FOREVER_MS, LATEST, listOffsets, produce } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields } from '../mistake.ts'

const { NONE } = errorCode
const REFUSAL_SECONDS = 1

export const replication: Stage = {
  number: 5,
  handout: '5-replication',
  title: inBoth('Replication', '복제'),
  brokers: 3,
  checks: [
    {
      title: inBoth('three brokers, and only the leader serves clients', '브로커 셋, 클라이언트는 리더만 상대'),
      run: roles,
    },
    { title: inBoth('what a follower’s Fetch proves', '팔로워의 Fetch가 증명하는 것'), run: evidence },
    { title: inBoth('followers copy three partitions', '파티션 세 개의 복제'), run: copies },
    { title: inBoth('a follower in the ISR is cut off', '연결이 막힌 ISR의 팔로워'), run: cutOff },
    { title: inBoth('the ISR shrinks and grows', 'ISR의 축소와 확대'), run: isrChanges },
    { title: inBoth('one Produce for two partitions', '파티션 두 개에 보내는 Produce 하나'), run: twoPartitions },
    {
      title: inBoth(
        'a late line, closed connections, and a killed follower',
        '늦게 온 줄, 닫힌 연결, 강제 종료된 팔로워',
      ),
      run: recovery,
    },
  ],
}

async function roles(cluster: Cluster): Promise<void> {
  const [, orders] = await cluster.create('orders', [1, 2])
  await cluster.changeIsr(orders, [2, 3])
  for (const id of cluster.ids) {
    await expectMetadata(cluster, id, null, asInLine('orders'))
    await expectCoordinator(cluster, id)
  }
  await newProducerIds(cluster, [1, 2, 3, 1, 2, 3])
  const why = inBoth(
    'Broker 3 only follows this partition. The error 6 makes a client look for the leader.',
    '브로커 3은 이 파티션의 팔로워입니다. 오류 6을 받아야 클라이언트가 리더를 찾습니다.',
  )
  const follower = cluster.client(3)
  const refusal = { errorCode: errorCode.NOT_LEADER_OR_FOLLOWER }
  expectFields(await orders.send(follower, orders.batch(), { acks: 1 }).reply(why), refusal, why)
  expectFields(await orders.fetch(follower, 0).reply(why), refusal, why)
  expectFields((await listOffsets(follower, [orders], LATEST))[0]!, refusal, why)
  await expectEqualLogs(
    cluster,
    orders,
    inBoth('A follower must not store a producer’s batch.', '팔로워는 프로듀서의 배치를 저장하면 안 됩니다.'),
  )
}

/** samsa fetches in the names of the followers, while the real ones are cut off. */
async function evidence(cluster: Cluster): Promise<void> {
  cluster.holdAll()
  const [parcels] = await cluster.create('parcels', [1])
  const leader = cluster.client(1)
  const why = inBoth(
    'With acks 1, the leader does not wait for its followers.',
    'acks가 1이면 리더는 팔로워를 기다리지 않습니다.',
  )
  const batch = await parcels.write(leader, parcels.batch({ count: 2 }), { acks: 1, why })
  await parcels.expectEnd(
    leader,
    0,
    inBoth(
      'No follower has fetched yet, so nothing is committed.',
      '아직 페치한 팔로워가 없으므로 커밋된 것이 없습니다.',
    ),
  )
  for (const replicaId of [2, 3]) {
    cluster.story.push(
      inBoth(
        `samsa fetches from offset 0 as broker ${replicaId}.`,
        `samsa가 브로커 ${replicaId}의 이름으로 오프셋 0부터 페치.`,
      ),
    )
    const reply = await parcels.fetch(leader, 0, { replicaId, currentLeaderEpoch: 0 }).reply()
    const beyond = inBoth(
      'A follower reads beyond the high watermark, which could otherwise never rise.',
      '팔로워는 하이 워터마크 너머까지 읽습니다. 그러지 않으면 하이 워터마크가 오를 수 없습니다.',
    )
    expectFields(reply, { errorCode: NONE }, beyond)
    expectFields(
      { exchange: reply.exchange, records: parcels.batchesIn(reply, 0)[0]?.batch.name ?? '' },
      { records: batch.name },
      beyond,
    )
  }
  await parcels.expectEnd(
    leader,
    0,
    inBoth(
      'The records were sent to the followers, but the responses may be lost. Only a later fetchOffset proves that they have them.',
      '레코드를 팔로워에게 보냈지만 응답은 사라질 수 있습니다. 다음 fetchOffset만이 받았다는 증거입니다.',
    ),
  )
  cluster.releaseAll()
  await expectEqualLogs(cluster, parcels, followersCopy)
}

async function copies(cluster: Cluster): Promise<void> {
  const partitions = await cluster.create('payments', [1, 2, 3])
  const why = inBoth(
    'With acks −1, every member of the ISR has the batch before the producer gets its response.',
    'acks가 −1이면 프로듀서가 응답을 받기 전에 ISR의 모든 멤버가 배치를 갖고 있어야 합니다.',
  )
  for (const options of [{ count: 1 }, { count: 3 }, { keyBytes: 100_000 }]) {
    for (const partition of partitions) {
      await partition.write(cluster.client(partition.leader), partition.batch(options))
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
    const uncommitted = partition.batchesIn(reply, offset).filter((stored) => stored.offset >= committed)
    const unsafe = inBoth(
      'A consumer has got records above the high watermark. They can still be lost.',
      '컨슈머가 하이 워터마크 이상의 레코드를 받았습니다. 이 레코드는 아직 사라질 수 있습니다.',
    )
    expectFields(
      { exchange: reply.exchange, uncommitted: uncommitted.map(({ batch }) => batch.name) },
      { uncommitted: [] },
      unsafe,
    )
  }
}

async function cutOff(cluster: Cluster): Promise<void> {
  const [refunds] = await cluster.create('refunds', [1])
  const [producerId] = await newProducerIds(cluster, [1])
  await refunds.write(cluster.client(1))
  cluster.hold(3, 1)
  const consumer = refunds.fetch(cluster.connect(1), 1, { maxWaitMs: FOREVER_MS })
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
  cluster.hold(3, 1, 'nothing')
  const committed = inBoth(
    'Broker 3 can fetch again. When the high watermark rises, producers and consumers that wait get their responses.',
    '브로커 3이 다시 페치할 수 있습니다. 하이 워터마크가 오르면 기다리던 프로듀서와 컨슈머가 응답을 받아야 합니다.',
  )
  await expectEqualLogs(cluster, refunds, followersCopy)
  expectFields(await producer.reply(committed), { errorCode: NONE, baseOffset: 2 }, committed)
  const woken = await consumer.reply(committed)
  expectFields(
    { exchange: woken.exchange, records: refunds.batchesIn(woken, 1)[0]?.batch.name ?? '' },
    { records: batch.name },
    committed,
  )
  await expectVisible(cluster, refunds, 3, committed)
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

async function isrChanges(cluster: Cluster): Promise<void> {
  const [invoices] = await cluster.create('invoices', [1])
  const leader = cluster.client(1)
  await invoices.write(leader)
  cluster.holdAll()
  const producer = await startWrite(cluster, invoices, 1)
  await cluster.changeIsr(invoices, [1])
  const alone = inBoth(
    'The leader is the whole ISR now, so its log is committed without any Fetch.',
    '이제 ISR에는 리더뿐이므로 Fetch가 없어도 리더의 로그는 커밋된 것입니다.',
  )
  expectFields(await producer.reply(alone), { errorCode: NONE, baseOffset: 1 }, alone)
  await invoices.write(leader, invoices.batch(), { why: alone })
  await cluster.changeIsr(invoices, [1, 2])
  await expectVisible(
    cluster,
    invoices,
    3,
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
  cluster.disconnectAll()
  await write()
  await expectEqualLogs(
    cluster,
    alerts,
    inBoth('A follower connects again when its connection is closed.', '팔로워는 연결이 닫히면 다시 연결합니다.'),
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
  for (let count = 0; count < 3; count++) await write()
  cluster.releaseAll()
  await expectEqualLogs(
    cluster,
    alerts,
    inBoth(
      'A follower continues at its own end offset. One response may have several batches.',
      '팔로워는 자신의 끝 오프셋부터 이어서 페치합니다. 응답 하나에 배치가 여러 개 있을 수 있습니다.',
    ),
  )
  await alerts.write(cluster.client(1))
}
