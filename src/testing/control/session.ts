/** One cluster from its start to the next reset, with the scripts, faults and calls that end with it. */

import { type ClusterBroker, revive } from '../../cluster/brokers/cluster-broker.ts'
import type { Cluster } from '../../cluster/cluster.ts'
import { type FaultCount, type GivenClusterFault, Trouble } from '../../cluster/faults/trouble.ts'
import { becomesTrue } from '../../cluster/polling.ts'
import type { Script } from '../../cluster/requests/script.ts'
import { limits } from './limits.ts'
import { checking, Refusal } from './refusal.ts'

export class Session {
  readonly cluster: Cluster
  readonly #nextScriptId: () => number
  readonly #scripts = new Map<number, Script>()
  /** Rejects each call in progress. */
  readonly #calls = new Set<(refusal: Refusal) => void>()
  #trouble: Trouble
  /** How many faults `#trouble` was given. */
  #faultCount = 0
  #endedFaults: readonly GivenClusterFault[] = []
  #endedCounts: readonly FaultCount[] = []

  /** Ids continue across resets, so that a test that cleans up late cannot delete the script of the next one. */
  constructor(cluster: Cluster, nextScriptId: () => number) {
    this.cluster = cluster
    this.#nextScriptId = nextScriptId
    this.#trouble = new Trouble(cluster)
  }

  /** Bounds the number and the duration of calls. `waitMs` is how long this one was asked to wait. @throws {Refusal} */
  call<T>(work: () => Promise<T>, waitMs: number): Promise<T> {
    if (this.#calls.size >= limits.calls) {
      throw new Refusal(409, `${limits.calls} calls are in progress; wait for them, or end them with POST /v1/reset`)
    }
    const timeoutMs = waitMs + limits.callMs
    return new Promise((resolve, reject) => {
      const forget = (): void => {
        clearTimeout(timer)
        this.#calls.delete(fail)
      }
      const fail = (refusal: Refusal): void => {
        forget()
        reject(refusal)
      }
      const late = `the call did not end within ${timeoutMs} ms, and may still take effect; see GET /v1/cluster`
      const timer = setTimeout(() => fail(new Refusal(409, late)), timeoutMs)
      this.#calls.add(fail)
      work().finally(forget).then(resolve, reject)
    })
  }

  /** @throws {Refusal} with this status if there is none */
  broker(id: number, status: 400 | 404): ClusterBroker {
    const { brokers } = this.cluster
    const found = brokers.find((broker) => broker.id === id)
    if (found !== undefined) return found
    throw new Refusal(status, `there is no broker ${id}; the brokers are ${brokers.map((each) => each.id).join(', ')}`)
  }

  /** Returns its id. @throws {Refusal} */
  addScript(add: (cluster: Cluster) => Script): number {
    if (this.#scripts.size >= limits.scripts) {
      throw new Refusal(409, `there are ${limits.scripts} scripts already; delete some, or reset the cluster`)
    }
    const script = checking(() => add(this.cluster))
    const id = this.#nextScriptId()
    this.#scripts.set(id, script)
    return id
  }

  /** @throws {Refusal} */
  script(id: number): Script {
    const found = this.#scripts.get(id)
    if (found !== undefined) return found
    throw new Refusal(404, `there is no script ${id}; it may have been deleted, or the cluster was reset`)
  }

  /** @throws {Refusal} */
  deleteScript(id: number): void {
    this.script(id).cancel()
    this.#scripts.delete(id)
  }

  /** The last faults that have taken effect, in the spelling in which they were given. */
  get injected(): readonly GivenClusterFault[] {
    return [...this.#endedFaults, ...this.#trouble.injectedAsGiven].slice(-limits.faults)
  }

  /** The counts of the last faults of requests. */
  get counts(): readonly FaultCount[] {
    return [...this.#endedCounts, ...this.#trouble.counts].slice(-limits.faults)
  }

  /** @throws {Refusal | ClusterError} */
  strike(fault: GivenClusterFault): Promise<void> {
    if (++this.#faultCount <= limits.faults) return this.#trouble.strike(fault)
    throw new Refusal(409, `there are ${limits.faults} faults already; end them with DELETE /v1/faults`)
  }

  /** Also undoes what other calls did to brokers and links, because a fault could not end otherwise. @throws {ClusterError} */
  async endFaults(): Promise<void> {
    const { cluster } = this
    const trouble = this.#trouble
    this.#endedFaults = this.injected
    this.#endedCounts = this.counts
    this.#trouble = new Trouble(cluster)
    this.#faultCount = 0
    trouble.interrupt()
    for (const broker of cluster.brokers) broker.resume()
    // Starting comes first, because it clears the failure of a broker that has stopped itself.
    await Promise.all([...cluster.brokers.map(revive), this.#healAndEnd(trouble)])
  }

  async #healAndEnd(trouble: Trouble): Promise<void> {
    this.cluster.heal()
    await becomesTrue(limits.callMs, () => !this.cluster.brokers.some(({ isStarting }) => isStarting))
    await trouble.end()
  }

  close(): Promise<void> {
    for (const fail of this.#calls) fail(new Refusal(409, 'the cluster was reset or stopped during this call'))
    this.#trouble.interrupt()
    return this.cluster.close()
  }
}
