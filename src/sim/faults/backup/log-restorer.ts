/**
 * Loads copies of a partition on the spare machine.
 *
 * The first load is of the files as they are, and ends with a clean shutdown. Its files are the original. Each further load is of the
 * original with one defect, after a clean shutdown or after a crash. That log is then truncated or compacted. A crash or a failing
 * disk may interrupt any of this, and then the log is loaded once more. At the end it is read and searched, and read again
 * after a bit of a header has flipped. A last copy has a marker that cannot be read (`marker-rot.ts`).
 */

import { CLEANED_OFFSETS } from '../../../broker/log/directory/file-names.ts'
import type { ProducerEntry } from '../../../broker/log/producers/producer-entry.ts'
import { listSnapshots } from '../../../broker/log/producers/snapshot-files.ts'
import type { LogRules } from '../../../broker/log/rules.ts'
import type { World } from '../../../world/world.ts'
import type { SimDisk } from '../../devices/sim-disk/sim-disk.ts'
import { Chooser } from '../../draws/chooser.ts'
import { KeyedDraws } from '../../draws/keyed-draws.ts'
import { LogBackup, pickPartition } from './log-backup.ts'
import type { LogDefect } from './log-defects.ts'
import { type LogQuery, queryLog } from './log-queries.ts'
import { type RottenRead, readAfterRot } from './log-rot.ts'
import { askOutcomes, damageMarker, type ToldOutcomes } from './marker-rot.ts'
import { type LogState, SpareLog } from './spare-log.ts'
import type { SpareMachine, SpareOutcome } from './spare-machine.ts'

/** A log without a defect, after its clean shutdown. */
export interface OriginalLog {
  readonly batches: readonly Uint8Array[]
  readonly startOffset: number
  readonly endOffset: number
  readonly stableEnd: number
  readonly producers: readonly ProducerEntry[]
}

/** `snapshots` are the offsets of valid producer snapshots before the step. */
export type LogStep =
  | { readonly kind: 'load' | 'compaction'; readonly snapshots: readonly number[] }
  | { readonly kind: 'truncation'; readonly offset: number; readonly snapshots: readonly number[] }

/** A copy after a step. */
export interface RestoredLog {
  readonly original: OriginalLog
  /** The defect has destroyed the batch that follows this offset. */
  readonly lostFrom: number | undefined
  readonly step: LogStep
  /** A crash or a disk failure has interrupted the step, and the log was loaded again. */
  readonly wasInterrupted: boolean
  readonly state: LogState
  /** It is valid only until the listener returns. */
  readonly disk: SimDisk
}

/** A copy after its last step, and what was read from it. */
export interface QueriedLog extends Pick<RestoredLog, 'disk'> {
  readonly startOffset: number
  readonly queries: readonly LogQuery[]
  readonly hasReadFailed: boolean
}

export interface LogRestoration {
  /** The node that the copy was taken from. */
  readonly node: number
  readonly partition: string
  /** The defect and what has happened to the copy, as a clause. */
  readonly summary: string
  readonly outcome: SpareOutcome<RestoredLog | QueriedLog | RottenRead | ToldOutcomes>
}

interface Source {
  readonly node: number
  readonly backup: LogBackup
  readonly original: OriginalLog
  /** Selects among equal choices. */
  readonly at: number
}

const INTERRUPTIONS = {
  kill: 'a kill',
  powerLoss: 'a power loss',
  full: 'a full disk',
  error: 'a disk error',
  read: 'a failed read',
}
const DONE = { isDone: true } as const

export class LogRestorer {
  readonly #spare: SpareMachine
  readonly #rules: LogRules
  readonly #report: (restoration: LogRestoration) => void

  constructor(spare: SpareMachine, rules: LogRules, report: (restoration: LogRestoration) => void) {
    this.#spare = spare
    this.#rules = rules
    this.#report = report
  }

