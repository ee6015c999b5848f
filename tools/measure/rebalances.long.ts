/**
 * Measures what a rolling restart costs a consumer group.
 *
 * It reports how long the group needs and how long partitions have no consumer, for the classic protocol (eager and
 * cooperative) and the new protocol (KIP-848). The members are samsa's client at its defaults. If SAMSA_APACHE_KAFKA is
 * set, Apache Kafka's broker is measured too.
 *
 * A member is down for a second. Its restart is complete when every partition has a consumer and the new member has its
 * share. Members start at different times and the pauses between restarts vary, because otherwise every restart would
 * meet the heartbeats in the same phase.
 */

import { setTimeout as pause } from 'node:timers/promises'
import { Client } from '../../src/client/client.ts'
import type { GroupConsumer } from '../../src/client/group/group-consumer.ts'
import type { GroupConsumerOptions } from '../../src/client/group/group-options.ts'
import type { TopicPartition } from '../../src/client/topic-partition.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { count, median, print, program } from '../runner/program.ts'
import { type ComparedBroker, startSideBySide } from '../runner/side-by-side.ts'

const TOPIC = 'shared'
const PARTITIONS_PER_MEMBER = 2
const POLL_MS = 500
const LOOK_MS = 10
const DOWN_MS = 1000
/** The longest heartbeat interval of the two protocols. */
const HEARTBEAT_MS = 5000
/** Its multiples spread evenly over an interval. */
const GOLDEN_RATIO = 0.618
const STABLE_MS_MAX = 120_000

type Mode = 'eager' | 'cooperative' | 'new protocol'
const modes: Readonly<Record<Mode, Partial<GroupConsumerOptions>>> = {
  eager: { assignors: ['range'] },
  cooperative: { assignors: ['cooperative-sticky'] },
  'new protocol': { protocol: 'consumer' },
}
const modeNames = Object.keys(modes) as Mode[]

const {
  members,
  modes: chosen,
  restarts,
  minutes,
} = program('rebalances', 'Measures what a rolling restart costs a group.')
  .option('--members <list>', 'how many members a group has', (text) => text.split(',').map(count), [4, 100])
  .option('--modes <list>', 'eager, cooperative, new protocol', (text) => text.split(',') as Mode[], modeNames)
  .option('--restarts <n>', 'how many members are restarted', count, 8)
  .option('--minutes <n>', 'time limit', count, 45)
  .parse()
  .opts<{
    readonly members: readonly number[]
    readonly modes: readonly Mode[]
    readonly restarts: number
    readonly minutes: number
  }>()

/** The consumer of each partition, and how long partitions had none, in partition-seconds. */
class Readers {
  readonly #partitions: number
  readonly #readers = new Map<number, GroupConsumer>()
  #unread = 0
  #atMs = performance.now()

  constructor(partitions: number) {
    this.#partitions = partitions
  }

  get unread(): number {
    this.#count()
    return this.#unread
  }

  get isComplete(): boolean {
    return this.#readers.size === this.#partitions
  }

  hasShare(member: GroupConsumer): boolean {
    return [...this.#readers.values()].filter((reader) => reader === member).length === PARTITIONS_PER_MEMBER
  }

  took(member: GroupConsumer, partitions: readonly TopicPartition[]): void {
    this.#count()
    for (const { partition } of partitions) this.#readers.set(partition, member)
  }

  gaveUp(member: GroupConsumer, partitions: readonly TopicPartition[]): void {
    this.#count()
    for (const { partition } of partitions) {
      if (this.#readers.get(partition) === member) this.#readers.delete(partition)
    }
  }

  #count(): void {
    const nowMs = performance.now()
    this.#unread += ((this.#partitions - this.#readers.size) * (nowMs - this.#atMs)) / 1000
    this.#atMs = nowMs
  }
}

const { brokers } = await startSideBySide(minutes)
for (const size of members) {
  for (const mode of chosen) {
    const figures = []
    for (const broker of brokers) figures.push(`${broker.name} ${await measure(broker, size, mode)}`)
    print(`${size} members, ${mode}: ${figures.join('; ')}`)
  }
}
process.exit(0)

async function measure({ port }: ComparedBroker, size: number, mode: Mode): Promise<string> {
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const client = new Client(world, { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'rebalances' })
  const topic = `${TOPIC}-${mode.replace(' ', '-')}-${size}`
  const partitions = size * PARTITIONS_PER_MEMBER
  await client.createTopics([{ name: topic, numPartitions: partitions, replicationFactor: 1 }])
  const readers = new Readers(partitions)
  const begin = (): GroupConsumer => {
    const member = client.groupConsumer({ ...modes[mode], groupId: topic, topics: [topic] })
    void follow(member, readers)
    return member
  }
  const group: GroupConsumer[] = []
  while (group.length < size) {
    group.push(begin())
    await pause(HEARTBEAT_MS / size)
  }
  await until(() => readers.isComplete && group.every((member) => readers.hasShare(member)))

  const tookMs: number[] = []
  const before = readers.unread
  for (let restart = 0; restart < restarts; restart++) {
    await pause(((restart * GOLDEN_RATIO) % 1) * HEARTBEAT_MS)
    const fromMs = performance.now()
    const old = group.shift()!
    readers.gaveUp(old, old.assignment)
    await old.leave()
    await pause(DOWN_MS)
    const member = begin()
    group.push(member)
    await until(() => readers.isComplete && readers.hasShare(member))
    tookMs.push(performance.now() - fromMs)
  }
  const unread = (readers.unread - before) / restarts
  await Promise.all(group.map((member) => member.leave()))
  client.close()
  world.close()
  return `${Math.round(median(tookMs))} ms and ${unread.toFixed(2)} unread partition-seconds for each restart`
}

/** Polls until the member is closed. */
async function follow(member: GroupConsumer, readers: Readers): Promise<void> {
  while (!member.isClosed) {
    const outcome = await member.poll(POLL_MS)
    if (member.isClosed) return
    if (outcome.kind === 'assigned') readers.took(member, outcome.partitions)
    else if (outcome.kind === 'revoking' || outcome.kind === 'lost') readers.gaveUp(member, outcome.partitions)
    else if (outcome.kind === 'failed') await pause(LOOK_MS)
  }
}

async function until(holds: () => boolean): Promise<void> {
  const untilMs = performance.now() + STABLE_MS_MAX
  while (!holds()) {
    if (performance.now() > untilMs) throw new Error(`the group did not get stable within ${STABLE_MS_MAX} ms`)
    await pause(LOOK_MS)
  }
}
