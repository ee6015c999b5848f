/**
 * `samsa up`: runs a real broker on this machine's sockets and disk until a signal stops it. Once clients can connect,
 * it prints `ready HOST:PORT` to standard output; a controller-only node prints its controller address. All other
 * output goes to standard error. The first SIGTERM or SIGINT stops the broker cleanly. A second one, or the first
 * during startup, ends it like a kill, which loses no acknowledged record.
 */

import { resolve } from 'node:path'
import { Broker } from '../../broker/broker.ts'
import { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { clusterPlace, isOnlyController } from '../../broker/config/cluster-settings.ts'
import { SettingError } from '../../broker/config/setting.ts'
import { DirectoryError } from '../../broker/log/directory/meta-properties.ts'
import { MetadataError } from '../../broker/metadata/metadata-error.ts'
import { SnapshotError } from '../../broker/quorum/snapshots/snapshot-error.ts'
import { endpointOf } from '../../cluster/endpoint.ts'
import { asError } from '../../real/system-errors.ts'
import { createRealWorld, type RealWorld } from '../../real/world.ts'
import { caught } from '../../world/caught.ts'
import { DiskError } from '../../world/disk.ts'
import { messageOf } from '../../world/message-of.ts'
import { NetworkError } from '../../world/network.ts'
import { CommandError, operatingFailure, wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { MemberSupervision } from '../local-cluster/member-supervision.ts'
import { say, sayLogLine } from '../process/log-lines.ts'
import type { StopOptions } from '../process/stop-requests.ts'
import { SignalSupervision, type Supervision } from '../process/supervision.ts'
import { DirectoryWatch } from './directory-watch.ts'
import { checkStores, openListenerWarnings } from './listener-checks.ts'
import { type MetricsOptions, MetricsPort } from './metrics-port.ts'
import { createStartingTopics, ownSecurity, reachedHere, type StartingTopics } from './starting-topics.ts'

export interface UpOptions extends MetricsOptions, StopOptions {
  readonly dir: string
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  readonly nodeId?: number
  /** As `process.roles`. */
  readonly role?: string
  /** As `controller.quorum.voters`. */
  readonly controllers?: string
  readonly clusterId?: string
  /** Whether this broker is a child process of `samsa up --brokers`. */
  readonly member?: boolean
  /** Broker settings by Kafka's names, including those that the options above stand for. */
  readonly set: Readonly<Record<string, string>>
  /** Topics to create, if they are missing, before the broker is ready. Default: none. */
  readonly topic?: StartingTopics
}

/** Runs until the broker has stopped, and returns the exit code. */
export async function up(options: UpOptions): Promise<ExitCode> {
  checkSettings(options.set)
  const { listeners } = clusterPlace(new BrokerSettings(options.set), { listen: options })
  checkStores(listeners)
  const halted = Promise.withResolvers<Error>()
  const world = openWorld(options, halted.resolve)
  const supervision = options.member === true ? new MemberSupervision() : new SignalSupervision(options)
  const metrics = new MetricsPort()
  try {
    say(`data in ${resolve(options.dir)}`)
    for (const warning of openListenerWarnings(listeners)) sayLogLine('warn', warning)
    await metrics.open(options)
    const broker = await Promise.race([
      startBroker(world, options),
      supervision.asked,
      halted.promise.then((reason) => {
        throw startupFailure(reason, options)
      }),
    ])
    if (typeof broker === 'string') {
      say(`${broker}: stopped during startup`)
      return ExitCode.ok
    }
    metrics.node = broker.monitored
    return await serveWatched(broker, supervision, halted, options)
  } finally {
    metrics.close()
    supervision.dispose()
    world.close()
  }
}

/** Serves until the broker is asked to stop, halts, or loses its data directory. */
async function serveWatched(
  broker: Broker,
  supervision: Supervision,
  halted: PromiseWithResolvers<Error>,
  options: UpOptions,
): Promise<ExitCode> {
  const watch = new DirectoryWatch(resolve(options.dir), () => halted.resolve(directoryRemoved(options)))
  const served = serveUntilStopped(broker, supervision, options).catch((error: unknown) => {
    if (error instanceof DiskError || watch.isRemoved) return asError(error)
    throw error
  })
  const end = await Promise.race([served, halted.promise]).finally(() => watch.close())
  if (watch.isRemoved) throw directoryRemoved(options, end)
  if (end instanceof Error) throw haltFailure(end, options)
  say('stopped')
  return end
}

function directoryRemoved({ dir }: UpOptions, cause?: unknown): Error {
  return operatingFailure(
    `the data directory ${dir} was removed, moved or emptied while the broker was using it, so the broker stopped. ` +
      'Records that only this broker had were in that directory; next time, wait for the broker to exit first',
    cause,
  )
}

function haltFailure(reason: Error, options: UpOptions): Error {
  if (reason instanceof CommandError) return reason
  const isMissing = reason instanceof DiskError && (reason.code === 'NOT_FOUND' || reason.code === 'NOT_A_DIRECTORY')
  const consequence = isMissing
    ? `Files were removed from the data directory ${options.dir} while the broker was using it; records in them are gone from this broker`
    : `The stop itself loses no acknowledged record${diskAdvice(reason, options)}`
  return operatingFailure(`the broker stopped itself: ${reason.message}. ${consequence}`, reason)
}

/** The error for a halt during startup. A metadata log that cannot be applied is reported as a problem of the directory. */
function startupFailure(reason: Error, options: UpOptions): Error {
  const isDirectory = reason instanceof DirectoryError || reason instanceof MetadataError
  const what = isDirectory ? `cannot use the directory ${options.dir}` : 'the broker could not start'
  return operatingFailure(`${what}: ${reason.message}${diskAdvice(reason, options)}`, reason)
}

function diskAdvice(reason: Error, { dir }: UpOptions): string {
  return reason instanceof DiskError ? `; check the disk that holds ${dir}, then restart the broker` : ''
}

/** @throws {CommandError} if the settings are invalid. */
export function checkSettings(settings: Readonly<Record<string, string>>): void {
  const place = caught(SettingError, () => clusterPlace(new BrokerSettings(settings)))
  if (place instanceof SettingError) throw wrongUsage(place.message)
}

function openWorld({ dir }: UpOptions, onHalt: (reason: Error) => void): RealWorld {
  try {
    return createRealWorld({ directory: dir, onHalt })
  } catch (error) {
    throw operatingFailure(`cannot use the directory ${dir}: ${messageOf(error)}; choose another with --dir DIR`, error)
  }
}

/**
 * Creates the topics, reports readiness and serves until a stop is requested. The broker stops if the topics cannot be
 * created.
 */
async function serveUntilStopped(broker: Broker, supervision: Supervision, options: UpOptions): Promise<ExitCode> {
  const settings = new BrokerSettings(options.set)
  const place = clusterPlace(settings)
  const { listeners } = place
  try {
    const by = await createStartingTopics({
      topics: options.topic ?? {},
      ...reachedHere(broker, { interBroker: listeners.interBroker, security: ownSecurity(settings, place) }),
      areBrokersToCome: !isOnlyController(place),
      asked: supervision.asked,
    })
    if (by === undefined) supervision.ready(endpointOfNode(broker))
  } catch (error) {
    await broker.stop()
    throw error
  }
  await supervision.asked
  await supervision.beforeStop(broker)
  await broker.stop()
  return ExitCode.ok
}

async function startBroker(world: RealWorld, options: UpOptions): Promise<Broker> {
  const { host, port, clusterId, dir } = options
  try {
    return await Broker.start(world, {
      listen: { host, port },
      logDirectoryPath: resolve(dir),
      settings: options.set,
      ...(clusterId === undefined ? {} : { clusterId }),
      onLogLine: sayLogLine,
      counters: options.metricsPort !== undefined,
    })
  } catch (error) {
    throw withAdvice(error, options)
  }
}

/** Turns a startup error into a command error with advice. */
function withAdvice(error: unknown, { dir, host, port, set }: UpOptions): unknown {
  const address = endpointOf({ host, port })
  if (error instanceof NetworkError && set['listeners'] !== undefined) {
    return operatingFailure(`cannot open listeners=${set['listeners']}: ${error.message}`, error)
  }
  if (error instanceof NetworkError) {
    const reason = listenFailures[error.code] ?? `${error.message}; choose another address with --host and --port`
    return operatingFailure(`cannot listen at ${address}: ${reason}`, error)
  }
  if (error instanceof DirectoryError || error instanceof SnapshotError)
    return operatingFailure(`cannot use the directory ${dir}: ${error.message}`, error)
  if (error instanceof DiskError) {
    return operatingFailure(
      `the disk failed in the directory ${dir}: ${error.message}; check the disk, or choose another directory with --dir DIR`,
      error,
    )
  }
  if (error instanceof SettingError) return wrongUsage(error.message)
  return error
}

const listenFailures: Readonly<Partial<Record<NetworkError['code'], string>>> = {
  ADDRESS_IN_USE:
    'another program is already listening there; stop it, or choose another port with --port (0 picks a free one)',
  ADDRESS_UNAVAILABLE:
    'this machine has no such address, or the port is reserved; choose another with --host and --port',
  HOST_NOT_FOUND: 'the host name does not resolve; choose another with --host, such as 127.0.0.1',
}

/** The address that others connect to. Undefined for a single controller-only node. */
function endpointOfNode({ isBroker, address, controllerAddress }: Broker): string | undefined {
  const open = isBroker ? address : controllerAddress
  return open === undefined ? undefined : endpointOf(open)
}