  /** Does nothing if the node has no records, or while the spare machine is in use. */
  restore(node: number, disk: SimDisk, defects: readonly LogDefect[], at: number): void {
    const name = this.#spare.isIdle ? pickPartition(disk, at) : undefined
    if (name === undefined) return
    const copy = LogBackup.of(disk, name)
    const loadAndStop = async (world: World, spareDisk: SimDisk): Promise<Source> => {
      const { directory, log } = await SpareLog.load(world, { rules: this.#rules, name, isCompacted: copy.hasGaps, at })
      await directory.stop()
      const backup = LogBackup.of(spareDisk, name, Infinity)
      const { startOffset, endOffset, producers } = log
      const stableEnd = log.lastStableOffset(endOffset)
      return {
        node,
        backup,
        at,
        original: { batches: backup.batches, startOffset, endOffset, stableEnd, producers: producers.entries() },
      }
    }
    this.#spare.run(copy.files, loadAndStop, (source) => {
      if ('error' in source)
        this.#report({ node, partition: name, summary: 'without a defect, loaded after a kill', outcome: source })
      else this.#tryEach(source, defects)
    })
  }

  #tryEach(source: Source, [defect, ...later]: readonly LogDefect[]): void {
    if (defect === undefined) return this.#tryMarker(source)
    if (defect.excludesCompaction && source.backup.hasGaps) return this.#tryEach(source, later)
    const { node, original } = source
    const { backup, lostFrom, compacts, at, interruption, choose } = trialOf(source, defect)
    const options = { rules: this.#rules, name: backup.name, isCompacted: source.backup.hasGaps || compacts, at }
    let step: LogStep = { kind: 'load', snapshots: lastIntactSnapshot(source.backup, backup) }
    // The offsets of a damaged batch after a gap are not known.
    const endOffset = source.backup.hasGaps ? undefined : original.endOffset
    let wasInterrupted = false
    const report = (outcome: LogRestoration['outcome']): void => {
      const stop = backup.isClean ? 'a clean shutdown' : 'a crash'
      const fault = wasInterrupted ? `, with ${INTERRUPTIONS[interruption!.how]} during that` : ''
      this.#report({
        node,
        partition: backup.name,
        summary: `${defect.summary}, loaded after ${stop}${describeStep(step)}${fault}`,
        outcome,
      })
    }
    const inspect = async (log: SpareLog, disk: SimDisk) => {
      report({ original, lostFrom, step, wasInterrupted, state: await log.state(), disk })
    }
    const finish = async (log: SpareLog, world: World, disk: SimDisk) => {
      await inspect(log, disk)
      const isReloaded = wasInterrupted
      const queries = await queryLog(world, log.log, LogBackup.of(disk, backup.name, Infinity).batches, choose)
      report({ queries, startOffset: log.log.startOffset, hasReadFailed: wasInterrupted && !isReloaded, disk })
      // After an interruption the log is loaded once more, which must not find this damage.
      if (wasInterrupted && !isReloaded) return DONE
      disk.injector = undefined
      const rotten = await readAfterRot(world, disk, log, choose.within('rot'))
      if (rotten !== undefined) report(rotten)
      return DONE
    }
    const work = async (world: World, disk: SimDisk) => {
      const log = await repaired(await SpareLog.load(world, options), lostFrom, { backup, defect, endOffset })
      if (wasInterrupted) return DONE
      await inspect(log, disk)
      const snapshots = listSnapshots(world.disk, backup.name)
      step = compacts ? { kind: 'compaction', snapshots } : { kind: 'truncation', offset: log.offsetAt(at), snapshots }
      await ('offset' in step ? log.log.truncate(step.offset) : log.compact())
      return wasInterrupted ? DONE : finish(log, world, disk)
    }
    const resume = async (world: World, disk: SimDisk) =>
      finish(await repaired(await SpareLog.load(world, options), lostFrom), world, disk)
    const onStruck = (): void => {
      wasInterrupted = true
    }
    const done = (outcome: SpareOutcome<typeof DONE>) =>
      'error' in outcome ? report(outcome) : this.#tryEach(source, later)
    this.#spare.run(backup.files, work, done, interruption && { ...interruption, onStruck, resume })
  }

  #tryMarker({ node, backup: { name, files, hasGaps }, original, at }: Source): void {
    const backup = new LogBackup(name, new Map(files))
    const rot = damageMarker(backup, original, chooserOf(at, 'marker'))
    if (rot === undefined) return
    const options = { rules: this.#rules, name, isCompacted: hasGaps, at }
    const ask = (copy: LogBackup, isFirst: boolean): void => {
      const stop = copy.isClean ? 'a clean shutdown' : 'a crash'
      const summary = `with an unreadable marker, loaded ${isFirst ? '' : 'again '}after ${stop}`
      const work = async (world: World, disk: SimDisk) => {
        return { outcome: await askOutcomes(world, options, rot), stopped: LogBackup.of(disk, name, Infinity) }
      }
      this.#spare.run(copy.files, work, (result) => {
        this.#report({ node, partition: name, summary, outcome: 'error' in result ? result : result.outcome })
        // The second load trusts what the first one has derived.
        if (isFirst && 'stopped' in result) ask(result.stopped, false)
      })
    }
    ask(backup, true)
  }
}

