/**
 * Runs a student's brokers for real clients. The controller acts only when the student kills or starts a broker. It finishes one
 * order before it takes the next, so every member of an ISR has caught up before it can be elected.
 */

import { type Bilingual, inBoth } from '../../lab/bilingual.ts'
import { errorCode } from '../../protocol/errors.ts'
import { batchBytes, batchLastOffset } from '../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../protocol/record-batch-validation.ts'
import { crc32c } from '../../real/crc32c.ts'
import type { Partition } from './client/partition.ts'
import { DEBUGGER, LATEST, listOffsets } from './client/requests.ts'
import { Cluster } from './cluster/cluster.ts'
import type { Command } from './cluster/program.ts'
import { Mistake } from './mistake.ts'
import { Patience } from './patience.ts'

export interface ServeOptions {
  readonly command: Command
  readonly size: number
  /** The lines that the student has typed. They are taken from the front. */
  readonly orders: string[]
  readonly onReady: (addresses: readonly string[]) => void
  readonly onNews: (text: Bilingual) => void
  readonly onLine: (id: number, line: string) => void
}

const CATCH_UP_SECONDS = 60

const usage = inBoth(
  'Type "kill 1" or "start 1" to crash or restart a broker. Ctrl-C deletes the data.',
  '"kill 1"이나 "start 1"을 입력하면 브로커를 강제 종료하거나 다시 시작합니다. Ctrl-C를 누르면 데이터가 삭제됩니다.',
)

/** Runs until this process exits, or until a broker makes a mistake, which it returns. */
export async function serve({ command, size, orders, onReady, onNews, onLine }: ServeOptions): Promise<Mistake> {
  const patience = new Patience(Infinity)
  const cluster = new Cluster({ command, size, patience, isForClients: true, onLine })
  try {
    await cluster.open()
    await cluster.create('orders', [1, Math.min(2, size), size])
    onReady(cluster.brokersFor(1).map(({ host, port }) => `${host}:${port}`))
    onNews(usage)
    for (;;) {
      cluster.story.length = 0
      await patience.until(() => orders.length > 0, Infinity)
      const [, verb, digit] = /^\s*(kill|start)\s+(\d)\s*$/.exec(orders.shift()!) ?? []
      const id = Number(digit)
      if (!cluster.ids.includes(id) || cluster.running.includes(id) !== (verb === 'kill')) {
        onNews(usage)
        continue
      }
      await (verb === 'kill' ? kill : start)(cluster, id)
      for (const line of cluster.story) onNews(line)
    }
  } catch (error) {
    if (error instanceof Mistake) return error
    throw error
  } finally {
    patience.close()
    await cluster.close()
  }
}

async function kill(cluster: Cluster, id: number): Promise<void> {
  await cluster.kill(id)
  for (const partition of cluster.partitions) {
    const isr = partition.isr.filter((member) => member !== id)
    // The last member stays the leader, because no other is sure to have all committed records.
    if (isr.length === 0 || !partition.isr.includes(id)) continue
    await (partition.leader === id ? cluster.elect(partition, isr[0]!, isr) : cluster.changeIsr(partition, isr))
  }
}

async function start(cluster: Cluster, id: number): Promise<void> {
  await cluster.start(id)
  const { running } = cluster
  for (const partition of cluster.partitions.filter(({ leader }) => running.includes(leader))) {
    const joining = running.filter((each) => !partition.isr.includes(each))
    if (joining.length === 0) continue
    // From here on nothing is committed without them, so the leader's last batch covers all that they could lack.
    await cluster.changeIsr(partition, running)
    const last = await lastBatch(cluster, partition)
    for (const follower of last === undefined ? [] : joining) await catchUp(cluster, partition, follower, last!)
  }
}

async function lastBatch(cluster: Cluster, partition: Partition): Promise<Uint8Array | undefined> {
  const [latest] = await listOffsets(cluster.client(partition.leader), [partition], LATEST).reply()
  let last: Uint8Array | undefined
  for (let offset = Math.max(0, latest!.offset - 1); ; offset = batchLastOffset(last, 0) + 1) {
    const batch = await batchAt(cluster, partition, partition.leader, offset)
    if (batch === undefined || batchLastOffset(batch, 0) < offset) return last
    last = batch
  }
}

async function catchUp(cluster: Cluster, partition: Partition, follower: number, last: Uint8Array): Promise<void> {
  const hasIt = async (): Promise<boolean> => {
    const batch = await batchAt(cluster, partition, follower, batchLastOffset(last, 0))
    return batch !== undefined && Buffer.from(batch).equals(last)
  }
  if (await cluster.patience.until(hasIt, CATCH_UP_SECONDS)) return
  throw new Mistake(
    inBoth(
      `Broker ${follower} has not caught up with the leader of ${partition.name} within ${CATCH_UP_SECONDS} s.`,
      `브로커 ${follower}: ${CATCH_UP_SECONDS}초 안에 ${partition.name}의 리더를 따라잡지 못했습니다.`,
    ),
  )
}

async function batchAt(
  cluster: Cluster,
  partition: Partition,
  id: number,
  offset: number,
): Promise<Uint8Array | undefined> {
  const { records, ...reply } = await partition
    .fetch(cluster.client(id), offset, { replicaId: DEBUGGER, partitionMaxBytes: 1 })
    .reply()
  const isBatch =
    reply.errorCode === errorCode.NONE && checkBatchFrame(records, 0, records.length, crc32c) === undefined
  return isBatch ? records.subarray(0, batchBytes(records, 0)) : undefined
}
