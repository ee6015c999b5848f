/** Finds and loads the partition logs at startup, and sets stray directories aside. */

import type { Uuid } from '../../protocol/uuid.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import type { PartitionLog } from '../log/partition-log.ts'

/** Logs loaded concurrently at startup. Each holds a few open files and one chunk in memory. */
const LOADS_AT_ONCE = 16

/** The directories that match an expected partition and topic id. Others are renamed, never deleted. */
export async function presentLogs(
  directory: LogDirectory,
  wanted: ReadonlyMap<string, Uuid>,
): Promise<ReadonlySet<string>> {
  const present = new Set<string>()
  for (const { directory: name, topicId } of await directory.partitionDirectories()) {
    if (topicId !== undefined && wanted.get(name) === topicId) present.add(name)
    else if (!name.endsWith('-stray')) directory.setAside(name)
  }
  return present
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
