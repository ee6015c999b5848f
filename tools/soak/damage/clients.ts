/** The clients of a trial. They read, search by time, fetch committed offsets and write, and retry errors for a bounded time. */

import { apis } from '../../../src/protocol/apis.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { consume } from './consumer.ts'
import { isStall, type Reading, wrongReading } from './judge.ts'
import { type Entry, type Ledger, OFFSETS_TOPIC } from './ledger.ts'
import { Patience } from './patience.ts'
import type { Requests } from './requests.ts'
import { ALL_TOPICS, CONSUMED_TOPIC } from './workload.ts'

const READ_COMMITTED = 1
const EARLIEST = -2
const FETCH_BYTES = { whole: 1 << 20, probe: 700 }
/** Reads and searches begin at every nth record. */
const STRIDE = { damaged: 2, other: 25 }

/** By topic, the first problem of each kind. */
export interface Experience {
  readonly wrong: Map<string, string>
  /** Wrong results that show a log to end earlier than it did: an offset that is used again, or an older committed offset. */
  readonly regressed: Map<string, string>
  readonly unreadable: Map<string, string>
  /** A leader that had committed the whole log gave a reader neither its next record nor an error. */
  readonly stalled: Map<string, string>
  readonly unwritable: Set<string>
  /** The topics in which records that DeleteRecords had removed were read again. */
  readonly undeleted: Set<string>
}

export class Clients {
  readonly experience: Experience = {
    wrong: new Map(),
    regressed: new Map(),
    unreadable: new Map(),
    stalled: new Map(),
    unwritable: new Set(),
    undeleted: new Set(),
  }
  readonly #requests: Requests
  readonly #ledger: Ledger
  readonly #damagedTopics: ReadonlySet<string>
  #samples = 0

  constructor(requests: Requests, ledger: Ledger, damagedTopics: ReadonlySet<string>) {
    this.#requests = requests
    this.#ledger = ledger
    this.#damagedTopics = damagedTopics
  }

  /** Reads each damaged topic until the first failure, from another offset at each call. It retries nothing, so it suits any state. */
  async sample(): Promise<void> {
    await this.#requests.view()
    for (const topic of this.#damagedTopics) {
      const committed = this.#ledger.topics[topic]?.filter(({ state }) => state === 'committed')
      if (committed !== undefined) await this.#readOn(topic, committed[this.#samples % committed.length]!.offset)
    }
    this.#samples += STRIDE.other
  }

