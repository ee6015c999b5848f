/** The users of mirrored clusters. A failed operation is not retried, because the final check reads the logs. */

import type { Client } from '../../../client/client.ts'
import type { Producer } from '../../../client/producer.ts'
import type { MirrorSettings } from '../../../services/mirror/settings.ts'
import { remoteTopic } from '../../../services/mirror/topic-names.ts'
import { writeTransaction } from '../../../workloads/transactions/write-transaction.ts'
import type { PlannedOperation } from '../../../workloads/workload.ts'
import type { ClusterIndex, Machine, ProgramContext } from '../program.ts'
import { entryOf, FOREIGN } from './invariants.ts'
import { ALIASES, GROUP, homeOf, TOPICS } from './plan.ts'

/** A setting that changes nothing for records as small as these. */
export const SETTING = 'max.message.bytes'

export class Users {
  /** The values that the group has processed, at either cluster. */
  readonly processed = new Set<string>()
  readonly #context: ProgramContext
  /** The name of the east's topic in the west. */
  readonly #copy: string
  #groupIsAt: ClusterIndex = 0

  constructor(context: ProgramContext, westward: MirrorSettings) {
    this.#context = context
    this.#copy = remoteTopic(westward, TOPICS[0])
  }

  async act(user: Machine, operations: readonly PlannedOperation[]): Promise<void> {
    const home = homeOf(user.name)
    const client = user.client(home, { defaultApiTimeoutMs: 3000 })
    const producer = client.producer({
      deliveryTimeoutMs: 5000,
      maxBlockMs: 1000,
      compression: operations[0]?.compression ?? 'none',
    })
    if (home === 1 && operations.some(({ kind }) => kind === 'send')) {
      await client.createTopics([{ name: TOPICS[1], numPartitions: 2 }])
    }
    for (const operation of operations) {
      const { id, kind, atMs, partition } = operation
      await user.sleepUntil(atMs)
      if (kind === 'send') send(producer, TOPICS[home], 'record', operation)
      else if (kind === 'send-varied') sendVaried(user, producer, TOPICS[home], operation)
      else if (kind === 'transact') await transact(user, client, operation)
      else if (kind === 'intrude') send(producer, this.#copy, FOREIGN, operation)
      else if (kind === 'grow') await client.createPartitions(TOPICS[0], partition + 1)
      else if (kind === 'configure') await client.setTopicConfigs(TOPICS[0], { [SETTING]: String(1_000_000 + id) })
      else await this.#process(user, client, operation)
    }
    await producer.flush()
    client.close()
  }

  async #process(user: Machine, client: Client, { partition, count }: PlannedOperation): Promise<void> {
    const home = homeOf(user.name)
    const topic = home === 0 ? TOPICS[0] : this.#copy
    const committed = await client.committedOffsets(GROUP)
    if (committed.kind === 'failed') return
    if (this.#groupIsAt !== home) {
      this.#groupIsAt = home
      this.#context.covered(home === 0 ? 'a group failed back' : 'a group failed over')
      user.log(`moves group ${GROUP} to the ${ALIASES[home]}`)
    }
    const from = committed.value.find((at) => at.topic === topic && at.partition === partition)?.offset ?? 0
    const consumer = client.consumer({ maxPollRecords: count, isolationLevel: 'read_committed' })
    consumer.assign([{ topic, partition, from }])
    const polled = await consumer.poll(300)
    consumer.close()
    if (polled.kind === 'failed' || polled.records.length === 0) return
    for (const record of polled.records) this.processed.add(entryOf(record).value)
    const offset = polled.records.at(-1)!.offset + 1
    user.log(`processes ${topic}-${partition} from offset ${from}, and commits offset ${offset} for group ${GROUP}`)
    await client.setCommittedOffsets(GROUP, [{ topic, partition, offset }])
  }
}

function send(producer: Producer, topic: string, what: string, { id, partition, count }: PlannedOperation): void {
  for (let index = 0; index < count; index++) {
    const headers = [{ key: 'operation', value: String(id) }]
    void producer.send({ topic, partition, key: String(index), value: `${what} ${id}.${index}`, headers })
  }
}

/** Each record has a unique text as its value, or as its key if it is a tombstone. */
function sendVaried(
  user: Machine,
  producer: Producer,
  topic: string,
  { id, partition, count }: PlannedOperation,
): void {
  for (let index = 0; index < count; index++) {
    const text = `record ${id}.${index}`
    const shapes = [
      { key: null, value: text },
      { key: '', value: text, headers: [{ key: '', value: '' }] },
      { key: text, value: null },
      { value: text, headers: [null, 'b', 'a'].map((value) => ({ key: 'repeated', value })) },
      { value: text, timestampMs: user.world.clock.wallMs() - 3_600_000 },
      { key: 'k'.repeat(2000), value: text },
    ]
    void producer.send({ topic, partition, ...shapes[(id + index) % shapes.length]! })
  }
}

function transact(user: Machine, client: Client, { id, actor, partition, count }: PlannedOperation): Promise<void> {
  const records = Array.from({ length: count }, (_, index) => ({
    topic: TOPICS[0],
    partition,
    key: String(index),
    value: `record ${id}.${index}`,
  }))
  user.log(`writes a transaction to ${TOPICS[0]}-${partition}`)
  return writeTransaction({ world: user.world, client }, { id, actor, records })
}
