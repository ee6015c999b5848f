/**
 * What the stages with three brokers observe. They wait for states, never for a time. That something does not happen is shown
 * by a request that must time out.
 */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { audit, logText } from '../client/audit.ts'
import type { Batch } from '../client/batch.ts'
import type { Pending } from '../client/connection.ts'
import { endOf, type Partition, type Stored } from '../client/partition.ts'
import { DEBUGGER, type Produced } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { type Exchange, expectFields, lines, Mistake } from '../mistake.ts'
import { WAIT_SECONDS } from '../patience.ts'

/** The timeout of a Produce that cannot be committed. */
export const TIMEOUT_MS = 300

export async function logOf(cluster: Cluster, partition: Partition, id: number): Promise<readonly Stored[]> {
  return (await partition.read(cluster.client(id), DEBUGGER)).log
}

/** Checks that a broker has every acknowledged batch. */
export function auditReplica(
  cluster: Cluster,
  partition: Partition,
  id: number,
  why: Bilingual,
): Promise<readonly Stored[]> {
  return audit(partition, cluster.client(id), { replicaId: DEBUGGER, why })
}

/** Waits until these followers have the leader's log. */
export async function expectEqualLogs(
  cluster: Cluster,
  partition: Partition,
  why: Bilingual,
  followers = cluster.running,
): Promise<void> {
  const { leader, name } = partition
  const wanted = await auditReplica(cluster, partition, leader, why)
  const bytesOf = (log: readonly Stored[]): Buffer => Buffer.concat(log.map(({ bytes }) => bytes))
  for (const id of followers.filter((each) => each !== leader)) {
    let found: readonly Stored[] = []
    const isEqual = await cluster.patience.until(async () => {
      found = await logOf(cluster, partition, id)
      return bytesOf(found).equals(bytesOf(wanted))
    })
    if (isEqual) {
      cluster.story.push(
        inBoth(
          `Broker ${id} has the leader’s log: ${logText(found)}.`,
          `브로커 ${id}의 로그가 리더와 같아짐: ${logText(found)}.`,
        ),
      )
      continue
    }
    const what = inBoth(
      `After ${WAIT_SECONDS} s, ${name} on broker ${id} still differs from the leader’s.\n  leader ${leader}:   ${logText(wanted, true)}\n  follower ${id}: ${logText(found, true)}`,
      `${WAIT_SECONDS}초가 지나도 브로커 ${id}의 ${name} 로그가 리더와 다릅니다.\n  리더 ${leader}:   ${logText(wanted, true)}\n  팔로워 ${id}: ${logText(found, true)}`,
    )
    throw new Mistake(lines(what, why), exchangesOf(cluster, partition, id))
  }
}

export const followersCopy = inBoth(
  'A follower fetches the leader’s batches, and stores them unchanged.',
  '팔로워는 리더의 배치를 페치해 그대로 저장합니다.',
)

/** Waits until a follower has reported the leader's whole log. */
export async function expectReport(cluster: Cluster, partition: Partition, id: number): Promise<void> {
  await expectEqualLogs(cluster, partition, followersCopy, [id])
  if (await cluster.patience.until(() => cluster.sighting(id, partition).fetchOffset === partition.end)) return
  const what = inBoth(
    `Broker ${id} has the leader’s log, but has sent no Fetch with the fetchOffset ${partition.end} to the leader’s address in its line.`,
    `브로커 ${id}: 리더의 로그를 갖고 있지만, 받은 줄에 있는 리더의 주소로 fetchOffset이 ${partition.end}인 Fetch를 보내지 않았습니다.`,
  )
  throw new Mistake(what, exchangesOf(cluster, partition, id))
}

/** Sends a batch with acks=all that cannot be committed, and expects the timeout. */
export async function expectTimeout(
  cluster: Cluster,
  partition: Partition,
  sent: { readonly to: number; readonly batch: Batch },
  why: Bilingual,
): Promise<void> {
  const due = inBoth(
    'When timeoutMs has passed, the response has the error 7.',
    'timeoutMs가 지나면 오류 7로 응답해야 합니다.',
  )
  const reply = await partition.send(cluster.client(sent.to), sent.batch, { timeoutMs: TIMEOUT_MS }).reply(due)
  expectFields(reply, { errorCode: errorCode.REQUEST_TIMED_OUT }, why)
}

/** Sends a batch with acks=all on a new connection, and waits only until the broker has it in its log. */
export async function startWrite(
  cluster: Cluster,
  partition: Partition,
  to: number,
  batch = partition.batch(),
): Promise<Pending<Produced>> {
  const pending = partition.send(cluster.connect(to), batch)
  let log: readonly Stored[] = []
  const isStored = await cluster.patience.until(async () => {
    log = await logOf(cluster, partition, to)
    return log.at(-1)?.batch === batch
  })
  const what = inBoth(
    `${batch.name} is not at the end of the log of broker ${to}. A leader stores a batch before it waits, and the replicaId −2 reads beyond the high watermark.`,
    `${batch.name} 배치가 브로커 ${to}의 로그 끝에 없습니다. 리더는 기다리기 전에 배치를 저장하며, replicaId −2는 하이 워터마크 너머까지 읽습니다.`,
  )
  if (!isStored) throw new Mistake(what, [pending.exchange])
  if (to === partition.leader) partition.end = endOf(log)
  return pending
}

/** The latest OffsetForLeaderEpoch and Fetch of a follower. */
function exchangesOf(cluster: Cluster, partition: Partition, follower: number): readonly Exchange[] {
  return partition.index > 0
    ? []
    : [...cluster.sighting(follower, partition).exchanges.values()].sort((a, b) => b.api.key - a.api.key)
}
