/**
 * Stage 6: elections, truncation by epoch, and fencing. Every election is clean: the new leader is in the ISR and has all
 * committed records. A check demands only that those survive, and that the logs become equal.
 */

import { inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { asInLine, expectMetadata, NO_SOFTWARE } from '../checks/descriptions.ts'
import {
  comparesEpochs,
  elect,
  expectEpochEnds,
  followsNewLeader,
  keepsCommitted,
  truncates,
} from '../checks/elections.ts'
import { expectProducersKnown, expectRetry, newProducerIds, producerOf } from '../checks/producers.ts'
import {
  auditReplica,
  expectEqualLogs,
  expectReport,
  expectTimeout,
  followersCopy,
  logOf,
  startWrite,
  writeCommitted,
  writeToLeader,
} from '../checks/replicas.ts'
import type { Stage } from '../checks/stage.ts'
import { audit } from '../client/audit.ts'
import type { Batch } from '../client/batch.ts'
import { LATEST, listOffsets } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, explained, lines, Mistake } from '../mistake.ts'
import { fencing, secondTerms } from './evidence.ts'

const { NONE, NOT_LEADER_OR_FOLLOWER } = errorCode
const ALL = [1, 2, 3]

export const failover: Stage = {
  number: 6,
  handout: '6-failover',
  title: inBoth('Failover', '장애 조치'),
  brokers: 3,
  checks: [
    {
      title: inBoth('epochs in the log, and OffsetForLeaderEpoch', '로그의 에포크와 OffsetForLeaderEpoch'),
      run: epochs,
    },
    {
      title: inBoth(
        'the leader dies, and returns with records that nobody else has',
        '죽었던 리더가 혼자만 가진 레코드와 함께 복귀',
      ),
      run: leaderDies,
    },
    {
      title: inBoth('a follower does not know that its record is committed', '레코드가 커밋된 줄 모르는 팔로워'),
      run: unawareFollower,
    },
    {
      title: inBoth('a new leader has a record that is not committed', '커밋되지 않은 레코드를 가진 새 리더'),
      run: uncommittedTail,
    },
    { title: inBoth('requests from another epoch', '다른 에포크의 요청'), run: fencing },
    { title: inBoth('a deposed leader does not know it', '물러난 줄 모르는 리더'), run: deposedLeader },
    { title: inBoth('a long truncation', '많은 레코드 잘라 내기'), startsAfresh: true, run: longTruncation },
    { title: inBoth('logs with nothing in common', '공통 부분이 없는 로그'), run: nothingInCommon },
    { title: inBoth('a leader is elected for the second time', '두 번째로 선출된 리더'), run: secondTerms },
    { title: inBoth('a follower misses an election', '선출을 놓친 팔로워'), run: missedElection },
    { title: inBoth('elections faster than fetches', '페치보다 빠른 선출'), run: fastElections },
  ],
}

async function epochs(cluster: Cluster): Promise<void> {
  const [orders] = await cluster.create('orders', [1])
  await cluster.changeIsr(orders, [1])
  await writeCommitted(cluster, orders, 2)
  // The epochs 1 and 3 stay without records.
  for (const count of [0, 3, 0, 1]) {
    await elect(cluster, orders, { leader: 1, isr: [1] })
    if (count > 0) await orders.write(cluster.client(1), orders.batch({ count, isUnusual: count > 1 }))
  }
  const stamped = inBoth(
    'The leader writes its epoch into each batch that it takes from a producer.',
    '리더는 프로듀서에게서 받은 배치마다 자신의 에포크를 기록합니다.',
  )
  for (const [index, { exchange, epoch }] of (await logOf(cluster, orders, 1)).entries())
    expectFields({ exchange, leaderEpoch: epoch }, { leaderEpoch: 2 * index }, stamped)
  await expectEpochEnds(cluster, orders)
  await expectEqualLogs(cluster, orders, followsNewLeader)
  const { exchange, apiKeys } = await cluster.client().send(apis.apiVersions, 0, NO_SOFTWARE).reply()
  if (apiKeys.some(({ apiKey }) => apiKey === apis.offsetForLeaderEpoch.key))
    throw new Mistake(
      inBoth('Leave OffsetForLeaderEpoch out of ApiVersions.', 'OffsetForLeaderEpoch는 ApiVersions에 넣지 마세요.'),
      [exchange],
    )
}

