/**
 * `samsa up --brokers N`: a cluster on this machine in one command, until it is asked to end. Start here.
 *
 * Standard output has one line, `ready HOST:PORT,HOST:PORT,…`, once clients can connect to every broker. On a terminal a live
 * view follows; elsewhere standard error has a line for whatever changes, and what the brokers log. The first Ctrl-C, SIGTERM
 * or SIGHUP stops all brokers cleanly; the second ends them at once, which loses nothing that was acknowledged.
 */

import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { sayWithoutEffect } from '../../broker/config/unserved-settings.ts'
import { DirectoryError } from '../../broker/log/meta-properties.ts'
import { ClusterError } from '../../cluster/cluster-error.ts'
import { DiskError } from '../../world/disk.ts'
import type { Address } from '../../world/network.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { say } from '../log-lines.ts'
import { createStartingTopics } from '../starting-topics.ts'
import { checkSettings, type UpOptions } from '../up.ts'
import { type Audience, lineAudience } from './audience.ts'
import { EndRequests } from './end-requests.ts'
import { LocalCluster, portsOfEach } from './local-cluster.ts'
import { Observation } from './observation.ts'
import { TerminalAudience } from './terminal-audience.ts'

export interface UpClusterOptions extends UpOptions {
  readonly brokers: number
  /** What clients are told of the first broker, the others having the ports that follow. Default: where it listens. */
  readonly advertise?: Address | undefined
}

/** Runs the command until every broker has ended; gives back its exit code. */
export async function upCluster(options: UpClusterOptions): Promise<ExitCode> {
  checkOptions(options)
  return new ClusterCommand(options).run()
}

class ClusterCommand {
  readonly #options: UpClusterOptions
  readonly #ends = new EndRequests(() => this.#endAtOnce())
  #cluster: LocalCluster | undefined
  #observation: Observation | undefined
  #audience: Audience = lineAudience
  #onNoneLeft: () => void = () => undefined

  constructor(options: UpClusterOptions) {
    this.#options = options
  }

  async run(): Promise<ExitCode> {
    outliveReaders()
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

  /** Resolves with whoever asked for the end before they were there. */
  async #createTopics(cluster: LocalCluster): Promise<string | undefined> {
    const bootstrap = cluster.brokers.map(({ address }) => address)
    const { topic: topics = {} } = this.#options
    try {
      return await createStartingTopics({ topics, bootstrap, areBrokersToCome: false, asked: this.#ends.asked })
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

  /** From now on whatever changes is shown. */
  #show(cluster: LocalCluster): void {
    process.stdout.write(`ready ${cluster.bootstrap}\n`)
    if (isWatchedByPerson()) this.#audience = new TerminalAudience(cluster, () => this.#ends.ask('a key'))
    this.#observation = new Observation(cluster.brokers, this.#audience)
  }

  /** With a person at the keys there is somebody to start one again. */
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
  return operatingFailure(`every broker has ended. ${ends.join('. ')}. Start the cluster again to go on with its data`)
}

/** A terminal or a pipe that has gone takes no more lines; the brokers are stopped cleanly all the same. */
function outliveReaders(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.removeAllListeners('error')
    stream.on('error', () => undefined)
  }
}

/** What says the same as `--brokers`, or another thing. */
function checkOptions(options: UpClusterOptions): void {
  const { brokers, host, port, advertise, nodeId, controllers, role, set } = options
  const refuse = (name: string, value: string | number): never => {
    const instead = `leave ${name} out, or start each node by itself, without --brokers`
    throw wrongUsage(`${name} ${value} is about a single node, and --brokers ${brokers} starts several: ${instead}`)
  }
  if (nodeId !== undefined) refuse('--node-id', nodeId)
  if (controllers !== undefined) refuse('--controllers', controllers)
  if (role !== undefined) refuse('--role', role)
  for (const name of ['node.id', 'controller.quorum.voters', 'process.roles', 'listeners', 'advertised.listeners']) {
    if (set[name] !== undefined) refuse(`--set ${name}`, set[name])
  }
  const ports = brokers * portsOfEach({ host, advertise })
  if (port + ports - 1 > PORT_MAX) {
    throw wrongUsage(`${brokers} brokers need ${ports} ports from ${port} on; choose a lower one with --port`)
  }
  checkSettings(set)
}

/** What changes nothing is said once, and not by every broker. */
function withEffect(set: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const { withoutEffect } = new BrokerSettings(set)
  if (withoutEffect.size > 0) say(sayWithoutEffect(withoutEffect))
  const ignored = new Set([...withoutEffect.values()].flat())
  return Object.fromEntries(Object.entries(set).filter(([name]) => !ignored.has(name)))
}

const PORT_MAX = 65_535

/** Whether a terminal is there to be written to and read from, and this process may: it may not from the background. */
function isWatchedByPerson(): boolean {
  const isTerminal = process.stdin.isTTY && process.stdout.isTTY && process.env['TERM'] !== 'dumb'
  return isTerminal && !isInBackground()
}

/** As Linux tells: the terminal's foreground group is another than this process's. */
function isInBackground(): boolean {
  try {
    const [, , group, , , foreground] = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ')
    return group !== foreground
  } catch {
    return false
  }
}
