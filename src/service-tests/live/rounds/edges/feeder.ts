/** Sends the lines of the samples to their topics and routes, over and over, and lists them in the file that `SAMSA_INPUTS` names. */

import { appendFileSync, writeFileSync } from 'node:fs'
import type { Client } from '../../../../client/client.ts'
import type { Cluster } from '../../../../cluster/cluster.ts'
import { ClusterError } from '../../../../cluster/cluster-error.ts'
import { OWN_CLIENT_ID } from '../../../../cluster/requests/client-requests.ts'
import { GARBAGE } from '../../../../record-files/sample-lines.ts'
import { Registration } from '../../../../record-files/schemas/registration.ts'
import type { Input, Ledger } from '../ledger.ts'
import type { Program } from '../program.ts'
import { notTested, type Route, type Sample, type SampleRecord, type ServiceTest } from '../service-test.ts'
import type { Requester } from './requester.ts'

/** A write during a failover goes on at most this many ms after the election. */
const RETRY_MS_MAX = 100

/** Inputs that are in the ledger and the file, but not yet sent. */
export type Batch = readonly Prepared[]

interface Prepared {
  readonly input: Input
  readonly record: SampleRecord
  readonly to: string | Route
  /** The event of its entity that comes before it. */
  readonly previous?: Prepared | undefined
}

interface Parts {
  readonly cluster: Cluster
  readonly ledger: Ledger
  readonly programs: readonly Program[]
  readonly requester: Requester
}

export class Feeder {
  readonly requester: Requester
  readonly #test: ServiceTest
  readonly #parts: Parts
  readonly #file: string
  readonly #producer: ReturnType<Client['producer']>
  readonly #lines: readonly (Sample['lines'][number] & Pick<Prepared, 'to'>)[]
  #registration: Registration | undefined
  /** How many records with unique keys each topic has got. */
  readonly #turns = new Map<string, number>()
  /** The events that wait for an earlier one of their entity, in order. */
  readonly #waiting = new Set<Prepared>()
  #passes = 0
  /** The passes of the last race. */
  #racing: ReadonlySet<number> = new Set()
  /** The inputs in the file. */
  #listed: { readonly input: Input; readonly json: string }[] = []

  constructor(test: ServiceTest, parts: Parts, file: string) {
    this.requester = parts.requester
    this.#test = test
    this.#parts = parts
    this.#file = file
    this.#producer = parts.cluster
      .client({ clientId: OWN_CLIENT_ID, retryBackoffMaxMs: RETRY_MS_MAX })
      .producer({ lingerMs: 0 })
    this.#lines = test.sources.flatMap(({ to, sample }) => sample.lines.map((line) => ({ to, ...line })))
    appendFileSync(file, '')
  }

  get lineCount(): number {
    return this.#lines.length
  }

