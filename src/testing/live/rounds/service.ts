/**
 * A service under test, with the one cluster that it keeps through all rounds. Rounds feed it, inject faults, and wait for what it
 * does. Every wait reads the commits and outputs, and throws a `Finding` once the test is closed. Its length is by the `FairClock`.
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Cluster } from '../../../cluster/cluster.ts'
import { pause } from '../../../cluster/polling.ts'
import { startTappedCluster } from '../../../cluster/start-cluster.ts'
import { abridged } from '../../../render/figures.ts'
import { clientVariables, commandSettings } from '../processes/command.ts'
import { Processes } from '../processes/processes.ts'
import { roundsCluster } from '../run/run-cluster.ts'
import { Testbed } from '../run/testbed.ts'
import { Activity } from './activity.ts'
import { CheckCommand } from './check-command.ts'
import { FairClock } from './fair-clock.ts'
import { type Batch, Feeder } from './feeder.ts'
import { type Input, Ledger } from './ledger.ts'
import { OutputDecoder } from './output-decoder.ts'
import { type Finding, notTested, type ServiceTest } from './service-test.ts'
import { Timeline } from './timeline.ts'
import { TopicReader } from './topic-reader.ts'

const POLL_MS = 50
/** The topics are read for this many ms after a write of the service, and otherwise at this interval. */
const WRITING_MS = 200
const READ_EVERY_MS = 1000
/** A service may commit only every so many records. So it gets more after this many ms without progress. */
const NUDGE_MS = 7000
const NUDGE_INPUTS = 12
const BATCH_INPUTS = 3
/** The time between SIGTERM and SIGKILL, as in Docker. */
const STOP_WITHIN_MS = 10_000
const NAMES_SHOWN = 4

interface Parts {
  readonly cluster: Cluster
  readonly processes: Processes<Variables>
  readonly activity: Activity
  readonly ledger: Ledger
  readonly timeline: Timeline
  readonly clock: FairClock
}

type Variables = Record<string, string>

/** Starts the cluster, but not yet the command. @throws {ClusterError} */
export async function openService(test: ServiceTest): Promise<Service> {
  const ledger = new Ledger()
  const timeline = new Timeline()
  const activity = new Activity(test.input, ledger, timeline)
  const clock = new FairClock()
  const command = commandSettings<Variables>({
    run: test.command,
    env: ({ app }) => app,
    // Most clients start at the latest offset, so they would miss what is written before their first fetch.
    ready: ({ instance }) => activity.lifeOf(instance).fetched.size > 0 || activity.hasSurvivor,
    readyWithinMs: test.patienceMs,
    stopWithinMs: STOP_WITHIN_MS,
    restart: 'always',
  })
  const processes = new Processes(
    { ...command, knowsOneBroker: true, followsChildren: true, nowMs: clock.nowMs },
    activity,
  )
  const options = roundsCluster(test.topics, test.port !== undefined)
  const cluster = await startTappedCluster(options, processes.taps, undefined, {
    firstTapPort: test.port ?? 0,
    onRefusal: processes.onRefusal,
  })
  clock.start()
  return new Service(test, { cluster, processes, activity, ledger, timeline, clock })
}

export class Service {
  readonly test: ServiceTest
  readonly cluster: Cluster
  readonly processes: Processes<Variables>
  readonly activity: Activity
  readonly ledger: Ledger
  readonly timeline: Timeline
  readonly clock: FairClock
  readonly testbed: Testbed<Variables>
  readonly feeder: Feeder
  readonly check: CheckCommand | undefined
  readonly #reader: TopicReader
  readonly #folder = mkdtempSync(join(tmpdir(), 'samsa-chaos-'))
  readonly #variables: Variables
  /** When the last complete read began, in the timeline. */
  #readAtMs = -Infinity
  /** The same by the clock, and when the last output of any input was read. */
  readonly #clockMs = { read: -Infinity, output: 0 }
  #decoder: OutputDecoder | undefined
  #isClosed = false

  constructor(test: ServiceTest, { cluster, processes, activity, ledger, timeline, clock }: Parts) {
    const file = join(this.#folder, 'inputs.jsonl')
    this.test = test
    this.cluster = cluster
    this.processes = processes
    this.activity = activity
    this.ledger = ledger
    this.timeline = timeline
    this.clock = clock
    this.testbed = new Testbed(cluster, processes, { seedBroker: 1 })
    this.feeder = new Feeder(test, cluster, ledger, file)
    this.#reader = new TopicReader(test, cluster)
    this.#variables = { SAMSA_INPUTS: file }
    const env = () => ({
      ...process.env,
      ...clientVariables(cluster.bootstrap[0]!),
      SAMSA_INSTANCE: '1',
      ...this.#variables,
    })
    this.check = test.check === undefined ? undefined : new CheckCommand(test.check, test.patienceMs, env, clock.nowMs)
  }

  readonly isCommitted = (input: Input): boolean => this.#reader.isCommitted(input)

  /** In how many partitions a new input would reach the service. A share group skips what precedes its start offset. */
  get partitionsRead(): number {
    const started = [...this.activity.shareGroups].map((group) => this.#reader.partitionCountOf(group))
    return Math.min(this.activity.lifeOf(1).fetched.size, ...started)
  }

  /** Resolves when the command fetches the input. @throws {CommandFailed} */
  async start(): Promise<void> {
    if (this.test.hasRegistry) {
      const { url } = await this.cluster.registry()
      await this.feeder.register(url)
      this.#decoder = new OutputDecoder(url)
      Object.assign(this.#variables, { SCHEMA_REGISTRY_URL: url, SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL: url })
    }
    await this.processes.start(this.cluster, this.#variables)
  }

  /** Writes at least this many inputs, and one for each partition. */
  async feed(countMin = BATCH_INPUTS): Promise<readonly Input[]> {
    return this.send(this.feeder.prepare(Math.max(countMin, await this.feeder.partitionCount())))
  }

  async send(batch: Batch): Promise<readonly Input[]> {
    const inputs = batch.map(({ input }) => input)
    this.timeline.add('samsa', `writes ${namesOf(inputs)} to ${this.test.input}`)
    await this.feeder.send(batch)
    return inputs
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
  async drive(remaining: () => number): Promise<boolean> {
    const { patienceMs } = this.test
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

  /** Kills every process, and closes the cluster. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.clock.stop()
    this.check?.kill()
    await this.processes.close()
    await this.cluster.close()
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 })
  }

  async #read(isForced: boolean): Promise<boolean> {
    if (this.#isClosed) throw notTested('the test has ended')
    if (this.activity.hasSurvivor) throw survival()
    const { nowMs } = this.timeline
    const intervalMs = Math.min(READ_EVERY_MS, this.test.settleMs)
    const isFresh = this.#readAtMs > Math.max(this.activity.wroteAtMs + WRITING_MS, nowMs - intervalMs)
    if (isFresh && !isForced) return true
    const credited = new Set<Input>()
    const clockMs = this.clock.nowMs()
    const isWhole = await this.#reader.read(async (output) => {
      const decoder = this.#decoder
      const decoded = decoder && [await decoder.decode(output.key), await decoder.decode(output.value)]
      for (const input of this.ledger.credit(output, decoded)) credited.add(input)
    })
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
