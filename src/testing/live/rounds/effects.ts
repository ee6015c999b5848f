/** Reads what a service has done with its inputs: its commits, its outputs and dead letters, and its rows. */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { Cluster } from '../../../cluster/cluster.ts'
import { ClusterError } from '../../../cluster/cluster-error.ts'
import { pause } from '../../../cluster/polling.ts'
import type { OutputDecoder } from './edges/output-decoder.ts'
import { TopicReader } from './edges/topic-reader.ts'
import { type Input, namesOf } from './ledger.ts'
import type { Program, Surroundings } from './program.ts'
import { Rows } from './rows.ts'
import { freeNumbers } from './tables/stored-numbers.ts'
import { type Depth, TableReader } from './tables/table-reader.ts'

/** The topics are read for this many ms after a write of the service, and otherwise at this interval. */
const WRITING_MS = 200
const READ_EVERY_MS = 1000
/** The interval with tables, because no request to the brokers shows when a row is written. */
const TABLES_EVERY_MS = 250
const STRAYS_MAX = 200
/** After a poll, the databases rest this many times as long as it took, but at most for `READ_EVERY_MS`. */
const REST_FACTOR = 3

export class Effects {
  readonly rows: Rows
  readonly tables: readonly TableReader[]
  /** Whether outputs show the progress of a service that commits nothing. */
  followsOutputs = false
  /** Set if there is a registry. */
  decoder: OutputDecoder | undefined
  readonly #surroundings: Surroundings
  readonly #programs: readonly Program[]
  readonly #reader: TopicReader
  /** When the last complete read began, in the timeline. */
  #readAtMs = -Infinity
  /** The same by the clock, and when the last output of any input was read. */
  readonly #clockMs = { read: -Infinity, output: 0 }
  /** The highest offset of each input partition whose record has an output. */
  readonly #answered = new Map<string, number>()
  /** The last outputs that named no input. They may have a UUID whose input is not known yet. */
  readonly #strays: [ConsumedRecord, readonly string[] | undefined][] = []
  /** The inputs whose rows have been looked for since their commit. */
  readonly #searched = new Set<Input>()
  #restUntilMs = -Infinity
  #isClosed = false
  #tablesFailedMs: number | undefined

  constructor(surroundings: Surroundings, cluster: Cluster, programs: readonly Program[]) {
    const { test, ledger } = surroundings
    // Services may share a database.
    const databases = new Map(
      test.programs.flatMap((program) =>
        program.dependencies.flatMap(({ name, url }) =>
          url === undefined ? [] : [[url, program.name === undefined ? name : `${program.name}.${name}`] as const],
        ),
      ),
    )
    this.#surroundings = surroundings
    this.#programs = programs
    this.#reader = new TopicReader(test, cluster)
    this.rows = new Rows(ledger, test.ignore)
    this.tables = [...databases].map(([url, name]) => new TableReader(name, url))
  }

  get hasTables(): boolean {
    return this.tables.length > 0
  }

  /** Whether the service has declared an input done. */
  readonly isCommitted = (input: Input): boolean => {
    const { topic, place, fate } = input
    if (topic === undefined) return input.isAccepted || (fate ?? input.invalidFate) !== undefined
    if (!this.followsOutputs) return this.#reader.isCommitted(input)
    const isOvertaken = place !== undefined && (this.#answered.get(`${topic}-${place.partition}`) ?? -1) > place.offset
    return isOvertaken || !this.#surroundings.ledger.lacksOutput(input)
  }

  /** What `isCommitted` means for this input. */
  doneWord({ topic }: Input): string {
    return topic === undefined ? 'accepted' : this.followsOutputs ? 'skipped' : 'committed'
  }

  /** Whether it lacks an output, or has other rows than a healthy input. */
  readonly differs = (input: Input): boolean =>
    this.#surroundings.ledger.lacksOutput(input) || this.rows.differencesOf(input).length > 0

  /** Whether an effect of the input may still be missing. A check says nothing about single inputs. */
  mayLack(input: Input): boolean {
    return this.differs(input) || this.#surroundings.test.check !== undefined
  }

  /** Whether no effect has come for `--settle`, counted from the clock's `sinceMs` at the earliest. */
  isQuiet(sinceMs: number): boolean {
    return this.#clockMs.read > Math.max(sinceMs, this.#clockMs.output) + this.#surroundings.test.settleMs
  }

  /** In how many partitions of a topic a new input would reach the service. A share group skips what precedes its start offset. */
  partitionsRead(topic: string): number {
    const counts = this.#programs.flatMap(({ activity }) => {
      const fetched = activity.lifeOf(1).fetched.get(topic)?.size
      const started = [...activity.shareGroups].map((group) => this.#reader.partitionCountOf(group, topic))
      return fetched === undefined ? [] : Math.min(fetched, ...started)
    })
    return counts.length === 0 ? 0 : Math.min(...counts)
  }

  /**
   * Takes all rows so far as old, and gives the inputs numbers that none of them has. Returns the tables for which that has failed.
   * @throws {ClusterError}
   */
  async avoidStoredRows(): Promise<readonly string[]> {
    await Promise.all(this.tables.map((reader) => reader.read('all')))
    const { first, skipped, unavoided } = await freeNumbers(this.tables)
    this.#surroundings.ledger.numberFrom(first, skipped)
    return unavoided
  }

