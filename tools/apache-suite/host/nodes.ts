/** The samsa nodes of a job. Each starts from a properties file, as with `samsa up --config`. */

import { Broker } from '../../../src/broker/broker.ts'
import type { Interceptor } from '../../../src/broker/handlers/interceptor.ts'
import type { Rules } from '../../../src/broker/rules.ts'
import { configured } from '../../../src/cli/configuration/configured.ts'
import { createRealWorld, type RealWorld } from '../../../src/real/world.ts'
import { AssertionFailed } from '../../../src/world/assert.ts'
import { readings } from './readings.ts'

export interface Call {
  readonly name: string
  /** The adapter's number for the node. */
  readonly node: number
  readonly args: readonly unknown[]
}

interface HostedNode {
  /** It stays after a stop, because tests read the last state of a stopped broker. */
  broker?: Broker
  /** Defined from the beginning of a start until the node stops or halts. */
  incarnation?: Incarnation | undefined
  /** The principal of the clients of each listener; see `adapter/Principals.java`. */
  principals?: Readonly<Record<string, string>>
}

interface Incarnation {
  readonly world: RealWorld
  readonly ended: Promise<Error>
  readonly end: (reason: Error) => void
  broker?: Broker
}

export class Nodes {
  readonly #rules: Rules
  readonly #nodes = new Map<number, HostedNode>()
  readonly #notes = new Set<string>()
  readonly #crashes = new Set<string>()

  constructor(rules: Rules) {
    this.#rules = rules
  }

  async answer({ name, node: number, args }: Call): Promise<unknown> {
    const node = this.#nodes.get(number) ?? {}
    this.#nodes.set(number, node)
    const { incarnation, broker } = node
    switch (name) {
      case 'start':
        return this.#start(node, args[0] as string)
      case 'leave':
        return Promise.race([incarnation?.broker?.leave(), incarnation?.ended])
      case 'stop':
        return Promise.race([incarnation?.broker?.stop(), incarnation?.ended]).finally(() => close(node))
      case 'isRunning':
        return incarnation?.broker !== undefined
      case 'port':
        return broker?.listeners.find((listener) => listener.name === args[0])?.bound.port
      case 'setPrincipals':
        node.principals = args[0] as Record<string, string>
        return undefined
      case 'takeFindings':
        return { notes: drain(this.#notes), crashes: drain(this.#crashes) }
      case 'closeAll':
        for (const each of this.#nodes.values()) close(each)
        return this.#nodes.clear()
      default:
        return broker && Reflect.apply(readings[name as keyof typeof readings], undefined, [broker.monitored, ...args])
    }
  }

  /** Fails the running test, whatever the test itself finds. */
  crashed(error: Error): void {
    log(String(error.stack))
    this.#crashes.add(error.message)
  }

  async #start(node: HostedNode, config: string): Promise<void> {
    const { dir, host, port, set } = configured({ config, set: {} }, {})
    const world = createRealWorld({ directory: dir, onHalt: (reason) => this.#halted(node, reason) })
    let end!: Incarnation['end']
    const ended = new Promise<Error>((resolve) => {
      end = resolve
    })
    const incarnation: Incarnation = { world, ended, end }
    node.incarnation = incarnation
    const starting = Broker.start(world, {
      listen: { host, port },
      logDirectoryPath: dir,
      settings: set,
      rules: this.#rules,
      counters: true,
      onLogLine: (level, line) => log(`[${set['node.id']}] ${level} ${line}`),
      onRefusal: (_, clause) => this.#notes.add(`a client ${clause}`),
      ...(node.principals === undefined ? {} : { intercept: namingClients(node) }),
    })
    const started = await Promise.race([starting.catch((error: Error) => error), ended])
    if (started instanceof Error) {
      if (isBug(started)) this.crashed(started)
      close(node)
      throw started
    }
    incarnation.broker = started
    node.broker = started
  }

  #halted(node: HostedNode, reason: Error): void {
    if (isBug(reason)) this.crashed(reason)
    else this.#notes.add(`a node halted: ${reason.message}`)
    close(node, reason)
  }
}

function isBug(error: Error): boolean {
  return [AssertionFailed, TypeError, RangeError].some((kind) => error instanceof kind)
}

function close(node: HostedNode, reason = new Error('the node was stopped')): void {
  node.incarnation?.world.close()
  node.incarnation?.end(reason)
  node.incarnation = undefined
}

function namingClients(node: HostedNode): Interceptor {
  return ({ context: { session, listener } }) => {
    Object.assign(session, { principal: node.principals?.[listener] ?? session.principal })
    return undefined
  }
}

function drain(texts: Set<string>): string[] {
  const all = [...texts]
  texts.clear()
  return all
}

function log(line: string): void {
  process.stderr.write(`${new Date().toISOString().slice(11, 23)} ${line}\n`)
}
