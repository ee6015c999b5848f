/**
 * A service under test, or the services of a saga, with the one cluster that it keeps through all rounds. Rounds feed it, inject faults, and wait for what it
 * does. Every wait reads the commits and outputs, and throws a `Finding` once the test is closed. Its length is by the `FairClock`.
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { Cluster } from '../../../cluster/cluster.ts'
import { ClusterError } from '../../../cluster/cluster-error.ts'
import { pause } from '../../../cluster/polling.ts'
import { startTappedCluster } from '../../../cluster/start-cluster.ts'
import { abridged } from '../../../render/figures.ts'
import { clientVariables } from '../processes/command.ts'
import { roundsCluster } from '../run/run-cluster.ts'
import { Testbed } from '../run/testbed.ts'
import { CheckCommand } from './edges/check-command.ts'
import { type Batch, Feeder } from './edges/feeder.ts'
import { OutputDecoder } from './edges/output-decoder.ts'
import { Requester, routeName } from './edges/requester.ts'
import { TableReader } from './edges/table-reader.ts'
import { TopicReader } from './edges/topic-reader.ts'
import { FairClock } from './fair-clock.ts'
import { type Input, Ledger } from './ledger.ts'
import { Program, type Surroundings, type Variables, withAddresses } from './program.ts'
import { Rows } from './rows.ts'
import { type Finding, notTested, type ServiceTest } from './service-test.ts'
import { Timeline } from './timeline.ts'

const POLL_MS = 50
/** The topics are read for this many ms after a write of the service, and otherwise at this interval. */
const WRITING_MS = 200
const READ_EVERY_MS = 1000
/** A service may commit only every so many records. So it gets more after this many ms without progress. */
const NUDGE_MS = 7000
const NUDGE_INPUTS = 12
const BATCH_INPUTS = 3
const NAMES_SHOWN = 4
const STRAYS_MAX = 200
/** The interval with tables, because no request to the brokers shows when a row is written. */
const TABLES_EVERY_MS = 250
/** The inputs of one test have the same first two digits. */
const NUMBERS_PER_TEST = 100_000
const NUMBER_MAX = 9_999_999

/** Starts the relays and the cluster, but not yet the commands. @throws {ClusterError} */
export async function openService(test: ServiceTest, onLine: (line: string) => void): Promise<Service> {
  const surroundings = { test, ledger: new Ledger(), timeline: new Timeline(onLine), clock: new FairClock() }
  const programs = test.programs.map((settings) => new Program(settings, surroundings))
  const fixed = programs.find(({ settings }) => settings.port !== undefined)
  const taps = new Map([...(fixed ? [fixed] : []), ...programs].flatMap(({ processes }) => [...processes.taps]))
  try {
    for (const relay of programs.flatMap(({ relays }) => relays)) await relay.listen()
    const cluster = await startTappedCluster(roundsCluster(test.topics), taps, undefined, {
      firstTapPort: fixed?.settings.port ?? 0,
      onRefusal: (listener, clause) => {
        for (const { processes } of programs) processes.onRefusal(listener, clause)
      },
    })
    surroundings.clock.start()
    return new Service(surroundings, cluster, programs)
  } catch (error) {
    await Promise.all(programs.map((program) => program.close()))
    throw error
  }
}

export class Service {
  readonly test: ServiceTest
  readonly cluster: Cluster
  readonly programs: readonly Program[]
  readonly ledger: Ledger
  readonly rows: Rows
  readonly tables: readonly TableReader[]
  readonly timeline: Timeline
  readonly clock: FairClock
  /** For the faults of brokers. */
  readonly testbed: Testbed<Variables>
  readonly feeder: Feeder
  readonly check: CheckCommand | undefined
  /** Whether outputs show the progress of a service that commits nothing. */
  followsOutputs = false
  readonly #reader: TopicReader
  readonly #folder = mkdtempSync(join(tmpdir(), 'samsa-chaos-'))
  readonly #variables: Variables
  /** When the last complete read began, in the timeline. */
  #readAtMs = -Infinity
  /** The same by the clock, and when the last output of any input was read. */
  readonly #clockMs = { read: -Infinity, output: 0 }
  /** The highest offset of each input partition whose record has an output. */
  readonly #answered = new Map<string, number>()
  /** The last outputs that named no input. They may have a UUID whose input is not known yet. */
  readonly #strays: [ConsumedRecord, readonly string[] | undefined][] = []
  #decoder: OutputDecoder | undefined
  #tablesFailedMs: number | undefined
  #isClosed = false

