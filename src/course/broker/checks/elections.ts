/** Elections, and what must hold after each. */

import { inBoth } from '../../../lab/bilingual.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { logText } from '../client/audit.ts'
import { endOf, type Partition } from '../client/partition.ts'
import { endsOfEpochs } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields } from '../mistake.ts'
import { auditReplica, logOf } from './replicas.ts'

export const keepsCommitted = inBoth(
  'A broker must never remove a committed record. Its own high watermark may be too low, so only the leader can say where to truncate.',
  '커밋된 레코드는 절대 지우면 안 됩니다. 자신의 하이 워터마크는 너무 낮을 수 있으므로 어디서 잘라 낼지는 리더만 알려 줄 수 있습니다.',
)
export const truncates = inBoth(
  'A follower removes the records that its leader lacks, and only those, before it fetches.',
  '팔로워는 페치하기 전에 리더에게 없는 레코드만 골라 잘라 내야 합니다.',
)
export const comparesEpochs = inBoth(
  'The leader may name an epoch that the follower lacks, or one that ends earlier in the follower’s log. The logs match only where they have the same epoch at the same offset.',
  '리더가 알려 준 에포크가 팔로워에게 없거나 팔로워의 로그에서 더 일찍 끝날 수 있습니다. 두 로그는 같은 오프셋의 에포크가 같은 곳까지만 일치합니다.',
)
export const followsNewLeader = inBoth(
  'After an election, followers fetch from the new leader, with the new epoch.',
  '선출 후 팔로워는 새 에포크로 새 리더에게서 페치합니다.',
)

/** Elects a leader, whose log then decides the next offset. */
export async function elect(
  cluster: Cluster,
  partition: Partition,
  to: { readonly leader: number; readonly isr?: readonly number[]; readonly informed?: readonly number[] },
): Promise<void> {
  await cluster.elect(partition, to.leader, to.isr ?? cluster.ids, to.informed)
  partition.end = endOf(await auditReplica(cluster, partition, to.leader, keepsCommitted))
}

/** Asks the leader for the end of every epoch so far. */
export async function expectEpochEnds(cluster: Cluster, partition: Partition): Promise<void> {
  const { leader, epoch: currentLeaderEpoch, place } = partition
  const log = await logOf(cluster, partition, leader)
  const why = inBoth(
    `OffsetForLeaderEpoch names the log’s last epoch that is not above the requested one, or −1, and the offset after its last record.\nThe log is ${logText(log, true)}.`,
    `OffsetForLeaderEpoch의 응답에는 로그에서 요청한 에포크 이하인 마지막 에포크(없으면 −1)와, 그 마지막 레코드 다음의 오프셋이 있어야 합니다.\n로그: ${logText(log, true)}.`,
  )
  for (let leaderEpoch = 0; leaderEpoch <= currentLeaderEpoch; leaderEpoch++) {
    const before = log.filter(({ epoch }) => epoch <= leaderEpoch)
    const [reply] = await endsOfEpochs(cluster.client(leader), [{ ...place, currentLeaderEpoch, leaderEpoch }]).reply()
    expectFields(
      reply!,
      { errorCode: errorCode.NONE, leaderEpoch: before.at(-1)?.epoch ?? -1, endOffset: endOf(before) },
      why,
    )
  }
}
