/** Injects faults into a running cluster, records which of them took effect, and ends them all. */

import type { WrittenIn } from '../../faults/catalogue.ts'
import { asResult, type ClusterFault, type GivenFault, nameOf } from '../../faults/spellings.ts'
import type { Cluster } from '../cluster.ts'
import { ClusterError } from '../cluster-error.ts'
import { becomesTrue } from '../polling.ts'
import type { RequestCounts } from '../requests/client-requests.ts'
import type { Script } from '../requests/script.ts'
import { brokersNamedBy, checkedFault } from './check-fault.ts'
import { type Injector, injectors } from './injectors.ts'
import { LastingFaults } from './lasting-faults.ts'
import { LeaderFaults } from './leader-faults.ts'

/** How long a partition may be without a leader after the last fault has ended, in ms. */
const LEADERLESS_MS_MAX = 20_000
/** How long `end` waits for followers to copy the last records, in ms. An application may never stop writing. */
const REPLICATION_MS_MAX = 1000

/** A fault of a cluster in either spelling. */
export type GivenClusterFault = WrittenIn<'cluster'> | ClusterFault

/** What a fault of requests has done so far. */
export interface FaultCount {
  /** The object that was passed to `strike`. */
  readonly fault: GivenClusterFault
  /** How many requests it could have affected. */
  readonly matched: number
  readonly affected: number
  readonly affectedByApi: RequestCounts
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
  readonly #faults: { readonly fault: GivenClusterFault; readonly effect: Script | boolean }[] = []
  readonly #lasting: LastingFaults

  constructor(cluster: Cluster, { seedBroker }: TroubleOptions = {}) {
    this.#cluster = cluster
    this.#leaders = new LeaderFaults(cluster, seedBroker)
    this.#lasting = new LastingFaults(cluster, this.#leaders)
  }

  /** The faults that have taken effect. The fault of a request takes effect only when a client sends that request. */
  get injected(): readonly ClusterFault[] {
    return this.injectedAsGiven.map(asResult)
  }

  /** The same faults as the objects that were passed to `strike`. */
  get injectedAsGiven(): readonly GivenClusterFault[] {
    const hasEffect = (effect: Script | boolean) => (typeof effect === 'boolean' ? effect : effect.answered > 0)
    return this.#faults.filter(({ effect }) => hasEffect(effect)).map(({ fault }) => fault)
  }

  /** The counts of each fault of requests, also of one that has affected none. */
  get counts(): readonly FaultCount[] {
    return this.#faults.flatMap(({ fault, effect }) =>
      typeof effect === 'boolean'
        ? []
        : { fault, matched: effect.matched, affected: effect.answered, affectedByApi: effect.answeredByApi },
    )
  }

  /** Whether an object that was passed to `strike` has taken effect. */
  hasInjected(fault: GivenFault): boolean {
    return this.injectedAsGiven.some((each) => each === fault)
  }

  /** Prepares the `seedBroker`, if there is one, for these faults. Call it before the application starts. */
  async prepare(faults: readonly GivenFault[]): Promise<void> {
    if (faults.some((fault) => nameOf(fault) === 'failover')) await this.#leaders.relieveSeedBroker()
  }

  /** Injects a fault, and resolves when the next step may begin. @throws {ClusterError} if the fault is invalid */
  async strike(fault: GivenClusterFault): Promise<void> {
    const checked = checkedFault('cluster', fault)
    for (const id of brokersNamedBy(checked)) this.#checkBroker(id)
    const inject = injectors[checked.kind] as Injector<typeof checked>
    const effect = inject(checked, { cluster: this.#cluster, lasting: this.#lasting, leaders: this.#leaders })
    this.#faults.push({ fault, effect: 'answered' in effect ? effect : await effect })
  }

  /** Cuts short the durations of all faults, also of later ones, so that `settle` and `end` do not wait for them. */
  interrupt(): void {
    this.#lasting.interrupt()
    for (const { effect } of this.#faults)
      if (typeof effect !== 'boolean' && effect.remaining === Infinity) effect.cancel()
  }

  /** Ends every fault, except that a broker that crashed in a `failover` stays down. @throws {ClusterError} */
  async settle(): Promise<void> {
    for (const { effect } of this.#faults) if (typeof effect !== 'boolean') effect.cancel()
    await Promise.all([this.#lasting.whenOver(), this.#leaders.whenElected()])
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

  #checkBroker(id: number): void {
    const ids = this.#cluster.brokers.map((broker) => broker.id)
    if (!ids.includes(id)) throw new ClusterError(`there is no broker ${id}; the brokers are ${ids.join(', ')}`)
  }

  async #isLed(): Promise<boolean> {
    const running = this.#cluster.brokers.filter(({ isRunning }) => isRunning).map(({ id }) => id)
    const topics = await this.#cluster.topics()
    return topics.every(({ partitions }) => partitions.every(({ leader }) => running.includes(leader)))
  }
}
