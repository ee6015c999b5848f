/** One partition's log on the spare machine, which is loaded, truncated and compacted by the broker's own code. */

import { BrokerSettings } from '../../../broker/config/broker-settings.ts'
import { type LogConfig, logConfigOf } from '../../../broker/config/topic-settings.ts'
import type { EpochEntry } from '../../../broker/log/checkpoint-text.ts'
import { LogDirectory } from '../../../broker/log/directory/log-directory.ts'
import type { PartitionLog } from '../../../broker/log/partition-log.ts'
import type { ProducerEntry } from '../../../broker/log/producers/producer-entry.ts'
import type { LogRules } from '../../../broker/log/rules.ts'
import type { TransactionEntry } from '../../../broker/log/segments/transaction-index.ts'
import { Observer } from '../../../broker/observe/observer.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { SPARE } from './spare-machine.ts'

/** What a log has in memory. */
export interface LogState {
  readonly startOffset: number
  readonly endOffset: number
  readonly cleanedTo: number
  readonly epochs: readonly EpochEntry[]
  readonly producers: readonly ProducerEntry[]
  /** The largest timestamp of each segment. */
  readonly maxTimestamps: readonly number[]
  /** The aborted transactions that it finds in `[from, to)`. */
  readonly aborted: { readonly from: number; readonly to: number; readonly found: readonly TransactionEntry[] }
  /** The warnings and errors that were logged. */
  readonly problems: readonly string[]
}

export interface SpareLogOptions {
  readonly rules: LogRules
  /** The name of the partition's directory. */
  readonly name: string
  readonly isCompacted: boolean
  /** Selects the settings, which need not be those of the topic. */
  readonly at: number
}

export class SpareLog {
  readonly directory: LogDirectory
  readonly log: PartitionLog
  /** The warnings and errors that were logged so far. */
  readonly problems: readonly string[]
  readonly #world: World
  readonly #at: number

  private constructor(
    world: World,
    directory: LogDirectory,
    log: PartitionLog,
    at: number,
    problems: readonly string[],
  ) {
    this.directory = directory
    this.log = log
    this.#world = world
    this.#at = at
    this.problems = problems
  }

  static async load(world: World, options: SpareLogOptions): Promise<SpareLog> {
    const { rules, name, at } = options
    const problems: string[] = []
    const observer = new Observer(world.trace, (level, line) => level !== 'info' && problems.push(line))
    const directory = await LogDirectory.open({ world, observer, rules, nodeId: SPARE.id })
    const logs: PartitionLog[] = []
    await directory.start(async () => void logs.push(await directory.load(name, configOf(options))))
    return new SpareLog(world, directory, logs[0]!, at, problems)
  }

  /** An offset from the log start to the log end. */
  offsetAt(at: number): number {
    const { startOffset, endOffset } = this.log
    return startOffset + (at % (endOffset - startOffset + 1))
  }

  /** Cleans all that can be cleaned. The offset map may be so small that this takes a few rounds. */
  async compact(): Promise<void> {
    const { log, directory } = this
    const slots = Math.max(4, (log.endOffset - log.startOffset) >> (this.#at % 3))
    const settings = new BrokerSettings({
      'log.cleaner.dedupe.buffer.size': String(24 * slots),
      'log.cleaner.io.buffer.size': String(this.#at % 7 < 3 ? 1024 : 65_536),
    })
    const cleaner = directory.newCleaner(settings, () => [
      () => ({ log, highWatermark: log.endOffset, areAllInSync: true }),
    ])
    await promised<void>(this.#world.promises, (done) => cleaner.cleanNow(() => done(undefined, undefined)))
    cleaner.stop()
  }

  async state(): Promise<LogState> {
    const { log } = this
    const { startOffset, endOffset, cleanedTo, epochs, producers, segments } = log
    const stableEnd = log.lastStableOffset(endOffset)
    const ends = [this.#at >> 1, 7 * this.#at].map((at) => Math.min(this.offsetAt(at), stableEnd))
    const from = Math.min(...ends)
    const to = Math.max(...ends)
    const found = await promised<readonly TransactionEntry[]>(this.#world.promises, (done) =>
      log.abortedTransactions(from, to, done),
    )
    return {
      startOffset,
      endOffset,
      cleanedTo,
      epochs: epochs.entries,
      producers: producers.entries(),
      maxTimestamps: segments.map(({ maxTimestamp }) => maxTimestamp),
      aborted: { from, to, found },
      problems: this.problems,
    }
  }
}

function configOf({ isCompacted, at }: SpareLogOptions): LogConfig {
  return {
    ...logConfigOf(new BrokerSettings(), new Map()),
    cleanupPolicy: isCompacted ? 'compact' : 'delete',
    minCleanableDirtyRatio: 0,
    segmentBytes: [1, 4096, 1_000_000][(at >> 2) % 3]!,
    indexIntervalBytes: [0, 200, 1000][at % 3]!,
    readBytes: at % 5 === 0 ? 1024 : 65_536,
  }
}