async function leaderDies(cluster: Cluster): Promise<void> {
  const [payments] = await cluster.create('payments', [1])
  const [producerId] = await newProducerIds(cluster, [1])
  const batchAt = (baseSequence: number) =>
    payments.batch({ producer: { producerId: producerId!, producerEpoch: 0, baseSequence } })
  const committed = await payments.write(cluster.client(1), batchAt(0))
  cluster.holdAll()
  const lonely = await payments.write(cluster.client(1), batchAt(1), { acks: 1 })
  await cluster.kill(1)
  cluster.disconnectAll()
  await elect(cluster, payments, { leader: 2, isr: [2, 3] })
  cluster.releaseAll()
  await expectMetadata(cluster, 3, ['payments'], asInLine('payments'))
  await writeCommitted(cluster, payments, 2)
  await expectRetry(
    payments,
    cluster.client(2),
    committed,
    inBoth(
      'A follower must learn about producers from the batches that it copies.',
      '팔로워는 복제한 배치에서 프로듀서 정보를 얻어야 합니다.',
    ),
  )
  await cluster.start(1)
  await expectEqualLogs(cluster, payments, truncates)
  await cluster.changeIsr(payments, ALL)
  await elect(cluster, payments, { leader: 1 })
  await payments.write(cluster.client(1), lonely, {
    why: inBoth(
      `${lonely.name} was truncated, so its retry must be stored. Forget what truncated batches have said about their producers.`,
      `${lonely.name} 배치는 잘려 나갔으므로 재시도를 저장해야 합니다. 잘라 낸 배치에서 얻은 프로듀서 정보는 잊어야 합니다.`,
    ),
  })
  cluster.holdAll()
  await cluster.restart(1)
  await auditReplica(
    cluster,
    payments,
    1,
    inBoth('A truncation must also remove the records from the file.', '잘라 낸 레코드는 파일에서도 지워야 합니다.'),
  )
  cluster.releaseAll()
  await writeCommitted(cluster, payments)
  await audit(payments, cluster.client(1))
}

/** The loss of KIP-101. Broker 2 gets no response after the commit, so it cannot know the high watermark. */
async function unawareFollower(cluster: Cluster): Promise<void> {
  const [refunds] = await cluster.create('refunds', [1])
  await writeCommitted(cluster, refunds)
  cluster.hold(3, 1)
  const producer = await startWrite(cluster, refunds, 1)
  await expectReport(cluster, refunds, 2)
  cluster.holdAll()
  await cluster.changeIsr(refunds, [1, 2])
  const why = inBoth(
    'Broker 2 has reported the batch, and broker 3 has left the ISR.',
    '브로커 2는 배치를 받았다고 알렸고, 브로커 3은 ISR에서 빠졌습니다.',
  )
  expectFields(await producer.reply(why), { errorCode: NONE, baseOffset: 1 }, why)
  await elect(cluster, refunds, { leader: 1, isr: [1, 2] })
  await auditReplica(cluster, refunds, 2, keepsCommitted)
  await cluster.restart(2)
  await elect(cluster, refunds, { leader: 2, isr: [1, 2] })
  cluster.releaseAll()
  await writeCommitted(cluster, refunds)
  await expectEqualLogs(cluster, refunds, followsNewLeader)
}

