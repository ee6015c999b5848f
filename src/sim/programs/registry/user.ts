/** The users of the registry in a simulated run. */

import type { Answer } from '../../../services/registry/requests/answers.ts'
import type { PlannedOperation } from '../../../workloads/workload.ts'
import { CheckFailed } from '../check-failed.ts'
import type { Machine, ProgramContext } from '../program.ts'
import { STOP } from './instance.ts'
import { type ListedVersion, REGISTRATIONS_STAY, REGISTRY_ANSWERS, type RegistryModel } from './invariants.ts'
import { referringSchema, schemaNumbered, schemaWords } from './schemas.ts'
import { addressOf, send } from './transport.ts'

/** How often and how long a request is tried. */
export interface Retries {
  readonly attempts: number
  readonly timeoutMs: number
}

const RETRY_MS = 200

/** A user of the registry. It sends requests, tries the next instance after a failure, and passes responses to the model. */
export class RegistryUser {
  readonly #machine: Machine
  readonly #context: ProgramContext
  readonly #model: RegistryModel
  readonly #retries: Retries
  /** Subjects whose level is set; the default needs no setting. */
  readonly #configured = new Set(['BACKWARD'])
  /** The instances that it tries, in this order. */
  nodes: readonly string[] = []

  constructor(machine: Machine, context: ProgramContext, model: RegistryModel, retries: Retries) {
    this.#machine = machine
    this.#context = context
    this.#model = model
    this.#retries = retries
  }

  /** `topic` is the subject, `partition` the instance that is tried first, `count` the number of the schema. */
  async perform({ kind, id, topic: subject, partition, count }: PlannedOperation): Promise<void> {
    this.nodes = this.#context.planned.nodes.map((_, index, all) => all[(partition + index) % all.length]!)
    if (kind === 'register' && (await this.configure(subject))) await this.register(subject, schemaNumbered(count))
    else if (kind === 'register-and-delete') await this.registerAndDelete(`scratch-${id}`, schemaNumbered(id))
    else if (kind === 'register-again') await this.#registerAgain(`scratch-${id}`, schemaNumbered(id))
    else if (kind === 'delete-referenced') await this.#deleteReferenced(id)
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
  async register(subject: string, schema: string, references?: readonly object[]): Promise<boolean> {
    const known = this.#model.find(subject, schema)
    this.#machine.log(`registers ${schemaWords(schema)} in ${subject}`)
    const answer = await this.#ask('POST', `subjects/${subject}/versions`, { schema, references })
    if (answer === undefined) return false
    const { status, body } = answer
    if (status === 200) this.#model.onRegistered({ subject, schema, id: (body as { id: number }).id })
    else if (known !== undefined) this.#model.onLost(known, 'is now refused')
    else if (status !== 409)
      throw new CheckFailed(REGISTRY_ANSWERS, `a valid schema is refused: ${JSON.stringify(body)}`)
    this.#context.covered(`registry: a schema is ${status === 200 ? 'accepted' : 'refused'}`)
    return status === 200
  }

  async list(): Promise<readonly ListedVersion[] | undefined> {
    const listing = (await this.#ask('GET', 'schemas'))?.body as readonly ListedVersion[] | undefined
    for (const version of listing ?? []) this.#model.onListed(version)
    return listing
  }

  async restart(node: string): Promise<void> {
    const request = { method: STOP, path: [], query: new Map(), body: undefined }
    await send(this.#machine.world, addressOf(node), request, this.#retries.timeoutMs)
  }

  async registerAndDelete(subject: string, schema: string): Promise<void> {
    if (!(await this.register(subject, schema))) return
    await this.#ask('DELETE', `subjects/${subject}`)
    const answer = await this.#ask('DELETE', `subjects/${subject}?permanent`)
    if (answer?.status !== 200) return
    this.#machine.log(`has deleted ${subject} permanently, and with it id ${this.#model.idOf(schema)}`)
    this.#context.covered('registry: a schema is deleted permanently')
  }

  async #registerAgain(subject: string, schema: string): Promise<void> {
    if (!(await this.register(subject, schema))) return
    const answer = await this.#ask('DELETE', `subjects/${subject}/versions/1`)
    if (answer?.status !== 200 || !(await this.register(subject, schema))) return
    this.#model.renewed.add(subject)
    this.#context.covered('registry: a deleted schema is registered again')
  }

  /** No instance may delete a schema that an acknowledged one refers to. */
  async #deleteReferenced(id: number): Promise<void> {
    const subject = `scratch-${id}`
    if (!(await this.register(subject, schemaNumbered(id)))) return
    if (!(await this.register(`referring-${id}`, referringSchema(id), [{ name: 'R', subject, version: 1 }]))) return
    const answer = await this.#ask('DELETE', `subjects/${subject}`)
    if (answer?.status === 200) {
      throw new CheckFailed(REGISTRATIONS_STAY, `${subject} was deleted, although referring-${id} refers to it`)
    }
    if (answer !== undefined) this.#context.covered('registry: a referenced schema is kept')
  }

  /** Asks for the newest id, which an instance is the least likely to have read. */
  async #lookUp(): Promise<void> {
    const id = this.#model.registrations.at(-1)?.id
    if (id === undefined) return
    const answer = await this.#ask('GET', `schemas/ids/${id}`)
    if (answer?.status === 200) this.#model.onId(id, (answer.body as { schema: string }).schema)
    // This is allowed, because a deposed partition leader can report an old end of the topic.
    else if (answer !== undefined) this.#context.covered('registry: a look-up is stale')
  }

  /** Returns undefined if every attempt ended without a response or with a server error. */
  async #ask(method: string, url: string, body?: unknown): Promise<Answer | undefined> {
    const [path = '', ...flags] = url.split('?')
    const request = { method, path: path.split('/'), query: new Map(flags.map((flag) => [flag, 'true'])), body }
    for (let attempt = 0; attempt < this.#retries.attempts; attempt++) {
      const node = this.nodes[attempt % this.nodes.length]!
      const outcome = await send(this.#machine.world, addressOf(node), request, this.#retries.timeoutMs)
      const result =
        outcome.kind === 'failed'
          ? outcome.message
          : method === 'GET'
            ? outcome.value.status
            : JSON.stringify(outcome.value.body)
      this.#machine.log(`${method} /${url} at ${node}: ${result}`)
      if (outcome.kind === 'ok' && outcome.value.status < 500) return outcome.value
      await this.#machine.sleep(RETRY_MS)
    }
    return undefined
  }
}
