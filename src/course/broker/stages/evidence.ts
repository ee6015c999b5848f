/** What a leader may conclude about its followers, in stages 5 and 6. The real followers are cut off while samsa fetches in their names. */

import { inBoth } from '../../../lab/bilingual.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { comparesEpochs, elect, truncates } from '../checks/elections.ts'
import {
  commitRule,
  expectCommitted,
  expectEqualLogs,
  expectReport,
  expectTimeout,
  followersCopy,
  logOf,
  reportAs,
  writeCommitted,
  writeToLeader,
} from '../checks/replicas.ts'
import { endOf, type Partition } from '../client/partition.ts'
import {
  CONSUMER,
  DEBUGGER,
  endsOfEpochs,
  FOREVER_MS,
  fetch,
  LATEST,
  listOffsets,
  type Outcome,
} from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, lines } from '../mistake.ts'

const { NONE, NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, OFFSET_OUT_OF_RANGE } = errorCode

const unproven = inBoth(
  'The records were sent to the followers, but the responses may be lost. Only a later fetchOffset proves that they have them.',
  '레코드를 팔로워에게 보냈지만 응답은 사라질 수 있습니다. 다음 fetchOffset만이 받았다는 증거입니다.',
)
const provesNothing = inBoth(
  'A Fetch that was refused has raised the high watermark. It proves nothing about the follower’s log, not even later.',
  '거부한 Fetch 때문에 하이 워터마크가 올랐습니다. 그런 Fetch는 나중에라도 팔로워의 로그에 대해 아무것도 증명하지 못합니다.',
)

export async function whatFetchesProve(cluster: Cluster): Promise<void> {
  cluster.holdAll()
  const [parcels, other] = await cluster.create('parcels', [1, 1])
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
  const beyond = inBoth(
    'A follower reads beyond the high watermark, which could otherwise never rise.',
    '팔로워는 하이 워터마크 너머까지 읽습니다. 그러지 않으면 하이 워터마크가 오를 수 없습니다.',
  )
  await writeToLeader(cluster, parcels)
  for (const replicaId of [2, 3])
    parcels.expectFirst(
      await parcels.fetch(leader, 0, { replicaId, currentLeaderEpoch: 0, partitionMaxBytes: 1 }).reply(),
      { offset: 0, batch },
      beyond,
    )
  await parcels.expectEnd(leader, 0, unproven)
  await writeToLeader(cluster, other, 5)
  await reportAs(cluster, other, [2, 3], other.end)
  await withoutProof(cluster, parcels)
  await withProof(cluster, parcels)
  cluster.releaseAll()
  await expectEqualLogs(cluster, parcels, followersCopy)
}

async function withoutProof(cluster: Cluster, parcels: Partition): Promise<void> {
  const leader = cluster.client(1)
  await reportAs(cluster, parcels, [2, 2], parcels.end)
  for (const replicaId of [CONSUMER, DEBUGGER]) await parcels.fetch(leader, parcels.end, { replicaId }).reply()
  await parcels.expectEnd(
    leader,
    0,
    inBoth(
      'Broker 3 is in the ISR and lacks the records. A Fetch of broker 2, of a consumer, for another partition or with the replicaId −2 says nothing about it.',
      '브로커 3은 ISR에 있는데 레코드가 없습니다. 브로커 2나 컨슈머, replicaId −2, 다른 파티션의 Fetch는 브로커 3에 대한 증거가 아닙니다.',
    ),
  )
  const outside = inBoth(
    'samsa fetches as broker 3 from beyond the log’s end, which gets the error 1.',
    'samsa가 브로커 3의 이름으로 로그 끝 너머에서 페치하며, 이는 오류 1을 받습니다.',
  )
  cluster.story.push(outside)
  expectFields(
    await parcels.fetch(leader, parcels.end + 1, { replicaId: 3, currentLeaderEpoch: 0 }).reply(),
    { errorCode: OFFSET_OUT_OF_RANGE },
    outside,
  )
  await writeToLeader(cluster, parcels)
  await reportAs(cluster, parcels, [2], parcels.end)
  await parcels.expectEnd(leader, 0, provesNothing)
}

async function withProof(cluster: Cluster, parcels: Partition): Promise<void> {
  await reportAs(cluster, parcels, [3], 2)
  await expectCommitted(cluster, parcels, 2, commitRule)
  await cluster.changeIsr(parcels, [1, 2])
  await expectCommitted(cluster, parcels, parcels.end, commitRule)
  await writeToLeader(cluster, parcels)
  await reportAs(cluster, parcels, [3], parcels.end)
  await expectCommitted(cluster, parcels, parcels.end - 1, commitRule)
  const waiting = parcels.fetch(cluster.connect(1), parcels.end, {
    replicaId: 2,
    currentLeaderEpoch: 0,
    maxWaitMs: FOREVER_MS,
  })
  await expectCommitted(
    cluster,
    parcels,
    parcels.end,
    inBoth(
      'A Fetch of broker 2 waits at the log’s end. It is evidence when it arrives, not when it gets its response.',
      '브로커 2의 Fetch가 로그 끝에서 기다리고 있습니다. Fetch는 응답할 때가 아니라 도착한 때부터 증거입니다.',
    ),
  )
  await writeToLeader(cluster, parcels)
  await waiting.reply(
    inBoth(
      'A new record must end the wait of a follower’s Fetch.',
      '새 레코드가 오면 기다리던 팔로워의 Fetch에 바로 응답해야 합니다.',
    ),
  )
  await expectCommitted(cluster, parcels, parcels.end - 1, unproven)
  await cluster.changeIsr(parcels, cluster.ids)
  await reportAs(cluster, parcels, [2], parcels.end)
  await expectCommitted(
    cluster,
    parcels,
    parcels.end - 1,
    inBoth('Broker 3 has joined the ISR before it has caught up.', '브로커 3은 다 따라잡기 전에 ISR에 들어왔습니다.'),
  )
}

