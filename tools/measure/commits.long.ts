/**
 * Measures the rate of offset commits, and the time to load them after a crash.
 *
 * First the members of 16 groups commit without a pause. Then many groups commit an offset and the broker is killed;
 * the result is the time from its start until it serves every group. If SAMSA_APACHE_KAFKA is set, Apache Kafka is
 * measured too, in turns.
 */

import { setTimeout as pause } from 'node:timers/promises'
import { Client } from '../../src/client/client.ts'
import type { GroupConsumer } from '../../src/client/group/group-consumer.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { count, median, print, program } from '../runner/program.ts'
import { type ComparedBroker, startSideBySide } from '../runner/side-by-side.ts'

const TOPIC = 'read'
const MEMBERS = 16
/** Groups that are asked about, or commit, at one time. */
const AT_ONCE = 200
const AGAIN_MS = 10

const { groups, seconds, rounds, minutes } = program(
  'commits',
  'Measures commits of consumer groups, and how soon a broker has them.',
)
  .option('--groups <n>', 'how many groups there are when the broker is killed', count, 10_000)
  .option('--seconds <n>', 'how long members commit in each round', count, 3)
  .option('--rounds <n>', 'measurements of each broker; the first is a warm-up', count, 5)
  .option('--minutes <n>', 'time limit', count, 15)
  .parse()
  .opts<{ readonly groups: number; readonly seconds: number; readonly rounds: number; readonly minutes: number }>()

const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
const { brokers } = await startSideBySide(minutes)
await commitsPerSecond()
for (const broker of brokers) await load(broker)
process.exit(0)

async function commitsPerSecond(): Promise<void> {
  const loads = await Promise.all(
    brokers.map(async (broker) => ({ broker, members: await join(broker), rates: [] as number[] })),
  )
  for (let round = 0; round < rounds; round++) {
    for (const { members, rates } of loads) {
      const untilMs = performance.now() + seconds * 1000
      const committed = await Promise.all(members.map((member) => commitUntil(member, untilMs)))
      if (round > 0) rates.push(committed.reduce((sum, one) => sum + one, 0) / seconds)
    }
  }
  const figures = loads.map(({ broker, rates }) => `${broker.name} ${Math.round(median(rates))}`)
  print(`commits per second, ${MEMBERS} members of as many groups: ${figures.join('; ')}`)
  await Promise.all(loads.flatMap(({ members }) => members.map((member) => member.leave())))
}

/** Each has the partition, and is alone in its group. */
async function join(broker: ComparedBroker): Promise<readonly GroupConsumer[]> {
  const client = clientOf(broker)
  await client.createTopics([{ name: TOPIC, numPartitions: 1, replicationFactor: 1 }])
  return Promise.all(
    Array.from({ length: MEMBERS }, async (_, index) => {
      const member = client.groupConsumer({ groupId: `committing-${index}`, topics: [TOPIC] })
      while ((await member.poll(1000)).kind !== 'assigned');
      return member
    }),
  )
}

async function commitUntil(member: GroupConsumer, untilMs: number): Promise<number> {
  let commits = 0
  while (performance.now() < untilMs) {
    const outcome = await member.commit([{ topic: TOPIC, partition: 0, offset: commits }])
    if (outcome.kind === 'ok') commits++
    // A member that was asked to join again does so within a poll.
    else await member.poll(100)
  }
  return commits
}

async function load(broker: ComparedBroker): Promise<void> {
  const client = clientOf(broker)
  const offsets = [{ topic: TOPIC, partition: 0, offset: 7 }]
  await forEachGroup(async (group) => (await client.setCommittedOffsets(group, offsets)).kind === 'ok')
  await broker.end('SIGKILL')
  const fromMs = performance.now()
  await broker.start()
  const readyMs = performance.now() - fromMs
  await forEachGroup(async (group) => {
    const outcome = await client.committedOffsets(group)
    if (outcome.kind === 'ok' && outcome.value[0]?.offset !== 7)
      throw new Error(`${broker.name} lost the offset of ${group}`)
    return outcome.kind === 'ok'
  })
  const allMs = performance.now() - fromMs
  print(
    `${groups} groups after SIGKILL, ${broker.name}: ready after ${Math.round(readyMs)} ms, all answered after ${Math.round(allMs)} ms`,
  )
  client.close()
}

/** Does that for each group, and again until it succeeds. */
async function forEachGroup(act: (group: string) => Promise<boolean>): Promise<void> {
  let next = 0
  const worker = async (): Promise<void> => {
    while (next < groups) {
      const group = `kept-${next++}`
      while (!(await act(group))) await pause(AGAIN_MS)
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, worker))
}

function clientOf({ port }: ComparedBroker): Client {
  return new Client(world, { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'commits' })
}
