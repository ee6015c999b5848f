/**
 * `samsa up --brokers N`: runs a cluster on this machine until it is asked to stop. Start here. Once clients can
 * connect to every broker, it prints `ready HOST:PORT,HOST:PORT,…` to standard output. On a terminal a live view
 * follows; otherwise changes and the brokers' logs go to standard error. The first Ctrl-C, SIGTERM or SIGHUP stops all
 * brokers cleanly. A second one kills them, which loses no acknowledged record.
 */

import { resolve } from 'node:path'
import { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { clusterPlace } from '../../broker/config/cluster-settings.ts'
import { problemList } from '../../broker/config/setting.ts'
import { settingProblems } from '../../broker/config/setting-problems.ts'
import { sayWithoutEffect } from '../../broker/config/unserved-settings.ts'
import { DirectoryError } from '../../broker/log/directory/meta-properties.ts'
import type { NamedListener } from '../../cluster/brokers/two-listeners.ts'
import { ClusterError } from '../../cluster/cluster-error.ts'
import { endpointOf } from '../../cluster/endpoint.ts'
import { statOf } from '../../real/processes/proc-files.ts'
import { printable } from '../../render/printable.ts'
import { DiskError } from '../../world/disk.ts'
import type { Address } from '../../world/network.ts'
import { checkStores } from '../broker/listener-checks.ts'
import { createStartingTopics } from '../broker/starting-topics.ts'
import { checkSettings, type UpOptions } from '../broker/up.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { say } from '../process/log-lines.ts'
import { StopRequests } from '../process/stop-requests.ts'
import { type Audience, lineAudience } from './audience.ts'
import { portRange } from './cluster-layout.ts'
import { LocalCluster } from './local-cluster.ts'
import { Observation } from './observation.ts'
import { NodeUser, securedListeners } from './secured-listeners.ts'
import { TerminalAudience } from './terminal-audience.ts'

export interface UpClusterOptions extends UpOptions {
  readonly brokers: number
  /**
   * The advertised address of the first broker. The others advertise the following ports. Default: the listening
   * address.
   */
  readonly advertise?: Address | undefined
}

/** Runs until every broker has exited, and returns the exit code. */
export async function upCluster(options: UpClusterOptions): Promise<ExitCode> {
  checkOptions(options)
  return new ClusterCommand(options).run()
}

class ClusterCommand {
  readonly #options: UpClusterOptions
  readonly #ends: StopRequests
  #cluster: LocalCluster | undefined
  #observation: Observation | undefined
  #audience: Audience = lineAudience
  #onNoneLeft: () => void = () => undefined

  constructor(options: UpClusterOptions) {
    this.#options = options
    // Closing the terminal sends SIGHUP.
    this.#ends = new StopRequests(options, { onRepeat: () => this.#endAtOnce(), signals: ['SIGHUP'] })
  }

  async run(): Promise<ExitCode> {
    ignoreOutputErrors()
    const cluster = await this.#prepare()
    this.#cluster = cluster
    const { dir, brokers } = this.#options
    say(`data in ${resolve(dir)}, broker-1 to broker-${brokers}`)
    const started = await Promise.race([cluster.start(), this.#ends.asked])
    if (typeof started === 'object') {
      await cluster.kill()
      throw operatingFailure(`broker ${started.id} could not start: ${started.failure}`)
    }
    try {
      if (started === undefined) {
        const by = await this.#createTopics(cluster)
        if (by === undefined) this.#show(cluster)
      }
      await this.#endWhenAsked(cluster)
    } finally {
      this.#observation?.end()
      this.#audience.close()
      this.#ends.dispose()
    }
    say('stopped')
    return ExitCode.ok
  }

  /** Resolves with undefined when the topics exist, or with the source of a stop request that came first. */
  async #createTopics(cluster: LocalCluster): Promise<string | undefined> {
    const bootstrap = cluster.brokers.map(({ address }) => address)
    const { security } = cluster.brokers[0]!
    const { topic: topics = {} } = this.#options
    try {
      return await createStartingTopics({
        topics,
        bootstrap,
        security,
        areBrokersToCome: false,
        asked: this.#ends.asked,
      })
    } catch (error) {
      await cluster.stop()
      throw error
    }
  }

  async #endWhenAsked(cluster: LocalCluster): Promise<void> {
    const by = await Promise.race([this.#ends.asked, this.#whenNoneIsLeft()])
    if (by === undefined) throw noneLeft(cluster)
    this.#audience.ending(by)
    const stopping = cluster.brokers.filter(({ process }) => process.state === 'running')
    await cluster.stop()
    const failed = stopping.find(({ process }) => process.failure !== undefined)
    if (failed !== undefined)
      throw operatingFailure(`broker ${failed.id} did not stop cleanly: ${failed.process.failure}`)
  }

  async #prepare(): Promise<LocalCluster> {
    try {
      return await LocalCluster.prepare({
        ...this.#options,
        set: withEffect(this.#options.set),
        onChange: () => this.#brokerChanged(),
        onLine: (broker, line) => this.#audience.logged(broker, line),
      })
    } catch (error) {
      if (error instanceof ClusterError || error instanceof DirectoryError || error instanceof DiskError) {
        throw operatingFailure(error.message, error)
      }
      throw error
    }
  }

  /** Prints `ready` and starts the display. */
  #show(cluster: LocalCluster): void {
    sayOtherListeners(cluster)
    process.stdout.write(`ready ${cluster.bootstrap}\n`)
    if (isInteractive()) this.#audience = new TerminalAudience(cluster, () => this.#ends.ask('a key'))
    this.#observation = new Observation(cluster.brokers, this.#audience)
  }

  /** Never resolves on an interactive terminal, where the user can restart a broker. */
  #whenNoneIsLeft(): Promise<undefined> {
    if (this.#audience !== lineAudience) return new Promise(() => undefined)
    return new Promise((resolve) => {
      this.#onNoneLeft = () => resolve(undefined)
    })
  }

  #brokerChanged(): void {
    this.#observation?.brokerChanged()
    if (this.#cluster?.brokers.every(({ process }) => process.state === 'down')) this.#onNoneLeft()
  }

  #endAtOnce(): void {
    void this.#cluster?.kill()
    this.#audience.close()
    process.exit(ExitCode.interrupted)
  }
}

function noneLeft({ brokers }: LocalCluster): Error {
  const ends = brokers.map(({ id, process: { failure } }) => `broker ${id}: ${failure ?? 'it was stopped'}`)
  return operatingFailure(
    `every broker has ended. ${ends.join('. ')}. Start the cluster again to continue with its data`,
  )
}

/** Ignores write errors, so that the brokers are still stopped cleanly after the terminal or pipe has closed. */
function ignoreOutputErrors(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.removeAllListeners('error')
    stream.on('error', () => undefined)
  }
}

