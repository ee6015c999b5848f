/**
 * A cluster on this machine. Each broker is a separate process, and also a voter of the quorum. Data
 * is stored in `broker-1`, `broker-2` and so on, and an existing cluster there is resumed. No broker outlives this
 * process.
 */

import { clusterDefaults } from '../../cluster/brokers/cluster-defaults.ts'
import { clusterDirectories } from '../../cluster/brokers/cluster-directories.ts'
import { prepareQuorum } from '../../cluster/brokers/prepare-quorum.ts'
import { endpointOf } from '../../cluster/endpoint.ts'
import { Watchdog } from '../../real/processes/watchdog.ts'
import type { Address } from '../../world/network.ts'
import { type MetricsOptions, metricsArguments } from '../broker/metrics-port.ts'
import { BrokerProcess } from './broker-process.ts'
import { type BrokerLayout, clusterLayout, type LayoutOptions } from './cluster-layout.ts'
import { RESTORE_TERMINAL, SAVE_TERMINAL } from './terminal-codes.ts'

export interface LocalClusterOptions extends LayoutOptions, MetricsOptions {
  readonly dir: string
  /** Default: the id in the directory, or a new one. */
  readonly clusterId?: string
  /** Called when the state of a broker changes. */
  readonly onChange: () => void
  readonly onLine: (broker: number, line: string) => void
}

/** A broker process and its addresses. */
export interface LocalBroker extends BrokerLayout {
  readonly id: number
  readonly process: BrokerProcess
  /** The address of the first listener for clients. */
  readonly advertised: Address
}

export class LocalCluster {
  readonly brokers: readonly LocalBroker[]
  /** A broker exits when it notices that this process is gone, but a paused one would never notice. */
  readonly #watchdog = new Watchdog({ setup: SAVE_TERMINAL, hasTerminal: true })
  #hasTerminal = false

  private constructor(brokers: (onChange: () => void) => readonly LocalBroker[], onChange: () => void) {
    this.brokers = brokers(() => {
      this.#instructWatchdog()
      onChange()
    })
  }

  /**
   * Creates the directories and finds the ports, but starts no broker.
   * @throws {ClusterError | DirectoryError | DiskError | NetworkError} with advice in the message.
   */
  static async prepare(options: LocalClusterOptions): Promise<LocalCluster> {
    const { brokers: count, set, onLine } = options
    const directories = clusterDirectories(options.dir, count)
    const layouts = await clusterLayout(options)
    const ports = layouts.map(({ controllerAddress }) => controllerAddress.port)
    const quorum = await prepareQuorum({ host: layouts[0]!.controllerAddress.host, count, directories, ports })
    const clusterId = options.clusterId ?? quorum.clusterId
    const make = (onChange: () => void) =>
      layouts.map((layout, index) => {
        const id = index + 1
        const { listen, advertised } = layout.listeners[0]!
        const settings = { ...clusterDefaults(count), ...quorum.settingsOf(id), ...set, ...layout.settings }
        const args = ['--dir', directories[index]!, '--cluster-id', clusterId, ...metricsArguments(options, index)]
        if (!('listeners' in settings)) args.push('--host', listen.host, '--port', String(listen.port))
        const process = new BrokerProcess({ id, args, settings, onChange, onLine: (line) => onLine(id, line) })
        return { id, process, advertised, ...layout }
      })
    return new LocalCluster(make, options.onChange)
  }

  /** The bootstrap list for clients: `HOST:PORT,HOST:PORT,…`. */
  get bootstrap(): string {
    return this.brokers.map(({ advertised }) => endpointOf(advertised)).join(',')
  }

  /** Whether the watchdog must restore the terminal if this process dies. */
  set hasTerminal(hasTerminal: boolean) {
    this.#hasTerminal = hasTerminal
    this.#instructWatchdog()
  }

  /** Starts all brokers. Resolves with undefined when all are ready, or with the first one that exits instead. */
  start(): Promise<BrokerProcess | undefined> {
    return new Promise((resolve) => {
      const starts = this.brokers.map(async ({ process }) => {
        if (!(await process.start())) resolve(process)
      })
      void Promise.all(starts).then(() => resolve(undefined))
    })
  }

  /**
   * Stops all brokers cleanly, including paused ones. The quorum keeps running until every broker has completed its
   * controlled shutdown.
   */
  async stop(): Promise<void> {
    await Promise.all(this.brokers.map(({ process }) => process.leave()))
    await Promise.all(this.brokers.map(({ process }) => process.stop()))
  }

  /** Kills all brokers. */
  async kill(): Promise<void> {
    await Promise.all(this.brokers.map(({ process }) => process.kill()))
  }

  #instructWatchdog(): void {
    const pids = this.brokers.flatMap(({ process }) => process.pid ?? [])
    const kills = pids.map((pid) => `kill -KILL ${pid}`)
    this.#watchdog.instruct(this.#hasTerminal ? [...kills, RESTORE_TERMINAL] : kills)
  }
}
