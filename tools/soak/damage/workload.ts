/** Fills a new cluster with every kind of file, and notes what it acknowledges. The records are the same in every run. */

import { apis } from '../../../src/protocol/apis.ts'
import { COMPRESSIONS } from '../../../src/protocol/record-batch.ts'
import { Dice } from '../hostile/dice.ts'
import { type Entry, type Ledger, OFFSETS_TOPIC, type Producer, TRANSACTIONS_TOPIC } from './ledger.ts'
import { IDS } from './nodes.ts'
import { Patience } from './patience.ts'
import { type Requests, TIMEOUT_MS } from './requests.ts'

export const TOPICS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  plain: {},
  'min-isr-1': { 'min.insync.replicas': '1' },
  trimmed: {},
  compacted: { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' },
  transactions: {},
  'open-transaction': {},
}
const TRANSACTIONAL = ['transactions', 'open-transaction']
export const ALL_TOPICS = [...Object.keys(TOPICS), OFFSETS_TOPIC, TRANSACTIONS_TOPIC]
/** The topic for which the groups commit offsets. */
export const CONSUMED_TOPIC = 'plain'
const GROUPS = ['billing', 'shipping', 'audit']
const SEGMENT_BYTES = '3000'
const BATCHES_PER_ROUND = 10
const TOPIC_RESOURCE = 2
const TOPIC_ALREADY_EXISTS = 36
/** How long a step may take in a cluster without damage. */
export const HEALTHY_MS = 60_000

/** Waits for something that a cluster without damage must do. @throws if it does not */
export async function must<T>(what: string, attempt: () => Promise<T | undefined | false> | T | false): Promise<T> {
  const result = await new Patience(HEALTHY_MS).until(attempt)
  if (result === undefined) throw new Error(`the cluster without damage failed to ${what}`)
  return result
}

export class Workload {
  readonly #requests: Requests
  readonly #dice = new Dice(0, 0)
  readonly #topics: Record<string, Entry[]> = Object.fromEntries(Object.keys(TOPICS).map((name) => [name, []]))
  readonly #groups: Record<string, number> = {}
  #producers: Producer[] = []
  #timestamp = Date.now() - 60_000

  constructor(requests: Requests) {
    this.#requests = requests
  }

