/**
 * Rebuilds a log's producer state from the newest valid snapshot and the batches after it, including remaining batches
 * below the start offset.
 *
 * A snapshot above the log end describes removed batches. One below the first segment misses batches, and an unknown
 * producer is safer than a stale one. Such snapshots, and damaged ones, are deleted, because a leftover would be
 * trusted once the log had grown past it.
 */

import type { World } from '../../../world/world.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { listSnapshots, readSnapshot, removeSnapshot } from '../producers/snapshot-files.ts'
import type { LogRules } from '../rules.ts'
import { walkBatches } from '../segments/log-walk.ts'
import type { Segment } from '../segments/segment.ts'

export interface ProducerRecovery {
  readonly world: World
  readonly rules: LogRules
  readonly directory: string
  /** The log's segments, ascending, already truncated to `endOffset`. */
  readonly segments: readonly Segment[]
  readonly endOffset: number
  /** The offsets of the snapshots, ascending. Default: those in the directory. */
  readonly snapshots?: readonly number[]
  /** The state derived from all batches, if the caller has just scanned them. */
  readonly walked?: ProducerState | undefined
  /** Whether all snapshots were written by this incarnation or before a clean shutdown. Otherwise any may be torn. */
  readonly areSnapshotsWhole: boolean
}

export interface RecoveredProducers {
  readonly producers: ProducerState
  /** Whether files were removed, so that the directory needs a sync. */
  readonly removedSnapshots: boolean
  /** The offset of the snapshot that was used, if any. */
  readonly snapshotOffset: number | undefined
}

/** The producer state at an offset. */
export interface KnownProducers {
  readonly producers: ProducerState
  readonly offset: number
}

type SnapshotSource = Pick<ProducerRecovery, 'world' | 'rules' | 'directory' | 'snapshots'>

/** The newest valid snapshot in `[from, to]`, if there is one. @throws {DiskError} */
export async function newestSnapshot(
  { world, rules, directory, snapshots = [] }: SnapshotSource,
  from: number,
  to: number,
): Promise<KnownProducers | undefined> {
  for (const offset of snapshots.filter((each) => each >= from && each <= to).toReversed()) {
    const entries = await readSnapshot(world, rules, directory, offset)
    if (entries === undefined) continue
    const producers = new ProducerState(rules)
    producers.restore(entries, offset)
    return { producers, offset }
  }
  return undefined
}

/** The producer state at `offset`. It may advance and return the `earlier` one. Removes no snapshots. @throws {DiskError} */
export async function producersAt(
  source: SnapshotSource & Pick<ProducerRecovery, 'segments'>,
  offset: number,
  earlier: KnownProducers = { producers: new ProducerState(source.rules), offset: source.segments[0]!.baseOffset },
): Promise<ProducerState> {
  const { producers, offset: from } = (await newestSnapshot(source, earlier.offset, offset)) ?? earlier
  const below = source.segments.filter(({ baseOffset }) => from < offset && baseOffset < offset)
  await walkBatches(source.world, below, from, (header, marker) => {
    if (header.baseOffset < offset) producers.remember(header, marker)
  })
  return producers
}

/** @throws {DiskError} if a file cannot be read or removed. */
export async function recoverProducers(recovery: ProducerRecovery): Promise<RecoveredProducers> {
  const { world, rules, directory, segments, endOffset, areSnapshotsWhole } = recovery
  const { snapshots = listSnapshots(world.disk, directory) } = recovery
  const producers = new ProducerState(rules)
  const firstOffset = segments[0]!.baseOffset
  let newest: number | undefined
  let removedSnapshots = false
  for (const offset of snapshots.toReversed()) {
    if (newest !== undefined && areSnapshotsWhole) break
    const entries =
      offset >= firstOffset && offset <= endOffset ? await readSnapshot(world, rules, directory, offset) : undefined
    if (entries === undefined) {
      removeSnapshot(world.disk, directory, offset)
      removedSnapshots = true
    } else if (newest === undefined) {
      newest = offset
      producers.restore(entries, offset)
    }
  }
  if (newest === undefined && recovery.walked !== undefined) {
    return { producers: recovery.walked, removedSnapshots, snapshotOffset: undefined }
  }
  await walkBatches(world, segments, newest ?? firstOffset, (header, marker) => producers.remember(header, marker))
  return { producers, removedSnapshots, snapshotOffset: newest }
}