  /** Reads what is new, unless the last read is recent enough. Returns whether the view is complete. @throws {ClusterError} */
  async read(isForced: boolean): Promise<boolean> {
    const { test, ledger, timeline, clock } = this.#surroundings
    const { nowMs } = timeline
    const intervalMs = Math.min(this.hasTables ? TABLES_EVERY_MS : READ_EVERY_MS, test.settleMs)
    const wroteAtMs = Math.max(...this.#programs.map(({ activity }) => activity.wroteAtMs))
    const isFresh = this.#readAtMs > Math.max(wroteAtMs + WRITING_MS, nowMs - intervalMs)
    if ((isFresh || nowMs < this.#restUntilMs) && !isForced && this.#tablesFailedMs === undefined) return true
    const credited = new Set<Input>()
    const clockMs = clock.nowMs()
    const aliases = ledger.aliasCount
    const hasTopics = await this.#reader.read(async (output) => {
      const { decoder } = this
      this.#take(output, decoder && [await decoder.decode(output.key), await decoder.decode(output.value)], credited)
    })
    const isWhole = hasTopics && (await this.#readTables('poll'))
    if (isWhole) {
      this.#readAtMs = nowMs
      this.#clockMs.read = clockMs
    }
    this.#creditStrays(aliases, credited)
    return isWhole
  }

  /** Reads the tables to this depth, and repeats that while a database does not respond. @throws {ClusterError} */
  async search(depth: Depth): Promise<void> {
    const aliases = this.#surroundings.ledger.aliasCount
    while (!(await this.#readTables(depth))) await pause(TABLES_EVERY_MS)
    this.#creditStrays(aliases, new Set())
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.tables.map((reader) => reader.close()))
  }

  /** Looks at the strays again if there are more aliases than before, and notes all credited inputs. */
  #creditStrays(aliasesBefore: number, credited: Set<Input>): void {
    if (this.#surroundings.ledger.aliasCount > aliasesBefore)
      for (const stray of this.#strays.splice(0)) this.#take(...stray, credited)
    if (credited.size > 0) this.#noteOutputs([...credited])
  }

  #take(output: ConsumedRecord, decoded: readonly string[] | undefined, credited: Set<Input>): void {
    const { test, ledger, timeline } = this.#surroundings
    const isDead = test.deadLetters.includes(output.topic)
    const inputs = isDead ? ledger.park(output, decoded) : ledger.credit(output, decoded)
    if (inputs.length === 0 && this.#strays.push([output, decoded]) > STRAYS_MAX) this.#strays.shift()
    if (!isDead) for (const input of inputs) credited.add(input)
    else if (inputs.length > 0) timeline.add('samsa', `reads ${namesOf(inputs)} in ${output.topic}`)
  }

  #noteOutputs(inputs: readonly Input[]): void {
    const { ledger, timeline, clock } = this.#surroundings
    this.#clockMs.output = clock.nowMs()
    for (const { topic, place } of inputs) {
      const name = `${topic}-${place?.partition}`
      this.#answered.set(name, Math.max(this.#answered.get(name) ?? -1, place?.offset ?? -1))
    }
    for (const isRepeated of [true, false]) {
      const some = inputs.filter((input) => ledger.isRepeated(input) === isRepeated)
      if (some.length > 0)
        timeline.add('samsa', `reads ${isRepeated ? 'a duplicate' : 'the'} output of ${namesOf(some)}`)
    }
  }

  /** Returns false if a database does not respond. */
  async #readTables(depth: Depth): Promise<boolean> {
    const { test, ledger, clock } = this.#surroundings
    if (!this.hasTables || ledger.inputs.length === 0) return true
    const committed = ledger.inputs.filter((input) => !this.#searched.has(input) && this.isCommitted(input))
    try {
      await this.#updateRows(depth)
      // A poll can miss a row, and a round must not take that for a commit before the work.
      if (depth === 'poll' && committed.some((input) => this.rows.differencesOf(input).length > 0))
        await this.#updateRows('watched')
      for (const input of committed) this.#searched.add(input)
      this.#tablesFailedMs = undefined
      return true
    } catch (error) {
      if (!(error instanceof ClusterError) || this.#isClosed) throw error
      this.#tablesFailedMs ??= clock.nowMs()
      if (clock.nowMs() > this.#tablesFailedMs + test.patienceMs / 2) throw error
      return false
    }
  }

  async #updateRows(depth: Depth): Promise<void> {
    const { timeline, clock } = this.#surroundings
    const beganMs = timeline.nowMs
    const rows = await Promise.all(this.tables.map((reader) => reader.read(depth, this.rows.ofInputs)))
    const changed = this.rows.update(rows.flat())
    if (depth === 'poll')
      this.#restUntilMs = timeline.nowMs + Math.min(REST_FACTOR * (timeline.nowMs - beganMs), READ_EVERY_MS)
    if (changed.length === 0) return
    this.#clockMs.output = clock.nowMs()
    timeline.add('samsa', `reads new rows of ${namesOf(changed)}`)
  }
}