  constructor({ test, ledger, timeline, clock }: Surroundings, cluster: Cluster, programs: readonly Program[]) {
    const file = join(this.#folder, 'inputs.jsonl')
    const dependencies = test.programs.flatMap((program) => program.dependencies)
    this.test = test
    this.cluster = cluster
    this.programs = programs
    this.ledger = ledger
    this.rows = new Rows(ledger, test.ignore)
    // Services may share a database.
    const databases = new Map(
      test.programs.flatMap((program) =>
        program.dependencies.flatMap(({ name, url }) =>
          url === undefined ? [] : [[url, program.name === undefined ? name : `${program.name}.${name}`] as const],
        ),
      ),
    )
    this.tables = [...databases].map(([url, name]) => new TableReader(name, url))
    this.timeline = timeline
    this.clock = clock
    this.testbed = new Testbed<Variables>(cluster, undefined, { seedBroker: 1 })
    this.feeder = new Feeder(test, { cluster, ledger, programs, requester: new Requester(timeline) }, file)
    this.#reader = new TopicReader(test, cluster)
    this.#variables = { SAMSA_INPUTS: file }
    const launch = () => ({
      cwd: test.cwd,
      env: { ...process.env, ...clientVariables(cluster.bootstrap[0]!), SAMSA_INSTANCE: '1', ...this.#variables },
    })
    const line =
      test.check &&
      withAddresses(
        test.check,
        dependencies.map(({ name, address }) => [name, address]),
      )
    this.check = line ? new CheckCommand(line, test.patienceMs, launch, clock.nowMs) : undefined
  }

  get hasTables(): boolean {
    return this.tables.length > 0
  }

  /** Whether the service has declared an input done. */
  readonly isCommitted = (input: Input): boolean => {
    const { topic, place, fate } = input
    if (topic === undefined) return input.isAccepted || fate !== undefined
    if (!this.followsOutputs) return this.#reader.isCommitted(input)
    const isOvertaken = place !== undefined && (this.#answered.get(`${topic}-${place.partition}`) ?? -1) > place.offset
    return isOvertaken || !this.ledger.lacksOutput(input)
  }

  /** What `isCommitted` means for this input. */
  doneWord({ topic }: Input): string {
    return topic === undefined ? 'accepted' : this.followsOutputs ? 'skipped' : 'committed'
  }

  /** Whether it lacks an output, or has other rows than a healthy input. */
  readonly differs = (input: Input): boolean =>
    this.ledger.lacksOutput(input) || this.rows.differencesOf(input).length > 0

  /** Whether an effect of the input may still be missing. A check says nothing about single inputs. */
  mayLack(input: Input): boolean {
    return this.differs(input) || this.check !== undefined
  }

  /** In how many partitions of a topic a new input would reach the service. A share group skips what precedes its start offset. */
  partitionsRead(topic: string): number {
    const counts = this.programs.flatMap(({ activity }) => {
      const fetched = activity.lifeOf(1).fetched.get(topic)?.size
      const started = [...activity.shareGroups].map((group) => this.#reader.partitionCountOf(group, topic))
      return fetched === undefined ? [] : Math.min(fetched, ...started)
    })
    return counts.length === 0 ? 0 : Math.min(...counts)
  }

  /** Starts the registry, if there is one. @throws {Finding} */
  async prepare(): Promise<void> {
    if (!this.test.hasRegistry) return
    const { url } = await this.cluster.registry()
    await this.feeder.register(url)
    this.#decoder = new OutputDecoder(url)
    Object.assign(this.#variables, { SCHEMA_REGISTRY_URL: url, SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL: url })
  }

  /** Resolves when the program is ready. @throws {CommandFailed} */
  start(program: Program): Promise<void> {
    if (this.#isClosed) throw notTested('the test has ended')
    return program.processes.start(this.cluster, this.#variables)
  }

  /** Numbers the inputs so that no row of an earlier test can be taken for theirs. @throws {ClusterError} */
  async avoidStoredNumbers(): Promise<void> {
    const { ledger } = this
    const isTaken = ({ json }: { readonly json: string }) =>
      json
        .match(/(?<!\d)\d{7}(?!\d)/g)
        ?.some((text) => Number(text) >= ledger.firstNumber && Number(text) < ledger.firstNumber + 1000)
    while ((await this.#readRows()).some(isTaken)) {
      ledger.firstNumber += NUMBERS_PER_TEST
      if (ledger.firstNumber > NUMBER_MAX)
        throw notTested('the tables have the rows of too many earlier tests', ['Empty them.'])
    }
  }

  /** Sends at least this many inputs, and one for each partition. */
  async feed(countMin = BATCH_INPUTS): Promise<readonly Input[]> {
    return this.send(await this.feeder.prepare(countMin))
  }

  async send(batch: Batch): Promise<readonly Input[]> {
    for (const { to } of this.test.sources) {
      const names = namesOf(batch.filter((each) => each.to === to).map(({ input }) => input))
      this.timeline.add(
        'samsa',
        typeof to === 'string' ? `writes ${names} to ${to}` : `sends ${names} to ${routeName(to)}`,
      )
    }
    await this.feeder.send(batch)
    return batch.map(({ input }) => input)
  }

  /** Returns false if the condition has not become true in time. It is only asked about a complete view. */
  async until(withinMs: number, condition: () => boolean): Promise<boolean> {
    const untilMs = this.clock.nowMs() + withinMs
    for (;;) {
      const isLate = this.clock.nowMs() > untilMs
      if ((await this.#read(isLate)) && condition()) return true
      if (isLate) return false
      await pause(POLL_MS)
    }
  }

  /** Waits until nothing remains. Returns false if the count has not fallen within `--patience`, even with more input. */
  async drive(remaining: () => number, patienceMs = this.test.patienceMs): Promise<boolean> {
    let lowest = Infinity
    let idleMs = 0
    while (lowest > 0) {
      const waitMs = Math.min(NUDGE_MS, patienceMs / 2)
      if (await this.until(waitMs, () => remaining() < lowest)) {
        lowest = remaining()
        idleMs = 0
      } else {
        idleMs += waitMs
        if (idleMs >= patienceMs) return false
        await this.feed(NUDGE_INPUTS)
      }
    }
    return true
  }

  /** Waits until no output has come for `--settle`, counted from the clock's `sinceMs` at the earliest, or until the condition is true. */
  async settle(sinceMs: number, condition = () => false): Promise<void> {
    const { settleMs, patienceMs } = this.test
    const isQuiet = () => this.#clockMs.read > Math.max(sinceMs, this.#clockMs.output) + settleMs
    await this.until(settleMs + patienceMs, () => condition() || isQuiet())
  }

  /** Kills every process, and closes the relays and the cluster. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.clock.stop()
    this.check?.kill()
    this.feeder.requester.close()
    await Promise.all([...this.programs, ...this.tables].map((part) => part.close()))
    await this.cluster.close()
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 })
  }

  async #read(isForced: boolean): Promise<boolean> {
    if (this.#isClosed) throw notTested('the test has ended')
    if (this.programs.some(({ activity }) => activity.hasSurvivor)) throw survival()
    const { nowMs } = this.timeline
    const intervalMs = Math.min(this.hasTables ? TABLES_EVERY_MS : READ_EVERY_MS, this.test.settleMs)
    const wroteAtMs = Math.max(...this.programs.map(({ activity }) => activity.wroteAtMs))
    const isFresh = this.#readAtMs > Math.max(wroteAtMs + WRITING_MS, nowMs - intervalMs)
    if (isFresh && !isForced) return true
    const credited = new Set<Input>()
    const clockMs = this.clock.nowMs()
    const { ledger } = this
    const aliases = ledger.aliasCount
    const take = (output: ConsumedRecord, decoded: readonly string[] | undefined): void => {
      const isDead = this.test.deadLetters.includes(output.topic)
      const inputs = isDead ? ledger.park(output, decoded) : ledger.credit(output, decoded)
      if (inputs.length === 0 && this.#strays.push([output, decoded]) > STRAYS_MAX) this.#strays.shift()
      if (!isDead) for (const input of inputs) credited.add(input)
      else if (inputs.length > 0) this.timeline.add('samsa', `reads ${namesOf(inputs)} in ${output.topic}`)
    }
    const hasTopics = await this.#reader.read(async (output) => {
      const decoder = this.#decoder
      take(output, decoder && [await decoder.decode(output.key), await decoder.decode(output.value)])
    })
    const isWhole = hasTopics && (await this.#updateRows())
    if (ledger.aliasCount > aliases) for (const stray of this.#strays.splice(0)) take(...stray)
    for (const { topic, place } of credited) {
      const name = `${topic}-${place?.partition}`
      this.#answered.set(name, Math.max(this.#answered.get(name) ?? -1, place?.offset ?? -1))
    }
    if (isWhole) {
      this.#readAtMs = nowMs
      this.#clockMs.read = clockMs
    }
    if (credited.size > 0) this.#clockMs.output = this.clock.nowMs()
    for (const isRepeated of [true, false]) {
      const some = [...credited].filter((input) => this.ledger.isRepeated(input) === isRepeated)
      if (some.length > 0)
        this.timeline.add('samsa', `reads ${isRepeated ? 'a duplicate' : 'the'} output of ${namesOf(some)}`)
    }
    return isWhole
  }

  /** Returns false if a database does not respond. */
  async #updateRows(): Promise<boolean> {
    if (!this.hasTables || this.ledger.inputs.length === 0) return true
    try {
      const changed = this.rows.update(await this.#readRows())
      if (changed.length === 0) return true
      this.#clockMs.output = this.clock.nowMs()
      this.timeline.add('samsa', `reads new rows of ${namesOf(changed)}`)
      return true
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#tablesFailedMs ??= this.clock.nowMs()
      if (this.clock.nowMs() > this.#tablesFailedMs + this.test.patienceMs / 2) throw error
      return false
    }
  }

  async #readRows() {
    const pattern = `${Math.floor(this.ledger.firstNumber / NUMBERS_PER_TEST)}[0-9]{5}|-[0-9a-f]{4}-[0-9a-f]{12}`
    const rows = (await Promise.all(this.tables.map((reader) => reader.read(pattern)))).flat()
    this.#tablesFailedMs = undefined
    return rows
  }
}

/** No verdict holds if a kill has missed the service. */
function survival(): Finding {
  return notTested('the service kept running after its command was killed', [
    'It runs outside the processes of the command, as with docker run or a Gradle daemon. Start it directly.',
  ])
}

export function namesOf(inputs: readonly Input[]): string {
  return abridged(
    inputs.map(({ name }) => name),
    NAMES_SHOWN,
  )
}