  /** The service may have added partitions. */
  async partitionCount(topic: string): Promise<number> {
    return (await this.#parts.cluster.topics()).find(({ name }) => name === topic)?.partitions.length ?? 1
  }

  /** Registers the samples' schemas under the subjects of their topics. @throws {Finding} if the registry refuses one */
  async register(registry: string): Promise<void> {
    this.#registration = registrationAt(registry)
    for (const { to, sample } of this.#test.sources)
      if (typeof to === 'string') await this.#registration.add(to, sample.schemas)
  }

  /** Takes all samples as often as is needed for `countMin` inputs, and for one in each partition. */
  async prepare(countMin: number): Promise<Batch> {
    let passes = Math.ceil(countMin / this.#lines.length)
    for (const {
      to,
      sample: { lines },
    } of this.#test.sources) {
      const partitionsPerPass = lines.some(({ hasEntity }) => hasEntity) ? 1 : lines.length
      if (typeof to === 'string')
        passes = Math.max(passes, Math.ceil((await this.partitionCount(to)) / partitionsPerPass))
    }
    const batch = Array.from({ length: passes }, () => this.#preparePass()).flat()
    for (const { input, record } of batch) this.#listed.push({ input, json: record.json })
    appendFileSync(this.#file, batch.map(({ record }) => `${record.json}\n`).join(''))
    return batch
  }

  /** As `prepare`. Each pass goes to one partition, and the requests of later passes do not wait for those of the first. */
  async prepareRace(passesMin: number): Promise<Batch> {
    const partitions = await Promise.all(this.#test.inputs.map((topic) => this.partitionCount(topic)))
    const batch = await this.prepare(Math.max(passesMin, ...partitions) * this.lineCount)
    this.#racing = new Set(batch.map(({ input }) => input.pass))
    return batch
  }

  #preparePass(): Batch {
    const { ledger } = this.#parts
    const pass = this.#passes++
    const entities = new Map<number, number>()
    const renamed = new Map<number, number>()
    const numberOf = (taken: Map<number, number>, index: number) =>
      taken.getOrInsertComputed(index, () => ledger.takeNumber())
    for (const { hasEntity, entityIndex = 0 } of this.#lines) if (hasEntity) numberOf(entities, entityIndex)
    const lastEvents = new Map<number, Prepared>()
    return this.#lines.map(({ to, recordFor, hasEntity, entityIndex = 0, ids: indexes }, line) => {
      const entity = hasEntity ? entities.get(entityIndex) : undefined
      const ids = indexes && new Map(indexes.map((index) => [index, numberOf(renamed, index)]))
      const record = recordFor(ledger.nextNumber, entity, ids)
      const topic = typeof to === 'string' ? to : undefined
      const lane = topic && record.key && `${topic} ${Buffer.from(record.key).toString('latin1')}`
      const input = ledger.add(record.name, line, topic, {
        pass,
        json: record.json,
        ...(record.nowMs && { nowMs: record.nowMs }),
        ...(entity && { entity, entityIndex }),
        ...(ids && { ids }),
        ...(lane && { lane }),
      })
      if (!hasEntity) return { input, record, to }
      const event = { input, record, to, previous: lastEvents.get(entityIndex) }
      lastEvents.set(entityIndex, event)
      return event
    })
  }

  /**
   * Returns the inputs of this batch and of earlier ones that can be sent now, and keeps the others. Only a partition keeps the
   * order by itself. Anywhere else, an entity's next event waits until the one before is done.
   */
  takeDue(batch: Batch, isDone: (input: Input) => boolean): Batch {
    for (const each of batch) this.#waiting.add(each)
    return [...this.#waiting].filter((each) => {
      const { previous } = each
      const isDue =
        previous === undefined ||
        (!this.#waiting.has(previous) && (sharePartition(previous, each) || isDone(previous.input)))
      return isDue && this.#waiting.delete(each)
    })
  }

  /** From now on, the check gets only later inputs. */
  emptyFile(): void {
    this.#listed = []
    writeFileSync(this.#file, '')
  }

  /** Takes the inputs of which nothing is expected out of the file. */
  writeFile(): void {
    const expected = this.#listed.filter(({ input }) => input.fate !== 'parked' && input.fate !== 'refused')
    if (expected.length === this.#listed.length) return
    this.#listed = expected
    writeFileSync(this.#file, expected.map(({ json }) => `${json}\n`).join(''))
  }

  /** Resolves when the records are written. It does not wait for the requests. @throws {ClusterError} */
  async send(batch: Batch): Promise<void> {
    const partitions = new Map<string, number>()
    for (const topic of this.#test.inputs) partitions.set(topic, await this.partitionCount(topic))
    const sends = batch.map(({ input, record, to }) => {
      if (typeof to === 'string') return this.#write(to, partitions.get(to)!, input, record)
      const { steps } = this.#parts.programs.find(({ settings }) => settings.routes.includes(to))!
      return this.requester.enqueue(
        to,
        steps,
        { input, record },
        this.#racing.has(input.pass) && this.#racing.has(input.pass - 1),
      )
    })
    await Promise.all(sends)
  }

  /** Unique keys and entities take the partitions in turn, so that a small batch reaches all of them. */
  async #write(topic: string, partitions: number, input: Input, record: SampleRecord): Promise<void> {
    const { key, value, headers = [], sharesKey, timestampMs } = record
    const goesWithPass = input.entity !== undefined || this.#racing.has(input.pass)
    const turn = goesWithPass ? input.pass : (this.#turns.get(topic) ?? 0)
    if (!sharesKey && !goesWithPass) this.#turns.set(topic, turn + 1)
    const sent = {
      topic,
      key: this.#registration?.prefixed(topic, 'key', key) ?? key,
      value: this.#registration?.prefixed(topic, 'value', value) ?? value,
      headers,
      ...(timestampMs !== undefined && { timestampMs }),
      ...(sharesKey ? {} : { partition: turn % partitions }),
    }
    const odd = input.odd && (input.odd === 'twice' ? sent : { ...sent, value: GARBAGE })
    for (const outcome of await Promise.all([...(odd ? [odd] : []), sent].map((each) => this.#producer.send(each)))) {
      if (outcome.kind === 'failed') throw new ClusterError(`a record was not appended to ${topic}: ${outcome.message}`)
      input.place = { partition: outcome.partition, offset: outcome.offset ?? 0 }
    }
  }
}

function sharePartition(a: Prepared, b: Prepared): boolean {
  if (typeof a.to !== 'string' || a.to !== b.to) return false
  return a.input.lane === b.input.lane || !(a.record.sharesKey || b.record.sharesKey)
}

function registrationAt(registry: string): Registration {
  return new Registration(async (subject, below, body) => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    const response = await fetch([registry, 'subjects', encodeURIComponent(subject), ...below].join('/'), request)
    const result = (await response.json()) as { id: number; version: number; message: string }
    if (response.ok) return result
    throw notTested(`the registry has refused the schema of ${subject}`, [result.message])
  })
}
