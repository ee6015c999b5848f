/** The files of a partition, as the handout of stage 3 lays them out. Their contents are used only while the broker is down. */

import { appendFileSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { assignOffsets } from '../../../protocol/record-batch-patch.ts'
import type { Batch } from '../client/batch.ts'
import type { Partition, Stored } from '../client/partition.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { Mistake } from '../mistake.ts'

/** Checks that the files of broker 1 have these batches and nothing else. */
export function expectFiles(cluster: Cluster, partition: Partition, log: readonly Stored[]): void {
  const files = logFiles(cluster, partition)
  const wanted = Buffer.concat(log.map(({ bytes }) => bytes))
  const size = logBytes(cluster, partition)
  if (size === wanted.length && wanted.equals(Buffer.concat(files.map((file) => readFileSync(file))))) return
  throw new Mistake(
    inBoth(
      `The .log files of ${partition.name} must contain exactly the batches that Fetch has returned. They have ${size} bytes that differ from those ${wanted.length}.`,
      `${partition.name}의 .log 파일에는 Fetch가 반환한 배치만 그대로 있어야 합니다. 파일의 ${size}바이트가 그 ${wanted.length}바이트와 다릅니다.`,
    ),
  )
}

export function logBytes(cluster: Cluster, partition: Partition): number {
  return logFiles(cluster, partition).reduce(
    (sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0),
    0,
  )
}

/** The batch as broker 1 would have written it, `distance` records after the end of the log. */
export function asWritten({ end, epoch }: Partition, batch: Batch, distance = 0): Uint8Array {
  const bytes = batch.bytes.slice()
  assignOffsets(bytes, 0, end + distance, epoch)
  return bytes
}

/** Appends what a crash has left of a write. */
export function tear(cluster: Cluster, partition: Partition, bytes: Uint8Array, what: Bilingual): void {
  cluster.story.push(
    inBoth(
      `samsa appends to the file of ${partition.name}: ${what.en}.`,
      `samsa가 ${partition.name}의 파일에 덧붙임: ${what.ko}.`,
    ),
  )
  appendFileSync(logFiles(cluster, partition).at(-1)!, bytes)
}

function logFiles(cluster: Cluster, { name }: Partition): readonly string[] {
  const folder = join(cluster.directoryOf(1), name)
  const entries = statSync(folder, { throwIfNoEntry: false })?.isDirectory()
    ? readdirSync(folder, { withFileTypes: true })
    : []
  const files = entries
    .filter((entry) => entry.isFile() && entry.name.endsWith('.log'))
    .map((entry) => join(folder, entry.name))
  if (files.length > 0) return files.sort()
  throw new Mistake(
    inBoth(
      `BROKER_DIR has no folder ${name} with a file whose name ends with .log.`,
      `BROKER_DIR의 ${name} 폴더에 이름이 .log로 끝나는 파일이 없습니다.`,
    ),
  )
}