  /** Reads these topics at the same time, and the groups' offsets if their topic is among them. It replaces what was noted as unreadable. */
  async read(patienceMs: number, topics: readonly string[] = ALL_TOPICS): Promise<void> {
    const reads = topics.map(async (topic) => {
      this.experience.unreadable.delete(topic)
      const patience = new Patience(patienceMs)
      if (topic === OFFSETS_TOPIC)
        for (const group of Object.keys(this.#ledger.groups)) await this.#fetchOffset(group, patience)
      if (topic in this.#ledger.topics)
        await this.#read(topic, STRIDE[this.#damagedTopics.has(topic) ? 'damaged' : 'other'], patience)
    })
    await Promise.all(reads)
  }

  /** Writes one more record to each topic. The ledger does not have it, so nothing may be read afterwards. */
  async write(patienceMs: number): Promise<void> {
    await Promise.all(Object.keys(this.#ledger.topics).map((topic) => this.#write(topic, patienceMs)))
  }

  async #read(topic: string, stride: number, patience: Patience): Promise<void> {
    const entries = this.#ledger.topics[topic]!
    const committed = entries.filter(({ state }) => state === 'committed')
    const end = committed.at(-1)!.offset + 1
    let position = await this.#search(topic, EARLIEST, patience)
    if (position !== undefined) this.#judge(topic, 'from the earliest offset', { from: 0, to: position, records: [] })
    while (position !== undefined && position < end)
      position = await this.#fetch(topic, position, FETCH_BYTES.whole, patience)
    // Behind the last committed record, a reader must get nothing.
    if (position !== undefined) await this.#readOn(topic, position)
    for (const { offset, timestamp } of committed.filter((_, index) => index % stride === 1)) {
      await this.#fetch(topic, offset, FETCH_BYTES.probe, patience)
      const found = await this.#search(topic, timestamp, patience)
      // "No such record" is the right response while the high watermark is behind.
      if (found === undefined || (found < 0 && position === undefined)) continue
      const reading = { from: offset, to: found < 0 ? end : found, records: [] }
      this.#judge(topic, `that searched for the time of offset ${offset}`, reading)
    }
  }

  async #readOn(topic: string, from: number): Promise<void> {
    let position: number | string = from
    while (typeof position === 'number') position = await this.#fetchOnce(topic, position, FETCH_BYTES.whole)
  }

  /** Returns the next position, or undefined if the reader cannot advance. */
  #fetch(topic: string, offset: number, bytesMax: number, patience: Patience): Promise<number | undefined> {
    return this.#retry(topic, patience, () => this.#fetchOnce(topic, offset, bytesMax))
  }

  async #fetchOnce(topic: string, fetchOffset: number, partitionMaxBytes: number): Promise<number | string> {
    const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes }] }]
    const body = { isolationLevel: READ_COMMITTED, maxWaitMs: 0, minBytes: 0, topics }
    const response = await this.#requests.ask(this.#requests.leaderOf(topic), apis.fetch, 12, body)
    const answer = response?.responses[0]?.partitions[0]
    if (answer?.errorCode !== 0) return `${failureOf(answer)} at offset ${fetchOffset}`
    const reading = consume(fetchOffset, answer.records ?? new Uint8Array(), answer.abortedTransactions ?? [])
    this.#judge(topic, `from offset ${fetchOffset}`, reading)
    if (!answer.records?.length && isStall(this.#ledger, topic, fetchOffset, answer.highWatermark))
      this.experience.stalled.set(topic, `a reader got neither records nor an error at offset ${fetchOffset}`)
    const isDeleted = (entry: Entry): boolean =>
      entry.state === 'deleted' && entry.offset === reading.records[0]?.offset
    if (this.#ledger.topics[topic]!.some(isDeleted)) this.experience.undeleted.add(topic)
    return reading.to > fetchOffset ? reading.to : `no usable batch at offset ${fetchOffset}`
  }

  #search(topic: string, timestamp: number, patience: Patience): Promise<number | undefined> {
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, timestamp }] }]
    const body = { replicaId: -1, isolationLevel: READ_COMMITTED, topics }
    return this.#retry(topic, patience, async () => {
      const id = this.#requests.leaderOf(topic)
      const answer = (await this.#requests.ask(id, apis.listOffsets, 7, body))?.topics[0]?.partitions[0]
      return answer?.errorCode === 0 ? answer.offset : `${failureOf(answer)} in ListOffsets`
    })
  }

  async #fetchOffset(groupId: string, patience: Patience): Promise<void> {
    const body = { groupId, topics: [{ name: CONSUMED_TOPIC, partitionIndexes: [0] }], requireStable: true }
    const offset = await this.#retry(OFFSETS_TOPIC, patience, async () => {
      const id = this.#requests.leaderOf(OFFSETS_TOPIC)
      const response = await this.#requests.ask(id, apis.offsetFetch, 7, body)
      if (response?.errorCode !== 0) return failureOf(response)
      const answer = response.topics[0]?.partitions[0]
      return answer?.errorCode === 0 ? Number(answer.committedOffset) : failureOf(answer)
    })
    const expected = this.#ledger.groups[groupId]!
    if (offset === undefined || offset === expected) return
    const { regressed, wrong } = this.experience
    const problems = offset < expected ? regressed : wrong
    problems.set(OFFSETS_TOPIC, `the committed offset of ${groupId} is ${offset}, not ${expected}`)
  }

  /** Writes one more record, which must come after all that were acknowledged. */
  async #write(topic: string, patienceMs: number): Promise<void> {
    const { regressed, unreadable, unwritable } = this.experience
    const last = this.#ledger.topics[topic]!.at(-1)!
    const record = { timestamp: Date.now(), key: 'last', value: 'written after the damage', headers: [] }
    // The readers have already waited for a partition that does not respond.
    const offset = await new Patience(unreadable.has(topic) ? patienceMs / 4 : patienceMs).until(() =>
      this.#requests.produce(topic, this.#ledger.producer, [record], 'none'),
    )
    if (offset === undefined) unwritable.add(topic)
    else if (offset <= last.offset) {
      regressed.set(topic, `a new record got offset ${offset}, but records up to ${last.offset} had been acknowledged`)
    }
  }

  #judge(topic: string, reader: string, reading: Reading): void {
    const { wrong } = this.experience
    const problem = wrongReading(this.#ledger.topics[topic]!, reading)
    if (problem !== undefined && !wrong.has(topic)) wrong.set(topic, `a reader ${reader} ${problem}`)
  }

  /** An attempt returns its result, or a text that says why it has none. */
  async #retry(name: string, patience: Patience, attempt: () => Promise<number | string>): Promise<number | undefined> {
    let failure = ''
    const result = await patience.until(async () => {
      const outcome = await attempt()
      if (typeof outcome === 'number') return outcome
      failure = outcome
      await this.#requests.view()
      return undefined
    })
    if (result === undefined && !this.experience.unreadable.has(name)) this.experience.unreadable.set(name, failure)
    return result
  }
}

function failureOf(answer: { readonly errorCode: number } | undefined): string {
  return answer === undefined ? 'no response' : errorName(answer.errorCode)
}