  get ledger(): Ledger {
    return { topics: this.#topics, internal: {}, groups: this.#groups, producer: this.#producers[0]! }
  }

  /** Creates the topics and the producers. */
  async begin(): Promise<void> {
    const requests = this.#requests
    const topics = Object.entries(TOPICS).map(([name, settings]) => {
      const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }))
      return { name, numPartitions: 1, replicationFactor: IDS.length, assignments: [], configs }
    })
    await must('create topics', async () => {
      const response = await requests.ask(undefined, apis.createTopics, 7, { topics, timeoutMs: TIMEOUT_MS })
      return response?.topics.every(({ errorCode }) => errorCode === 0 || errorCode === TOPIC_ALREADY_EXISTS)
    })
    await must('create the internal topics', async () => {
      for (const keyType of [0, 1]) await requests.ask(undefined, apis.findCoordinator, 3, { key: 'any', keyType })
      return requests.isSettled(ALL_TOPICS)
    })
    const configs = [{ name: 'internal.segment.bytes', value: SEGMENT_BYTES, configOperation: 0 }]
    const resources = ALL_TOPICS.map((resourceName) => ({ resourceType: TOPIC_RESOURCE, resourceName, configs }))
    await must('set the size of segments', async () => {
      const response = await requests.ask(undefined, apis.incrementalAlterConfigs, 1, {
        resources,
        validateOnly: false,
      })
      return response?.responses.every(({ errorCode }) => errorCode === 0)
    })
    for (const id of [null, 'first', 'second']) this.#producers = [...this.#producers, await this.#producer(id)]
  }

  /** Moves every leader, and writes to every topic. */
  async round(number: number): Promise<void> {
    const leaderOf = (topic: string): number => IDS[(ALL_TOPICS.indexOf(topic) + number) % IDS.length]!
    await must('settle', () => this.#requests.isSettled(ALL_TOPICS))
    await must('move the leaders', () => this.#requests.moveLeaders(leaderOf))
    const [idempotent, first, second] = this.#producers
    for (let batch = 0; batch < BATCHES_PER_ROUND; batch++) {
      for (const topic of Object.keys(TOPICS)) if (!TRANSACTIONAL.includes(topic)) await this.#write(topic, idempotent!)
      // The last offset of the first group is in an old segment.
      for (const group of GROUPS.slice(number < 2 ? 0 : 1)) await this.#commit(group)
    }
    for (const isFirstCommitted of [true, false]) {
      const ofFirst = await this.#writeInTransaction(first!, TRANSACTIONAL)
      const ofSecond = await this.#writeInTransaction(second!, TRANSACTIONAL)
      ofFirst.push(...(await this.#writeInTransaction(first!, TRANSACTIONAL)))
      await this.#endTransaction(first!, ofFirst, isFirstCommitted)
      ofSecond.push(...(await this.#writeInTransaction(second!, TRANSACTIONAL)))
      await this.#endTransaction(second!, ofSecond, !isFirstCommitted)
    }
  }

  /** Deletes records up to the middle of a segment, and leaves a transaction open. */
  async end(): Promise<void> {
    await this.#writeInTransaction(this.#producers[1]!, ['open-transaction'])
    const trimmed = this.#topics['trimmed']!
    const offset = Math.floor(trimmed.length * 0.4)
    const topics = [{ name: 'trimmed', partitions: [{ partitionIndex: 0, offset }] }]
    await this.#atLeader('trimmed', 'delete records', async (id) => {
      const response = await this.#requests.ask(id, apis.deleteRecords, 2, { topics, timeoutMs: TIMEOUT_MS })
      return response?.topics[0]?.partitions[0]?.errorCode === 0
    })
    for (const entry of trimmed) if (entry.offset < offset) entry.state = 'deleted'
    const compacted = this.#topics['compacted']!
    for (const entry of compacted)
      if (compacted.findLast(({ key }) => key === entry.key) !== entry) entry.state = 'replaced'
  }

  #atLeader<T>(topic: string, what: string, attempt: (id: number) => Promise<T | undefined | false>): Promise<T> {
    return must(what, async () => {
      const result = await attempt(this.#requests.leaderOf(topic))
      if (result === undefined || result === false) await this.#requests.view()
      return result
    })
  }

  #producer(transactionalId: string | null): Promise<Producer> {
    return this.#atLeader(TRANSACTIONS_TOPIC, 'give a producer id', async (id) => {
      const body = { transactionalId, transactionTimeoutMs: 2 ** 31 - 1 }
      const response = await this.#requests.ask(id, apis.initProducerId, 4, body)
      if (response?.errorCode !== 0) return undefined
      return { producerId: response.producerId, producerEpoch: response.producerEpoch, transactionalId, sequences: {} }
    })
  }

  async #write(topic: string, producer: Producer): Promise<Entry[]> {
    const dice = this.#dice
    const entries = this.#topics[topic]!
    const records = Array.from({ length: 1 + dice.below(5) }, (_, index) => ({
      timestamp: ++this.#timestamp,
      key: `key-${dice.below(80)}`,
      value: `${topic} ${entries.length + index} ${Array.from({ length: 6 }, () => dice.below(2 ** 32).toString(36)).join('')}`,
      headers: dice.onceIn(3) ? [`trace=${dice.below(1000)}`] : [],
    }))
    const codec = dice.onceIn(2) ? 'none' : dice.oneOf(COMPRESSIONS)
    const base = await must(`write to ${topic}`, () => this.#requests.produce(topic, producer, records, codec))
    producer.sequences[topic] = (producer.sequences[topic] ?? 0) + records.length
    const state = producer.transactionalId === null ? 'committed' : 'open'
    const written = records.map((record, index): Entry => ({ offset: base + index, state, ...record }))
    entries.push(...written)
    return written
  }

  async #writeInTransaction(producer: Producer, topics: readonly string[]): Promise<Entry[]> {
    await this.#atLeader(TRANSACTIONS_TOPIC, 'add partitions to a transaction', async (id) => {
      const response = await this.#requests.ask(id, apis.addPartitionsToTxn, 3, {
        v3AndBelowTransactionalId: producer.transactionalId!,
        v3AndBelowProducerId: producer.producerId,
        v3AndBelowProducerEpoch: producer.producerEpoch,
        v3AndBelowTopics: topics.map((name) => ({ name, partitions: [0] })),
      })
      return response?.resultsByTopicV3AndBelow.every((each) => each.resultsByPartition[0]?.partitionErrorCode === 0)
    })
    const written: Entry[] = []
    for (const topic of topics) written.push(...(await this.#write(topic, producer)))
    return written
  }

  /** Also waits for the markers, so that they have the same offsets in every run. */
  async #endTransaction(producer: Producer, entries: readonly Entry[], committed: boolean): Promise<void> {
    const { producerId, producerEpoch } = producer
    const transactionalId = producer.transactionalId!
    await this.#atLeader(TRANSACTIONS_TOPIC, 'end a transaction', async (id) => {
      const body = { transactionalId, producerId, producerEpoch, committed }
      return (await this.#requests.ask(id, apis.endTxn, 3, body))?.errorCode === 0
    })
    await this.#atLeader(TRANSACTIONS_TOPIC, 'complete a transaction', async (id) => {
      const response = await this.#requests.ask(id, apis.describeTransactions, 0, {
        transactionalIds: [transactionalId],
      })
      return response?.transactionStates[0]?.transactionState.startsWith('Complete')
    })
    for (const entry of entries) entry.state = committed ? 'committed' : 'aborted'
  }

  async #commit(groupId: string): Promise<void> {
    const committedOffset = (this.#groups[groupId] ?? 0) + 1 + this.#dice.below(3)
    const topics = [
      { name: CONSUMED_TOPIC, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] },
    ]
    await this.#atLeader(OFFSETS_TOPIC, 'commit an offset', async (id) => {
      const response = await this.#requests.ask(id, apis.offsetCommit, 8, { groupId, memberId: '', topics })
      return response?.topics[0]?.partitions[0]?.errorCode === 0
    })
    this.#groups[groupId] = committedOffset
  }
}