/** Rejects options that conflict with `--brokers`. */
function checkOptions(options: UpClusterOptions): void {
  const { brokers, nodeId, controllers, role, set } = options
  const refuse = (name: string, value: string | number): never => {
    const instead = `remove ${name}, or start each node separately without --brokers`
    throw wrongUsage(`${name} ${value} applies to a single node, but --brokers ${brokers} starts several: ${instead}`)
  }
  if (nodeId !== undefined) refuse('--node-id', nodeId)
  if (controllers !== undefined) refuse('--controllers', controllers)
  if (role !== undefined) refuse('--role', role)
  const secured = securedListeners(set)
  const ofListeners = secured === undefined ? ['listeners', 'advertised.listeners'] : []
  for (const name of ['node.id', 'controller.quorum.voters', 'process.roles', ...ofListeners]) {
    if (set[name] !== undefined) refuse(`--set ${name}`, set[name])
  }
  const { first: port, count: ports } = portRange(options)
  if (port + ports - 1 > PORT_MAX) {
    throw wrongUsage(`${brokers} brokers need ${ports} ports starting at ${port}; choose a lower one with --port`)
  }
  if (secured === undefined) checkSettings(set)
  else checkSecured(set, secured)
}

/** Checks the SASL settings and the stores once, before any directory or process exists. */
function checkSecured(set: UpOptions['set'], listeners: readonly NamedListener[]): void {
  const anyPort = { host: '127.0.0.1', port: 0 }
  const ofNode = { ...set, ...new NodeUser().settings(set, listeners, anyPort, anyPort) }
  const problems = settingProblems(ofNode, { checksPlace: true })
  if (problems.length > 0) throw wrongUsage(problemList(problems.map(({ message }) => printable(message))))
  checkStores(clusterPlace(new BrokerSettings(ofNode)).listeners)
}

/** The `ready` line has only the first listener. */
function sayOtherListeners({ brokers }: LocalCluster): void {
  for (const [at, { name }] of brokers[0]!.listeners.entries()) {
    if (at > 0)
      say(`listener ${name} at ${brokers.map(({ listeners }) => endpointOf(listeners[at]!.advertised)).join(',')}`)
  }
}

/** Logs the settings without effect once and removes them, so that each broker does not log them again. */
function withEffect(set: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const { withoutEffect } = new BrokerSettings(set)
  if (withoutEffect.size > 0) say(sayWithoutEffect(withoutEffect))
  const ignored = new Set([...withoutEffect.values()].flat())
  return Object.fromEntries(Object.entries(set).filter(([name]) => !ignored.has(name)))
}

const PORT_MAX = 65_535

/** Whether input and output are a terminal, and this process is in its foreground. */
function isInteractive(): boolean {
  const isTerminal = process.stdin.isTTY && process.stdout.isTTY && process.env['TERM'] !== 'dumb'
  return isTerminal && !isInBackground()
}

/** Compares the process group with the terminal's foreground group. This works only on Linux. */
function isInBackground(): boolean {
  const stat = statOf('self')
  return stat?.group !== stat?.foregroundGroup
}
