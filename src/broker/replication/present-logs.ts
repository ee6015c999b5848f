/** Finds and loads the partition logs at startup, and sets stray directories aside. */

import type { Uuid } from '../../protocol/uuid.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import type { PartitionLog } from '../log/partition-log.ts'

/** Logs loaded concurrently at startup. Each holds a few open files and one chunk in memory. */
const LOADS_AT_ONCE = 16

export interface FoundLogs {
  /** The directories that match an expected partition and topic id. */
  readonly present: ReadonlySet<string>
  /** The expected partitions that had records here, and whose directory is missing or has no valid topic id. */
  readonly lost: ReadonlySet<string>
  /** The other directories. */
  readonly strays: readonly string[]
}

/** Changes nothing. */
export async function findLogs(directory: LogDirectory, wanted: ReadonlyMap<string, Uuid>): Promise<FoundLogs> {
  const found = new Map((await directory.partitionDirectories(wanted)).map((each) => [each.directory, each.topicId]))
  const present = new Set([...wanted].flatMap(([name, topicId]) => (found.get(name) === topicId ? [name] : [])))
  const lost = new Set([...wanted.keys()].filter((name) => found.get(name) === undefined && directory.hadRecords(name)))
  return { present, lost, strays: [...found.keys()].filter((name) => !present.has(name)) }
}

/** Drops what the checkpoints say of the logs that are not present, and renames the strays. Nothing is deleted. */
export async function keepOnlyPresent(directory: LogDirectory, { present, strays }: FoundLogs): Promise<void> {
  // In the other order, a crash in between would make the log of an earlier topic with the same name look lost.
  await directory.forgetMissingLogs(present)
  for (const name of strays) directory.setAside(name)
}

/** Loads several logs at a time, because a single load mostly waits for the disk. Passes each to `loaded`, in order. */
export async function loadManyAtOnce<Wanted>(
  wanted: readonly Wanted[],
  load: (one: Wanted) => Promise<PartitionLog>,
  loaded: (one: Wanted, log: PartitionLog) => void,
  atOnce = LOADS_AT_ONCE,
): Promise<void> {
  for (let from = 0; from < wanted.length; from += atOnce) {
    const some = wanted.slice(from, from + atOnce)
    for (const [at, log] of (await Promise.all(some.map(load))).entries()) loaded(some[at]!, log)
  }
}
