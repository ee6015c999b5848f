/** The files of a partition, as the handout of stage 3 lays them out. Their contents are used only while the broker is down. */

import { appendFileSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { BATCH_FIELD, LOG_OVERHEAD } from '../../../protocol/record-batch.ts'
import { assignOffsets } from '../../../protocol/record-batch-patch.ts'
import { type Batch, damaged, withLength } from '../client/batch.ts'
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

/**
 * Checks that a broker's files are long enough for all batches so far. A kill takes milliseconds, in which a broker could make up
 * for an early acknowledgement. A look at the files is faster.
 */
export function expectWritten(cluster: Cluster, partition: Partition, id: number): void {
  const found = logBytes(cluster, partition, id)
  const batches = [...partition.fates.keys()]
  const wanted = batches.reduce((sum, { bytes }) => sum + bytes.length, 0)
  if (found >= wanted) return
  const { name } = batches.at(-1)!
  throw new Mistake(
    inBoth(
      `${name} was acknowledged when the .log files had only ${found} of ${wanted} bytes on broker ${id}. A kill at that moment would lose it.`,
      `브로커 ${id}의 .log 파일에 ${wanted}바이트 중 ${found}바이트만 있을 때 ${name} 배치에 ack를 보냈습니다. 그 순간 강제 종료되면 이 배치는 사라집니다.`,
    ),
  )
}

export function logBytes(cluster: Cluster, partition: Partition, id = 1): number {
  return logFiles(cluster, partition, id).reduce(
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
  const file = logFiles(cluster, partition).at(-1)
  if (file === undefined) return
  cluster.story.push(
    inBoth(
      `samsa appends to the file of ${partition.name}: ${what.en}.`,
      `samsa가 ${partition.name}의 파일에 덧붙임: ${what.ko}.`,
    ),
  )
  appendFileSync(file, bytes)
}

interface Tear {
  readonly what: Bilingual
  bytes(partition: Partition): Uint8Array
}

const next = (partition: Partition, distance = 0): Uint8Array =>
  asWritten(partition, partition.batch({ keyBytes: 300 }), distance)

export const tears: readonly Tear[] = [
  {
    what: inBoth('a batch without its last 9 bytes', '마지막 9바이트가 없는 배치'),
    bytes: (partition) => next(partition).subarray(0, -9),
  },
  {
    what: inBoth('the first 10 bytes of a batch', '배치의 처음 10바이트'),
    bytes: (partition) => next(partition).subarray(0, 10),
  },
  {
    what: inBoth('a batch with a wrong checksum', '체크섬이 틀린 배치'),
    bytes: (partition) => damaged(next(partition)),
  },
  { what: inBoth('4096 zeros', '0으로 채운 4096바이트'), bytes: () => new Uint8Array(4096) },
  {
    what: inBoth('garbage that reads as a negative length', '길이가 음수로 읽히는 쓰레기 값'),
    bytes: () => new Uint8Array(100).fill(0xff),
  },
  {
    what: inBoth('garbage that reads as a huge length', '길이가 아주 크게 읽히는 쓰레기 값'),
    bytes: () => new Uint8Array(100).fill(0x7f),
  },
  {
    what: inBoth('a damaged batch, and an intact one after it', '손상된 배치와 그 뒤의 온전한 배치'),
    bytes: (partition) => Buffer.concat([damaged(next(partition)), next(partition, 1)]),
  },
  {
    what: inBoth('the first 30 bytes of a batch', '배치의 처음 30바이트'),
    bytes: (partition) => next(partition).subarray(0, 30),
  },
  {
    what: inBoth('a batch whose length is below that of a header', '길이가 헤더보다 짧게 적힌 배치'),
    // The checksum of no bytes is 0.
    bytes: (partition) => withLength(next(partition), 9).fill(0, BATCH_FIELD.crc),
  },
  {
    what: inBoth('a batch whose length is too large by one', '길이가 1만큼 크게 적힌 배치'),
    bytes(partition) {
      const bytes = next(partition)
      return withLength(bytes, bytes.length - LOG_OVERHEAD + 1)
    },
  },
  {
    what: inBoth('a large batch with a wrong checksum', '체크섬이 틀린 큰 배치'),
    bytes: (partition) => damaged(asWritten(partition, partition.batch({ keyBytes: 150_000 }))),
  },
]

function logFiles(cluster: Cluster, { name, end }: Partition, id = 1): readonly string[] {
  const folder = join(cluster.directoryOf(id), name)
  const entries = statSync(folder, { throwIfNoEntry: false })?.isDirectory()
    ? readdirSync(folder, { withFileTypes: true })
    : []
  const files = entries
    .filter((entry) => entry.isFile() && entry.name.endsWith('.log'))
    .map((entry) => join(folder, entry.name))
  // A broker may create the file with the first batch.
  if (files.length > 0 || end === 0) return files.sort()
  throw new Mistake(
    inBoth(
      `BROKER_DIR has no folder ${name} with a file whose name ends with .log.`,
      `BROKER_DIR의 ${name} 폴더에 이름이 .log로 끝나는 파일이 없습니다.`,
    ),
  )
}
