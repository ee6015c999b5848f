/**
 * The loggers of a node, and their levels (KIP-412). The names are those of Kafka's loggers for the same work, so that operators'
 * commands fit. A logger without a level of its own has that of its nearest ancestor. Levels last until the node stops.
 */

import { KAFKA_LOGGERS } from './kafka-loggers.ts'

/** From the fewest lines to the most. */
export const LOGGER_LEVELS: readonly string[] = ['FATAL', 'ERROR', 'WARN', 'INFO', 'DEBUG', 'TRACE']

export const ROOT_LOGGER = 'root'

/** The logger of each part of a node. */
export const LOGGERS = {
  node: 'kafka.server.BrokerServer',
  controller: 'kafka.server.ControllerServer',
  handlers: 'kafka.server.KafkaRequestHandler',
  replication: 'kafka.server.ReplicaManager',
  leadership: 'kafka.cluster.Replica',
  logs: 'kafka.log.LogManager',
  cleaner: 'kafka.log.LogCleaner',
  network: 'kafka.network.SocketServer',
  requests: 'kafka.request.logger',
  authorizer: 'kafka.authorizer.logger',
  transactions: 'kafka.coordinator.transaction',
  groups: 'org.apache.kafka.coordinator.group',
  shareState: 'org.apache.kafka.coordinator.share',
  quorum: 'org.apache.kafka.raft',
} as const

/** Kafka has a logger for each class. Those that samsa lacks can be set, and have no lines. This also matches unlisted ones. */
const KAFKA_LOGGER = /^(root|(org\.apache\.)?kafka(\.[\w$.]{1,200})?)$/
const LOGGERS_MAX = 2000

export class LogLevels {
  /** The loggers with lines and those that were set, each with its own level if it has one. */
  readonly #own = new Map<string, string | undefined>([
    [ROOT_LOGGER, 'INFO'],
    ...['kafka', 'org.apache.kafka', ...Object.values(LOGGERS)].map((name) => [name, undefined] as const),
  ])
  #logsRequests = false

  /** Whether each request gets a line. It is kept, because every request asks. */
  get logsRequests(): boolean {
    return this.#logsRequests
  }

  names(): readonly string[] {
    return [...new Set([...this.#own.keys(), ...KAFKA_LOGGERS])]
  }

  levelOf(logger: string): string {
    const dot = logger.lastIndexOf('.')
    return this.#own.get(logger) ?? this.levelOf(dot < 0 ? ROOT_LOGGER : logger.slice(0, dot))
  }

  /** Whether the logger writes lines of this level. */
  allows(logger: string, level: string): boolean {
    return LOGGER_LEVELS.indexOf(level) <= LOGGER_LEVELS.indexOf(this.levelOf(logger))
  }

  /** Why these loggers cannot be set, if they cannot. */
  problemOf(loggers: readonly string[]): string | undefined {
    const unknown = loggers.find((name) => !KAFKA_LOGGER.test(name) && !KAFKA_LOGGERS.includes(name))
    if (unknown !== undefined)
      return `Logger ${unknown} does not exist. Describe the node's loggers to see their names.`
    const count = new Set([...this.names(), ...loggers]).size
    return count > LOGGERS_MAX ? `A node has at most ${LOGGERS_MAX} loggers. Set a common ancestor.` : undefined
  }

  /** Without a level, the logger follows its ancestors again. The root logger needs one. */
  set(logger: string, level: string | undefined): void {
    this.#own.set(logger, level)
    this.#logsRequests = this.allows(LOGGERS.requests, 'DEBUG')
  }
}