export async function fencing(cluster: Cluster): Promise<void> {
  cluster.holdAll()
  const [parcels, valid] = await cluster.create('parcels', [1, 2])
  await writeToLeader(cluster, parcels)
  await elect(cluster, parcels, { leader: 2 })
  await writeToLeader(cluster, parcels)
  const why = inBoth(
    'Broker 2 leads parcels-0 in epoch 1. Check the epoch first, then the role, then the offset, and each partition by itself.',
    'parcels-0의 에포크 1 리더는 브로커 2입니다. 파티션마다 따로 에포크, 역할, 오프셋 순서로 확인하세요.',
  )
  const refusals = [
    [2, 0, FENCED_LEADER_EPOCH],
    [2, 2, UNKNOWN_LEADER_EPOCH],
    [1, 0, FENCED_LEADER_EPOCH],
    [1, 2, UNKNOWN_LEADER_EPOCH],
    [1, 1, NOT_LEADER_OR_FOLLOWER],
  ] as const
  for (const [to, currentLeaderEpoch, code] of refusals) {
    const client = cluster.client(to)
    const partsAt = (fetchOffset: number) => [
      { ...parcels.place, currentLeaderEpoch, fetchOffset, leaderEpoch: 0 },
      { ...valid.place, currentLeaderEpoch: 0, fetchOffset: 0, leaderEpoch: 0 },
    ]
    const fetches = [
      [3, 9],
      [3, 1],
      [3 - to, 1],
    ].map(([replicaId, offset]) => fetch(client, partsAt(offset!), { replicaId: replicaId!, maxWaitMs: 500 }))
    for (const pending of [...fetches, endsOfEpochs(client, partsAt(0))]) {
      const [refused, other] = await pending.reply(why)
      expectFields<Outcome>(refused!, { errorCode: code }, why)
      expectFields<Outcome>(other!, { errorCode: to === 2 ? NONE : NOT_LEADER_OR_FOLLOWER }, why)
    }
  }
  await writeToLeader(cluster, parcels)
  await reportAs(cluster, parcels, [1], 1)
  await parcels.expectEnd(cluster.client(2), 0, provesNothing)
  await elect(cluster, parcels, { leader: 1 })
  await writeToLeader(cluster, parcels)
  await parcels.expectEnd(cluster.client(1), 0, provesNothing)
  cluster.releaseAll()
  await expectEqualLogs(cluster, parcels, lines(truncates, comparesEpochs))
}

/** Broker 2 reports records to broker 1, and truncates them under broker 3. Broker 1 hears of that election, misses it, or is down. */
export async function secondTerms(cluster: Cluster): Promise<void> {
  const [returns] = await cluster.create('returns', [1])
  const why = inBoth(
    'Broker 2 has truncated since it last fetched from broker 1, so what a leader knew in an earlier epoch is void. That includes a Fetch that still waits, and holds even if the leader seems to stay the same.',
    '브로커 2는 브로커 1에서 마지막으로 페치한 뒤에 로그를 잘라 냈으므로, 리더가 이전 에포크에 알던 내용은 무효입니다. 아직 기다리는 Fetch도, 리더가 그대로인 것처럼 보일 때도 마찬가지입니다.',
  )
  for (const way of ['hears', 'misses', 'is down'] as const) {
    cluster.story.length = 0
    await writeCommitted(cluster, returns)
    const committed = returns.end
    cluster.hold(3, 1)
    await writeToLeader(cluster, returns, 3)
    await expectReport(cluster, returns, 2)
    const waiting = cluster.connect(1)
    returns.fetch(waiting, returns.end, { replicaId: 2, currentLeaderEpoch: returns.epoch, maxWaitMs: FOREVER_MS })
    await waiting.deliver()
    if (way === 'is down') await cluster.kill(1)
    const informed = way === 'hears' ? [1, 2, 3] : [2, 3]
    await elect(cluster, returns, { leader: 3, informed })
    await expectEqualLogs(
      cluster,
      returns,
      inBoth(
        `${truncates.en} It must not wait for new records.`,
        `${truncates.ko} 새 레코드가 올 때까지 미루면 안 됩니다.`,
      ),
      informed,
    )
    cluster.holdAll()
    await cluster.elect(returns, 1, [1, 2])
    if (way === 'is down') await cluster.start(1)
    await expectTimeout(cluster, returns, { to: 1, batch: returns.batch() }, why)
    const [reply] = await listOffsets(cluster.client(1), [returns], LATEST).reply()
    expectFields(reply!, { errorCode: NONE, offset: Math.min(reply!.offset, committed) }, why)
    returns.end = endOf(await logOf(cluster, returns, 1))
    await cluster.changeIsr(returns, cluster.ids)
    cluster.releaseAll()
    await expectEqualLogs(cluster, returns, followersCopy)
  }
}
