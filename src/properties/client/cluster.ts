/** A real client in virtual time, judged by the simulator's invariants of clients, and the metadata of the cluster around it. */

import { nodeHost } from '../../campaign/node-host.ts'
import { Client } from '../../client/client.ts'
import type { ClientTraced } from '../../client/trace.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { SimWorld } from '../../sim/devices/sim-node.ts'
import { createSimulatedMachines } from '../../sim/devices/simulated-machines.ts'
import * as invariants from '../../sim/invariants/clients/table.ts'
import type { EventLoop } from '../../sim/loop/event-loop.ts'
import type { Network } from '../../world/network.ts'
import { CLIENT } from '../fixtures/observed-cluster.ts'
import { ScriptedLog } from '../fixtures/scripted-log.ts'
import { JudgedCluster } from '../harness/invariants.ts'
import { lookUp } from '../harness/present.ts'
import { type Context, ensure } from '../harness/property.ts'
import { type ApiKey, type Arrival, addressOf, Brokers, type Handlers, NODES } from './brokers.ts'
import { checkDefaults } from './defaults.ts'

/** The longest delay of a request. It outlasts every timeout of the client. */
export const DELAY_MS_MAX = 3500
const TICK_US = 250_000
const RECOVERY_MS_MAX = 20_000
const host = nodeHost()

const clientOptions = {
  bootstrap: NODES.map(addressOf).map(({ host, port }) => ({ host, port })),
  clientId: 'the client',
  retryBackoffMs: 100,
  retryBackoffMaxMs: 400,
  reconnectBackoffMaxMs: 200,
  requestTimeoutMs: 1000,
  socketConnectionSetupTimeoutMs: 1000,
  defaultApiTimeoutMs: 1500,
  metadataMaxAgeMs: 2000,
  metadataMaxIdleMs: 2500,
}

export class Cluster {
  readonly world: SimWorld
  readonly client: Client
  readonly brokers: Brokers
  readonly topics = new Map<string, { name: string; id: Uuid; logs: ScriptedLog[] }>()
  /** The highest versions of old brokers. */
  versionsMax: Partial<Record<ApiKey, number>> = {}
  transactionVersion = 0
  coordinator = 1
  /** What broker 2 says about the topics while it is behind. */
  #staleTopics: ReturnType<Cluster['describe']> | undefined
  readonly #judged: JudgedCluster
  readonly #loop: EventLoop
  /** Errors inside promises, which would otherwise go unnoticed. */
  readonly #errors: unknown[] = []
  #isTicking = true

