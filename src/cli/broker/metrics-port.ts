/** `--metrics-port` and `--metrics-host` of `samsa up`. Without them, no code for metrics is loaded. */

import type { MonitoredNode } from '../../broker/broker.ts'
import { endpointOf } from '../../cluster/endpoint.ts'
import { systemCodeOf } from '../../real/system-errors.ts'
import type { MetricsServer } from '../../services/metrics/server.ts'
import { messageOf } from '../../world/message-of.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { say, sayLogLine } from '../process/log-lines.ts'

export interface MetricsOptions {
  /** The port for Prometheus; 0 picks a free one. Default: no metrics. */
  readonly metricsPort?: number
  /** Default: loopback. */
  readonly metricsHost?: string
}

const LOOPBACK = '127.0.0.1'
const PORT_MAX = 65_535

/** The metrics port of one node. It opens before the node starts, so that a port that is taken is noticed at once. */
export class MetricsPort {
  /** Scrapes fail until it is set. */
  node: MonitoredNode | undefined
  #server: MetricsServer | undefined

  /** Does nothing without a port. @throws {CommandError} */
  async open({ metricsPort: port, metricsHost: host = LOOPBACK }: MetricsOptions): Promise<void> {
    if (port === undefined) return
    const { MetricsServer } = await import('../../services/metrics/server.ts')
    const onBug = (message: string): void => sayLogLine('error', message)
    try {
      this.#server = await MetricsServer.start({ listen: { host, port }, node: () => this.node, onBug })
    } catch (error) {
      const reason =
        systemCodeOf(error) === 'EADDRINUSE'
          ? 'another program is already listening there; choose another port with --metrics-port'
          : `${messageOf(error)}; choose another address with --metrics-host and --metrics-port`
      throw operatingFailure(`cannot serve metrics at ${endpointOf({ host, port })}: ${reason}`, error)
    }
    say(`metrics at ${this.#server.url}`)
  }

  close(): void {
    this.#server?.close()
  }
}

/** @throws {CommandError} */
export function checkMetricsOptions({
  metricsPort,
  metricsHost,
  brokers = 1,
}: MetricsOptions & { readonly brokers?: number }): void {
  if (metricsHost !== undefined && metricsPort === undefined) throw wrongUsage('--metrics-host needs --metrics-port')
  if (metricsHost === '') throw wrongUsage('--metrics-host is empty; use 0.0.0.0 to listen on every address')
  if (metricsPort !== undefined && metricsPort + brokers - 1 > PORT_MAX) {
    throw wrongUsage(`${brokers} brokers need ${brokers} ports starting at ${metricsPort}; lower --metrics-port`)
  }
}

/** The options for the broker with this index in a local cluster. */
export function metricsArguments({ metricsPort, metricsHost = LOOPBACK }: MetricsOptions, index: number): string[] {
  if (metricsPort === undefined) return []
  return ['--metrics-host', metricsHost, '--metrics-port', String(metricsPort === 0 ? 0 : metricsPort + index)]
}
