/**
 * Injects faults into a running cluster, records which of them took effect, and ends them all.
 *
 * A fault that lasts, such as a stopped broker or a cut link, continues during the next steps and ends by itself. The faults of
 * one broker follow one another. Faults that move leaders are in `leader-faults.ts`; they never overlap with other broker faults.
 */

import { type ClusterFault, checkFault } from '../../testing/live/faults/cluster-faults.ts'
import { errorsAfterExecution } from '../../testing/live/faults/transient-errors.ts'
import { becomesTrue, pause } from '../../testing/live/polling.ts'
import type { ApiName } from '../client-requests.ts'
import type { Cluster } from '../cluster.ts'
import { ClusterError } from '../cluster-error.ts'
import type { Script, ScriptedAnswer } from '../script.ts'
import { LeaderFaults } from './leader-faults.ts'
import { electPreferredLeaders } from './operator.ts'

/** How long a partition may be without a leader after the last fault has ended, in ms. */
const LEADERLESS_MS_MAX = 20_000
/** How long `end` waits for followers to copy the last records, in ms. An application may never stop writing. */
const REPLICATION_MS_MAX = 1000

/** Two groups of brokers that cannot reach each other. */
interface Split {
  readonly a: readonly number[]
  readonly b: readonly number[]
}

export interface TroubleOptions {
  /** A broker that never stays down, because it may be the only address that the application knows. Default: none. */
  readonly seedBroker?: number
}

/** The faults of one cluster. */
export class Trouble {
  readonly #cluster: Cluster
  readonly #leaders: LeaderFaults
  /** Every fault so far, with the script that waits for its request if it has one. */
  readonly #faults: { readonly fault: ClusterFault; readonly effect: Script | boolean }[] = []
  /** The end of the lasting faults, by broker. */
  readonly #lasting = new Map<number, Promise<void>>()
  readonly #splits = new Set<Split>()

  constructor(cluster: Cluster, { seedBroker }: TroubleOptions = {}) {
    this.#cluster = cluster
    this.#leaders = new LeaderFaults(cluster, seedBroker)
  }

  /** The faults that have taken effect. The fault of a request takes effect only when a client sends that request. */
  get injected(): readonly ClusterFault[] {
    const hasEffect = (effect: Script | boolean) => (typeof effect === 'boolean' ? effect : effect.answered > 0)
    return this.#faults.filter(({ effect }) => hasEffect(effect)).map(({ fault }) => fault)
  }

  /** Prepares the `seedBroker`, if there is one, for these faults. Call it before the application starts. */
  async prepare(faults: readonly ClusterFault[]): Promise<void> {
    if (faults.some(({ fault }) => fault === 'failover')) await this.#leaders.relieveSeedBroker()
  }

  /** Injects a fault, and resolves when the next step may begin. @throws {ClusterError} if the fault is invalid */
  async strike(fault: ClusterFault): Promise<void> {
    checkFault(fault)
    const effect = 'api' in fault ? this.#script(fault) : await this.#inject(fault)
    this.#faults.push({ fault, effect })
  }