async function uncommittedTail(cluster: Cluster): Promise<void> {
  const [photos] = await cluster.create('photos', [1])
  await writeCommitted(cluster, photos)
  for (const leader of [1, 2]) cluster.hold(3, leader)
  const [producerId] = await newProducerIds(cluster, [1])
  const batch = await photos.write(cluster.client(1), producerOf(photos, producerId!)(0, 0), { acks: 1 })
  await expectEqualLogs(cluster, photos, followersCopy, [2])
  const why = inBoth(
    'Broker 3 is in the ISR and lacks order-1, so consumers must not see it. After an election or a restart, the end of a leader’s log is not committed yet.',
    '브로커 3은 ISR에 있는데 order-1이 없으므로 컨슈머에게 보이면 안 됩니다. 선출이나 재시작 직후에는 리더의 로그 끝부분이 아직 커밋되지 않았을 수 있습니다.',
  )
  for (const change of [() => elect(cluster, photos, { leader: 2 }), () => cluster.restart(2)]) {
    await change()
    const [reply] = await listOffsets(cluster.client(2), [photos], LATEST).reply()
    expectFields(reply!, { errorCode: NONE, offset: Math.min(reply!.offset, 1) }, why)
    await expectTimeout(
      cluster,
      photos,
      { to: 2, batch },
      lines(
        inBoth(
          'A retry must wait for the commit on a new leader as well.',
          '새 리더에서도 재시도는 커밋을 기다려야 합니다.',
        ),
        why,
      ),
    )
  }
  cluster.releaseAll()
  await expectEqualLogs(cluster, photos, followsNewLeader)
}

async function deposedLeader(cluster: Cluster): Promise<void> {
  const [invoices] = await cluster.create('invoices', [1])
  await writeCommitted(cluster, invoices)
  await elect(cluster, invoices, { leader: 2, isr: [2, 3], informed: [2, 3] })
  const unsafe = inBoth(
    'Broker 1 is deposed, so this batch will be lost. Its former followers must not help it to commit.',
    '브로커 1은 리더에서 물러났으므로 이 배치는 사라집니다. 이전 팔로워가 커밋을 도와서는 안 됩니다.',
  )
  await expectTimeout(cluster, invoices, { to: 1, batch: invoices.batch() }, unsafe)
  const producer = await startWrite(cluster, invoices, 1)
  const stale = inBoth(
    'After it has confirmed the line, a broker takes nothing from the old leader.',
    '줄을 확인한 브로커는 이전 리더에게서 아무것도 받으면 안 됩니다.',
  )
  await invoices.write(cluster.client(2), invoices.batch({ count: 3 }), { why: stale })
  await expectEqualLogs(cluster, invoices, stale, [3])
  cluster.story.push(inBoth('Broker 1 gets the line.', '브로커 1이 줄을 받음.'))
  await cluster.publish()
  const why = inBoth(
    'Broker 1 now knows that it is deposed. Other records are committed at this offset, so the producer must try the new leader.',
    '브로커 1은 이제 물러난 것을 압니다. 이 오프셋에는 다른 레코드가 커밋되었으므로 프로듀서는 새 리더에게 다시 보내야 합니다.',
  )
  expectFields(await producer.reply(why), { errorCode: NOT_LEADER_OR_FOLLOWER }, why)
  await expectEqualLogs(cluster, invoices, truncates)
}