/** What has followed the load, as the end of a clause. */
function describeStep(step: LogStep): string {
  if (step.kind === 'truncation') return ` and then truncated to offset ${step.offset}`
  return step.kind === 'compaction' ? ' and then compacted' : ''
}

/**
 * A log keeps a batch that no power loss explains, and then all others too. A follower repairs it by a truncation. `first` is given
 * unless an earlier load may have begun that.
 */
async function repaired(
  spare: SpareLog,
  lostFrom: number | undefined,
  first?: { readonly backup: LogBackup; readonly defect: LogDefect; readonly endOffset: number | undefined },
): Promise<SpareLog> {
  const { log } = spare
  const from = log.segments.flatMap(({ damage }) => damage)[0]?.header.baseOffset ?? log.damage.from
  if (first !== undefined && (from !== undefined || first.defect.isKept)) {
    const cut = log.segments.find(({ file }) => file.size < (first.backup.files.get(file.path)?.length ?? 0))
    if (cut !== undefined) throw new Error(`the broker truncates ${cut.file.path} because of one damaged batch`)
    if (first.defect.isKept && log.endOffset < (first.endOffset ?? 0))
      throw new Error(`the log ends at ${log.endOffset} instead of ${first.endOffset} because of one damaged batch`)
  }
  if (from === undefined) return spare
  if (lostFrom === undefined || from < lostFrom)
    throw new Error(
      `the broker reports damage at offset ${from}, where the copy is intact. It logs: ${spare.problems.at(-1)}`,
    )
  await (lostFrom < log.startOffset ? log.beginAt(log.startOffset) : log.truncate(lostFrom))
  return spare
}

/** A load removes the earlier snapshots that belong to no segment. */
function lastIntactSnapshot(original: LogBackup, damaged: LogBackup): readonly number[] {
  const path = original.paths('.snapshot').at(-1) ?? ''
  const isIntact = original.files.has(path) && damaged.files.get(path) === original.files.get(path)
  return isIntact ? [original.offsetOf(path)] : []
}

function chooserOf(seed: number, subject: string): Chooser {
  const draws = new KeyedDraws(seed)
  return new Chooser((purpose, ordinal, below) => draws.of(`${purpose} ${subject}`, 0, 0).below(below, ordinal))
}

/** Damages a copy, and chooses what is done with it. The choices do not depend on other defects, so the shrinker can drop those. */
function trialOf({ backup: { name, files }, original, at: seed }: Source, defect: LogDefect) {
  const choose = chooserOf(seed, defect.summary)
  const at = choose.between('variant', 0, 65_535)
  const compacts = choose.oneIn('compacts', 2) && !defect.excludesCompaction
  const backup = new LogBackup(name, new Map(files))
  if (choose.oneIn('has-crashed', 2) && !defect.needsNotes)
    backup.markCrashed(choose.pick('recovery-point', [0, original.endOffset]))
  if (compacts) backup.remove([CLEANED_OFFSETS])
  const lostFrom = defect.apply(backup, at)
  const how = choose.pick('interruption', [
    undefined,
    undefined,
    'read',
    'powerLoss',
    'powerLoss',
    'kill',
    'full',
    'error',
  ] as const)
  const afterOperations = choose.between(
    'operations',
    0,
    how === 'read' ? 60 : (compacts ? 100 : 30) >> Number(how === 'full'),
  )
  return {
    backup,
    lostFrom,
    compacts,
    at,
    choose: choose.within('queries'),
    interruption: how && { how, afterOperations },
  }
}