  /** Ends every fault, except that a broker that crashed in a `failover` stays down. @throws {ClusterError} */
  async settle(): Promise<void> {
    for (const { effect } of this.#faults) if (typeof effect !== 'boolean') effect.cancel()
    await Promise.all([...this.#lasting.values(), this.#leaders.whenElected()])
    if (!(await becomesTrue(LEADERLESS_MS_MAX, () => this.#isLed()))) {
      throw new ClusterError(`a partition had no leader ${LEADERLESS_MS_MAX} ms after the last fault had ended`)
    }
  }

  /** Ends every fault. Resolves when all brokers run and every partition has a leader. @throws {ClusterError} */
  async end(): Promise<void> {
    await this.settle()
    await this.#leaders.end()
    // A record that was acknowledged with acks=1 cannot be read until it is committed.
    await becomesTrue(REPLICATION_MS_MAX, () => !this.#cluster.brokers.some((broker) => broker.hasUncommittedRecords))
  }

  #script(fault: Extract<ClusterFault, { api: ApiName }>): Script {
    const respond = (answer: ScriptedAnswer): Script => this.#cluster.respond(fault.api, answer)
    switch (fault.fault) {
      case 'lost-answer':
      case 'lost-request':
        return respond({ closeConnection: true, carriedOut: fault.fault === 'lost-answer' })
      case 'lost-message':
        return respond({ closeConnection: true, carriedOut: fault.direction !== 'request' })
      case 'error':
        return respond({ error: fault.error, carriedOut: errorsAfterExecution.includes(fault.error) })
      case 'late-answer':
      case 'late-message':
        return respond({ delayMs: fault.delayMs })
    }
  }

  async #inject(fault: Exclude<ClusterFault, { api: ApiName }>): Promise<boolean> {
    switch (fault.fault) {
      case 'process-kill':
      case 'restart': {
        const { broker, afterMs = 0, downMs = 0 } = fault
        this.#checkBroker(broker)
        await this.#leaders.end()
        const restarted = this.#enqueue(broker, () => this.#restart(broker, afterMs, downMs))
        if (afterMs + downMs === 0) await restarted
        return true
      }
      case 'clean-restart': {
        const { broker, downMs = 0 } = fault
        this.#checkBroker(broker)
        await this.#leaders.end()
        const restarted = this.#enqueue(broker, () => this.#restartCleanly(broker, downMs))
        if (downMs === 0) await restarted
        return true
      }
      case 'pause':
        this.#checkBroker(fault.broker)
        await this.#leaders.end()
        void this.#enqueue(fault.broker, () => this.#pauseFor(fault.broker, fault.forMs))
        return true
      case 'cut-off':
      case 'network-split': {
        const split = this.#splitOf(fault)
        await this.#leaders.end()
        void this.#enqueue(split.a[0]!, () => this.#splitFor(split, fault.forMs))
        return true
      }
      case 'preferred-election':
        await Promise.all(this.#lasting.values())
        await this.#leaders.end()
        await this.#leaders.whenInSync()
        return electPreferredLeaders(this.#cluster)
      case 'time-passes':
        await this.#cluster.advance({ minutes: fault.minutes })
        return true
      default:
        await Promise.all(this.#lasting.values())
        return this.#leaders.inject(fault)
    }
  }

  /** Begins a lasting fault when the broker's previous one has ended. */
  #enqueue(broker: number, act: () => Promise<void>): Promise<void> {
    const over = (this.#lasting.get(broker) ?? Promise.resolve()).then(act)
    // `settle` reports a failure.
    over.catch(() => undefined)
    this.#lasting.set(broker, over)
    return over
  }

  #splitOf(fault: Extract<ClusterFault, { fault: 'cut-off' | 'network-split' }>): Split {
    const ids = this.#cluster.brokers.map(({ id }) => id)
    const { a, b } = 'a' in fault ? fault : { a: [fault.broker], b: ids.filter((id) => id !== fault.broker) }
    for (const id of [...a, ...b]) this.#checkBroker(id)
    if (ids.length === 1) throw new ClusterError(`the fault ${fault.fault} needs several brokers`)
    if (a.length === 0 || b.length === 0 || a.some((id) => b.includes(id))) {
      throw new ClusterError('the fault network-split needs different brokers in a and b, at least one in each')
    }
    return { a, b }
  }

  #checkBroker(id: number): void {
    const ids = this.#cluster.brokers.map((broker) => broker.id)
    if (!ids.includes(id)) throw new ClusterError(`there is no broker ${id}; the brokers are ${ids.join(', ')}`)
  }

  async #restart(id: number, afterMs: number, downMs: number): Promise<void> {
    const broker = this.#cluster.brokers.find((each) => each.id === id)!
    if (afterMs > 0) await pause(afterMs)
    broker.kill()
    if (downMs > 0) await pause(downMs)
    await broker.start()
  }

  async #restartCleanly(id: number, downMs: number): Promise<void> {
    const broker = this.#cluster.brokers.find((each) => each.id === id)!
    await broker.stop()
    if (downMs > 0) await pause(downMs)
    await broker.start()
  }

  async #pauseFor(id: number, forMs: number): Promise<void> {
    const broker = this.#cluster.brokers.find((each) => each.id === id)!
    broker.pause()
    await pause(forMs)
    broker.resume()
  }

  async #splitFor(split: Split, forMs: number): Promise<void> {
    this.#cluster.partition(split.a, split.b)
    this.#splits.add(split)
    await pause(forMs)
    this.#splits.delete(split)
    this.#cluster.heal()
    for (const { a, b } of this.#splits) this.#cluster.partition(a, b)
  }

  async #isLed(): Promise<boolean> {
    const running = this.#cluster.brokers.filter(({ isRunning }) => isRunning).map(({ id }) => id)
    const topics = await this.#cluster.topics()
    return topics.every(({ partitions }) => partitions.every(({ leader }) => running.includes(leader)))
  }
}