/** Broker 1 removes more of each producer's batches than it remembers, and then leads again, before and after a restart. */
async function longTruncation(cluster: Cluster): Promise<void> {
  const [alerts] = await cluster.create('alerts', [1])
  const [steady, raising, newcomer] = (await newProducerIds(cluster, [1, 2, 3])).map((id) => producerOf(alerts, id))
  const write = (batch: Batch) => alerts.write(cluster.client(1), batch, { acks: 1 })
  for (let sequence = 0; sequence < 6; sequence++)
    for (const batchAt of [steady!, raising!]) await write(batchAt(0, sequence))
  await writeCommitted(cluster, alerts)
  cluster.holdAll()
  await elect(cluster, alerts, { leader: 1 })
  await write(alerts.batch({ keyBytes: 70_000 }))
  for (let index = 0; index < 12; index++)
    for (const batch of [steady!(0, 6 + index), raising!(1, index), newcomer!(1, index)]) await write(batch)
  await elect(cluster, alerts, { leader: 2 })
  await expectProducersKnown(cluster, alerts)
  cluster.releaseAll()
  await writeCommitted(cluster, alerts, 2)
  await expectEqualLogs(cluster, alerts, truncates)
  await elect(cluster, alerts, { leader: 1 })
  const why = inBoth(
    'A truncation has removed twelve batches of each producer. Rebuild what you know of producers and epochs from the log that is left.',
    '프로듀서마다 배치 열두 개가 잘려 나갔습니다. 프로듀서와 에포크 정보는 남은 로그에서 다시 만드세요.',
  )
  await explained(expectProducersKnown(cluster, alerts), why)
  await explained(expectEpochEnds(cluster, alerts), why)
  for (const batch of [steady!(0, 6), raising!(0, 6), newcomer!(0, 30)]) await explained(write(batch), why)
  await cluster.restart(1)
  await expectProducersKnown(cluster, alerts)
  await expectEpochEnds(cluster, alerts)
}

/** Every record of the followers is from an epoch that the leader's log lacks. */
async function nothingInCommon(cluster: Cluster): Promise<void> {
  cluster.holdAll()
  const [tickets] = await cluster.create('tickets', [1])
  for (const leader of [1, 2, 3]) {
    await elect(cluster, tickets, { leader })
    await expectEpochEnds(cluster, tickets)
    await writeToLeader(cluster, tickets)
  }
  await elect(cluster, tickets, { leader: 2 })
  await expectEpochEnds(cluster, tickets)
  cluster.releaseAll()
  await expectEqualLogs(
    cluster,
    tickets,
    lines(truncates, inBoth('That can be its whole log.', '로그 전체를 잘라 내야 할 수도 있습니다.')),
  )
}

/** The divergence of KIP-320. To broker 3, the leader seems to stay the same. */
async function missedElection(cluster: Cluster): Promise<void> {
  const [clicks] = await cluster.create('clicks', [1])
  await writeCommitted(cluster, clicks)
  cluster.hold(2, 1)
  await writeToLeader(cluster, clicks)
  await expectEqualLogs(cluster, clicks, followersCopy, [3])
  const others = { isr: [1, 2], informed: [1, 2] }
  await elect(cluster, clicks, { leader: 2, ...others })
  for (let count = 0; count < 2; count++) await writeCommitted(cluster, clicks)
  await elect(cluster, clicks, { leader: 1, ...others })
  cluster.releaseAll()
  cluster.story.push(inBoth('Broker 3 gets the line.', '브로커 3이 줄을 받음.'))
  await cluster.publish()
  const why = inBoth(
    'Broker 3 has missed an election. After any new epoch the logs may differ, even if the leader is the same.',
    '브로커 3은 선출을 한 번 놓쳤습니다. 리더가 같더라도 에포크가 바뀌었다면 로그가 다를 수 있습니다.',
  )
  await expectEqualLogs(cluster, clicks, why)
}

/** The divergence of KIP-279. Brokers 1 and 2 lead in turns, so that neither has an epoch of the other. */
async function fastElections(cluster: Cluster): Promise<void> {
  const [bids] = await cluster.create('bids', [1])
  await writeCommitted(cluster, bids)
  cluster.holdAll()
  await writeToLeader(cluster, bids)
  for (const leader of [2, 1, 2, 1, 2, 1, 2, 1, 2]) {
    await elect(cluster, bids, { leader })
    await writeToLeader(cluster, bids)
  }
  await elect(cluster, bids, { leader: 1 })
  await writeToLeader(cluster, bids)
  cluster.releaseAll()
  await expectEqualLogs(cluster, bids, comparesEpochs)
  await writeCommitted(cluster, bids)
  await audit(bids, cluster.client(1))
}
