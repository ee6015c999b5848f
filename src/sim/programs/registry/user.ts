/** A user of the registry: sends requests, tries the next instance after a failure, and reports answers to the invariants. */

import type { Answer } from '../../../registry/requests/answers.ts'
import type { PlannedOperation } from '../../../workloads/workload.ts'
import type { Machine, Stage } from '../program.ts'
import { STOP } from './instance.ts'
import { type ListedVersion, REGISTRY_ANSWERS, type RegistryInvariants } from './invariants.ts'
import { schemaNumbered, schemaWords } from './schemas.ts'
import { addressOf, send } from './transport.ts'

/** How often and how long a request is tried. */
export interface Patience {
  readonly attempts: number
  readonly timeoutMs: number
}

const RETRY_MS = 200

/** See the head of this file. */
export class RegistryUser {
  readonly #machine: Machine
  readonly #stage: Stage
  readonly #invariants: RegistryInvariants
  readonly #patience: Patience
  /** Subjects whose level is set; the default needs no setting. */
  readonly #configured = new Set(['BACKWARD'])
  /** The instances that it asks, in this order. */
  nodes: readonly string[] = []

  constructor(machine: Machine, stage: Stage, invariants: RegistryInvariants, patience: Patience) {
    this.#machine = machine
    this.#stage = stage
    this.#invariants = invariants
    this.#patience = patience
  }

  /** `topic` is the subject, `partition` the instance that is asked first, `count` the number of the schema. */
  async perform({ kind, id, topic: subject, partition, count }: PlannedOperation): Promise<void> {
    this.nodes = this.#stage.planned.nodes.map((_, index, all) => all[(partition + index) % all.length]!)
    if (kind === 'register' && (await this.configure(subject))) await this.register(subject, schemaNumbered(count))
    else if (kind === 'register-and-delete') await this.#registerAndDelete(`scratch-${id}`, schemaNumbered(id))
    else if (kind === 'look-up') await this.#lookUp()
    else if (kind === 'list') await this.list()
    else if (kind === 'restart') await this.restart(this.nodes[0]!)
  }

  /** Returns whether the subject has its level. */
  async configure(subject: string): Promise<boolean> {
    if (this.#configured.has(subject)) return true
    const answer = await this.#ask('PUT', `config/${subject}`, { compatibility: subject })
    if (answer?.status === 200) this.#configured.add(subject)
    return this.#configured.has(subject)
  }

  /** Returns whether it was acknowledged. */
  async register(subject: string, schema: string): Promise<boolean> {
    const known = this.#invariants.find(subject, schema)
    this.#machine.say(`registers ${schemaWords(schema)} in ${subject}`)
    const answer = await this.#ask('POST', `subjects/${subject}/versions`, { schema })
    if (answer === undefined) return false
    const { status, body } = answer
    if (status === 200) this.#invariants.onRegistered({ subject, schema, id: (body as { id: number }).id })
    else if (known !== undefined) this.#invariants.onLost(known, 'is now refused')
    else if (status !== 409) this.#stage.broken(REGISTRY_ANSWERS, `a valid schema is refused: ${JSON.stringify(body)}`)
    this.#stage.covered(`registry: a schema is ${status === 200 ? 'accepted' : 'refused'}`)
    return status === 200
  }

  async list(): Promise<readonly ListedVersion[] | undefined> {
    const listing = (await this.#ask('GET', 'schemas'))?.body as readonly ListedVersion[] | undefined
    for (const version of listing ?? []) this.#invariants.onListed(version)
    return listing
  }

  async restart(node: string): Promise<void> {
    const request = { method: STOP, path: [], query: new Map(), body: undefined }
    await send(this.#machine.world, addressOf(node), request, this.#patience.timeoutMs)
  }

  async #registerAndDelete(subject: string, schema: string): Promise<void> {
    if (!(await this.register(subject, schema))) return
    await this.#ask('DELETE', `subjects/${subject}`)
    const answer = await this.#ask('DELETE', `subjects/${subject}?permanent`)
    if (answer?.status === 200) this.#stage.covered('registry: a schema is deleted permanently')
  }

  /** Asks for the newest id, which an instance is the least likely to have read. */
  async #lookUp(): Promise<void> {
    const id = this.#invariants.registrations.at(-1)?.id
    if (id === undefined) return
    const answer = await this.#ask('GET', `schemas/ids/${id}`)
    if (answer?.status === 200) this.#invariants.onId(id, (answer.body as { schema: string }).schema)
    // No violation: a deposed partition leader can report an old end of the topic.
    else if (answer !== undefined) this.#stage.covered('registry: a look-up is stale')
  }

  /** Undefined if every attempt ended without an answer or with a server error. */
  async #ask(method: string, url: string, body?: unknown): Promise<Answer | undefined> {
    const [path = '', ...flags] = url.split('?')
    const request = { method, path: path.split('/'), query: new Map(flags.map((flag) => [flag, 'true'])), body }
    for (let attempt = 0; attempt < this.#patience.attempts; attempt++) {
      const node = this.nodes[attempt % this.nodes.length]!
      const outcome = await send(this.#machine.world, addressOf(node), request, this.#patience.timeoutMs)
      const result =
        outcome.kind === 'failed'
          ? outcome.message
          : method === 'GET'
            ? outcome.value.status
            : JSON.stringify(outcome.value.body)
      this.#machine.say(`${method} /${url} at ${node}: ${result}`)
      if (outcome.kind === 'ok' && outcome.value.status < 500) return outcome.value
      await this.#machine.sleep(RETRY_MS)
    }
    return undefined
  }
}
