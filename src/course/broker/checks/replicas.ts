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
import { DEBUGGER, LATEST, listOffsets, type Produced } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { type Exchange, expectFields, lines, Mistake } from '../mistake.ts'
import { WAIT_SECONDS } from '../patience.ts'
import { logBytes } from './log-files.ts'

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
      await expectFileSize(cluster, partition, id, bytesOf(wanted).length)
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
    throw new Mistake(
      lines(what, cluster.watch(id, leader).unfinishedRequest ?? why),
      exchangesOf(cluster, partition, id),
    )
  }
}

async function expectFileSize(cluster: Cluster, partition: Partition, id: number, wanted: number): Promise<void> {
  const found = () => logBytes(cluster, partition, id)
  if (await cluster.patience.until(() => found() === wanted)) return
  throw new Mistake(
    inBoth(
      `The .log files of ${partition.name} on broker ${id} have ${found()} bytes, and its log has ${wanted}.\nA follower writes what it copies, and a truncation must also remove the records from the file.`,
      `브로커 ${id}의 ${partition.name}: .log 파일은 ${found()}바이트인데 로그는 ${wanted}바이트입니다.\n팔로워는 복제한 것을 파일에 쓰고, 잘라 낸 레코드는 파일에서도 지워야 합니다.`,
    ),
  )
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
  await expectStored(cluster, partition, batch, pending.exchange)
  return pending
}

/** Waits until the broker that has got the Produce has the batch at the end of its log. */
export async function expectStored(
  cluster: Cluster,
  partition: Partition,
  batch: Batch,
  exchange: Exchange,
): Promise<void> {
  const { to } = exchange
  let log: readonly Stored[] = []
  const isStored = await cluster.patience.until(async () => {
    log = await logOf(cluster, partition, to)
    return log.at(-1)?.batch === batch
  })
  const what = inBoth(
    `${batch.name} is not at the end of the log of broker ${to}. A leader stores a batch before it waits, and the replicaId −2 reads beyond the high watermark.`,
    `${batch.name} 배치가 브로커 ${to}의 로그 끝에 없습니다. 리더는 기다리기 전에 배치를 저장하며, replicaId −2는 하이 워터마크 너머까지 읽습니다.`,
  )
  if (!isStored) throw new Mistake(what, [exchange])
  if (to === partition.leader) partition.end = endOf(log)
}

/** Tells the leader, in the names of these followers, that they have the records below the offset. */
export async function reportAs(
  cluster: Cluster,
  partition: Partition,
  followers: readonly number[],
  offset: number,
): Promise<void> {
  for (const replicaId of followers) {
    cluster.story.push(
      inBoth(
        `samsa fetches ${partition.name} from offset ${offset} as broker ${replicaId}.`,
        `samsa가 브로커 ${replicaId}의 이름으로 ${partition.name}의 오프셋 ${offset}부터 페치.`,
      ),
    )
    const options = { replicaId, currentLeaderEpoch: partition.epoch }
    expectFields(
      await partition.fetch(cluster.client(partition.leader), offset, options).reply(),
      { errorCode: errorCode.NONE },
      followersCopy,
    )
  }
}

export const commitRule = inBoth(
  'The high watermark rises to the lowest offset that the members of the ISR have reported, as soon as the leader knows it.',
  '하이 워터마크는 ISR의 멤버들이 알린 오프셋 중 가장 낮은 값까지, 리더가 알게 되는 즉시 오릅니다.',
)

/** Waits until the high watermark has risen to the offset. It must rise no further. */
export async function expectCommitted(
  cluster: Cluster,
  partition: Partition,
  offset: number,
  why: Bilingual,
): Promise<void> {
  const client = cluster.client(partition.leader)
  await cluster.patience.until(
    async () => (await listOffsets(client, [partition], LATEST).reply())[0]!.offset >= offset,
  )
  await partition.expectEnd(client, offset, why)
}

export const writeCommitted = (cluster: Cluster, partition: Partition, count = 1): Promise<Batch> =>
  partition.write(cluster.client(partition.leader), partition.batch({ count }))

export const writeToLeader = (cluster: Cluster, partition: Partition, count = 1): Promise<Batch> =>
  partition.write(cluster.client(partition.leader), partition.batch({ count }), { acks: 1 })

/** The latest OffsetForLeaderEpoch and Fetch of a follower. */
function exchangesOf(cluster: Cluster, partition: Partition, follower: number): readonly Exchange[] {
  return [...cluster.sighting(follower, partition).exchanges.values()].sort((a, b) => b.api.key - a.api.key)
}
