/**
 * A cluster on this machine. Each broker is a separate process, and also a voter of the quorum. The client listeners
 * use consecutive ports from `port`, and the controller listeners the ports after them. If clients may connect from
 * other hosts, a third range serves the brokers and this machine, so they do not depend on the advertised address. Data
 * is stored in `broker-1`, `broker-2` and so on, and an existing cluster there is resumed. No broker outlives this
 * process (`guard.ts`).
 */

import { isEveryAddress } from '../../broker/config/node-listeners.ts'
import { clusterDefaults } from '../../cluster/brokers/cluster-defaults.ts'
import { clusterDirectories } from '../../cluster/brokers/cluster-directories.ts'
import { freePorts, ownName, prepareQuorum } from '../../cluster/brokers/prepare-quorum.ts'
import { type TwoListeners, twoListeners } from '../../cluster/brokers/two-listeners.ts'
import { endpointOf } from '../../cluster/endpoint.ts'
import type { Address } from '../../world/network.ts'
import { type MetricsOptions, metricsArguments } from '../broker/metrics-port.ts'
import { BrokerProcess } from './broker-process.ts'
import { Guard } from './guard.ts'

export interface LocalClusterOptions extends MetricsOptions {
  /** The number of brokers, 1 to 9. */
  readonly brokers: number
  readonly dir: string
  readonly host: string
  /** The first port. Each broker needs `portsOfEach` ports. 0 picks free ones. */
  readonly port: number
  /**
   * The advertised address of the first broker. The others advertise the following ports; port 0 means each broker's
   * listening port.
   */
  readonly advertise?: Address | undefined
  /** Default: the id in the directory, or a new one. */
  readonly clusterId?: string
  /** Broker settings by Kafka's names. They override the defaults for local clusters. */
  readonly set: Readonly<Record<string, string>>
  /** Called when the state of a broker changes. */
  readonly onChange: () => void
  readonly onLine: (broker: number, line: string) => void
}

/** A broker process and its addresses. */
export interface LocalBroker {
  readonly id: number
  readonly process: BrokerProcess
  /** The address at which this process reaches the broker. */
  readonly address: Address
  /** The address for clients. */
  readonly advertised: Address
  readonly controllerAddress: Address
}

/**
 * A broker needs a client port and a controller port, and an internal port if its advertised address may not work from
 * this machine.
 */
export function portsOfEach({ host, advertise }: Pick<LocalClusterOptions, 'host' | 'advertise'>): 2 | 3 {
  return isEveryAddress(host) || advertise !== undefined ? 3 : 2
}

export class LocalCluster {
  readonly brokers: readonly LocalBroker[]
  readonly #guard = new Guard()
  #hasTerminal = false

  private constructor(brokers: (onChange: () => void) => readonly LocalBroker[], onChange: () => void) {
    this.brokers = brokers(() => {
      this.#updateGuard()
      onChange()
    })
  }

  /**
   * Creates the directories and finds the ports, but starts no broker.
   * @throws {ClusterError | DirectoryError | DiskError | NetworkError} with advice in the message.
   */
  static async prepare(options: LocalClusterOptions): Promise<LocalCluster> {
    const { brokers: count, host, port, set, onLine, advertise } = options
    const directories = clusterDirectories(options.dir, count)
    const ports = await freePorts(host, portsOfEach(options) * count, port)
    // Only this machine needs to reach the controllers.
    const inside = isEveryAddress(host) ? '127.0.0.1' : host
    const quorum = await prepareQuorum({ host: inside, count, directories, ports: ports.slice(count, 2 * count) })
    const first = advertise ?? { host: isEveryAddress(host) ? await ownName() : host, port: 0 }
    const clusterId = options.clusterId ?? quorum.clusterId
    const make = (onChange: () => void) =>
      directories.map((directory, index) => {
        const id = index + 1
        const listen = { host, port: ports[index]! }
        const advertised = { host: first.host, port: first.port === 0 ? listen.port : first.port + index }
        const controllerAddress = quorum.controllerOf(id)
        const [address, place] =
          portsOfEach(options) === 2
            ? [listen, ['--host', host, '--port', String(listen.port)]]
            : withTwoListeners(
                { host: inside, port: ports[2 * count + index]! },
                { listen, advertised },
                controllerAddress,
              )
        const settings = { ...clusterDefaults(count), ...quorum.settingsOf(id), ...set }
        const args = [...['--dir', directory, '--cluster-id', clusterId], ...place, ...asOptions(settings)]
        args.push(...metricsArguments(options, index))
        const process = new BrokerProcess({ id, args, onChange, onLine: (line) => onLine(id, line) })
        return { id, process, address, advertised, controllerAddress }
      })
    return new LocalCluster(make, options.onChange)
  }

  /** The bootstrap list for clients: `HOST:PORT,HOST:PORT,…`. */
  get bootstrap(): string {
    return this.brokers.map(({ advertised }) => endpointOf(advertised)).join(',')
  }

  /** Whether the guard must restore the terminal if this process dies. */
  set hasTerminal(hasTerminal: boolean) {
    this.#hasTerminal = hasTerminal
    this.#updateGuard()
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

  #updateGuard(): void {
    const pids = this.brokers.flatMap(({ process }) => process.pid ?? [])
    this.#guard.update({ pids, hasTerminal: this.#hasTerminal })
  }
}

/** The internal address and the options of a broker with an internal and an external listener. */
function withTwoListeners(
  inside: Address,
  outside: TwoListeners['outside'],
  controller: Address,
): readonly [Address, readonly string[]] {
  return [inside, asOptions(twoListeners({ inside, outside, controller }))]
}

function asOptions(settings: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`])
}