  /** `unfit` are the invariants whose model does not describe what the application does. */
  constructor(seed: number, { rules, note }: Pick<Context, 'rules' | 'note'>, unfit: readonly object[] = []) {
    checkDefaults()
    this.#judged = new JudgedCluster({ invariants: Object.values(invariants).filter((one) => !unfit.includes(one)) })
    const machines = createSimulatedMachines({
      seed,
      sizes: { joinGraceMs: 200, readAheadBytes: 512 },
      eventsMax: 20_000,
      eventsPerInstantMax: 500,
      onTrace: (_node, _incarnation, event) => this.#judge(event as ClientTraced),
    })
    this.#loop = machines.loop
    this.#loop.afterEvent = () => {
      if (this.#errors.length > 0) throw this.#errors[0]
      this.#judged.nowUs = this.#loop.nowUs
      this.#judged.endEvent()
    }
    this.world = machines.addNode({ id: CLIENT, hostName: 'client' }).startProcess()
    this.brokers = new Brokers(this.world.clock, note)
    const network = this.brokers as Pick<Network, 'connect'> as Network
    this.client = new Client({ ...this.world, network }, clientOptions, rules.client)
    this.serve(this.#handlers())
    const tick = () => this.#isTicking && this.world.clock.setTimer(TICK_US, tick)
    tick()
  }

  get nowMs(): number {
    return this.#loop.nowUs / 1000
  }

  get partitions(): { name: string; topic: string; partition: number; log: ScriptedLog }[] {
    return [...this.topics].flatMap(([topic, { logs }]) =>
      logs.map((log, partition) => ({ name: `${topic}-${partition}`, topic, partition, log })),
    )
  }

  serve(handlers: Handlers): void {
    Object.assign(this.brokers.handlers, handlers)
  }

  /** Creates the topic if it is missing. */
  addPartition(name: string): void {
    if (!this.topics.has(name)) this.topics.set(name, { name, id: name.padEnd(22, 'A') as Uuid, logs: [] })
    lookUp(this.topics, name).logs.push(new ScriptedLog(1))
  }

  topicOf(name: string, id: Uuid) {
    return this.topics.get(name) ?? [...this.topics.values()].find((topic) => topic.id === id)!
  }

  log(topic: string, partition: number): ScriptedLog {
    return lookUp(this.topics, topic).logs[partition]!
  }

  /** The error of a request that does not reach the coordinator's state, or 0. */
  refusal({ code, node }: Arrival): number {
    return code || (node === this.coordinator ? 0 : errorCode.NOT_COORDINATOR)
  }

  describe() {
    return [...this.topics.values()].map(({ name, id: topicId, logs }) => {
      const partitions = logs.map(({ leader: leaderId, leaderEpoch }, partitionIndex) => {
        return { errorCode: 0, partitionIndex, leaderId, leaderEpoch, replicaNodes: NODES, isrNodes: NODES }
      })
      return { errorCode: 0, name, topicId, partitions }
    })
  }

  fallBehind(): void {
    this.#staleTopics = this.describe()
  }

  heal(): void {
    this.brokers.faults.clear()
    this.brokers.down = this.#staleTopics = undefined
    for (const { log } of this.partitions)
      if (log.leader < 0) Object.assign(log, { leader: 1, leaderEpoch: log.leaderEpoch + 1 })
  }

  /** Lets work of the application run beside the commands. */
  spawn(work: Promise<unknown>): void {
    work.catch((error) => this.#errors.push(error))
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.world.clock.setTimer(ms * 1000, () => resolve(this.#loop.mark())))
  }

  async pass(ms: number): Promise<void> {
    let isOver = false
    this.world.clock.setTimer(ms * 1000, () => {
      isOver = true
    })
    await this.#loop.runUntil(() => isOver, host)
  }

  async until(what: string, holds: () => boolean): Promise<void> {
    const endMs = this.nowMs + RECOVERY_MS_MAX
    await this.#loop.runUntil(() => holds() || this.nowMs > endMs, host)
    ensure(holds(), `this is still not so after ${RECOVERY_MS_MAX} ms`, `without faults, ${what}`)
  }

  /** A closed client must leave no connection, and no timer that renews itself. */
  async close(): Promise<void> {
    this.client.close()
    await this.pass(0)
    this.#isTicking = false
    this.brokers.shutDown()
    const endMs = this.nowMs + DELAY_MS_MAX
    ensure((await this.#loop.runUntil(() => this.nowMs > endMs, host)) === 'idle', 'the closed client still has timers')
    ensure(this.brokers.lines.size === 0, 'the closed client still has connections')
  }

  #judge(traced: ClientTraced): void {
    this.#judged.nowUs = this.#loop.nowUs
    try {
      this.#judged.model.applyClientTrace(CLIENT, traced)
    } catch (error) {
      this.#errors.push(error)
    }
  }

  #handlers(): Handlers {
    return {
      apiVersions: () => ({
        errorCode: 0,
        apiKeys: (Object.keys(this.brokers.handlers) as ApiKey[]).map((name) => {
          const { key: apiKey, advertised } = apis[name]
          return { apiKey, minVersion: advertised.min, maxVersion: this.versionsMax[name] ?? advertised.max }
        }),
        finalizedFeatures: [
          { name: 'transaction.version', minVersionLevel: 0, maxVersionLevel: this.transactionVersion },
        ],
      }),
      metadata: (request, { node, code }) => {
        const known = (node === 2 && this.#staleTopics) || this.describe()
        const missing = { errorCode: code || errorCode.UNKNOWN_TOPIC_OR_PARTITION, partitions: [] }
        const named = request.topics?.map(
          ({ name }) => known.find((topic) => code === 0 && topic.name === name) ?? { name, ...missing },
        )
        return { brokers: NODES.map(addressOf), controllerId: 1, topics: named ?? known }
      },
      findCoordinator: ({ coordinatorKeys: [key] }, { code }) => {
        const found = { errorCode: code, errorMessage: null, ...addressOf(code === 0 ? this.coordinator : -1) }
        return key === undefined ? found : { coordinators: [{ key, ...found }] }
      },
    }
  }
}
