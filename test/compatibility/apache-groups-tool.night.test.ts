/**
 * Apache Kafka's `consumer-groups` on groups of both protocols: lists and describes them, refuses to change what somebody reads,
 * resets and deletes offsets, deletes groups. Runs where SAMSA_APACHE_KAFKA names a script that runs it.
 */

import { spawn } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { memberPrograms } from '../support/clients/member-programs.ts'
import { apacheKafka, ended, run } from '../support/processes/commands.ts'
import { inTests, type Running } from './real-broker.ts'

const { folder, start, afterwards } = inTests()

const GROUPS = ['java', 'java-new'] as const
const SETTINGS = { 'group.initial.rebalance.delay.ms': '0', 'group.consumer.heartbeat.interval.ms': '200' }
const PATIENCE = { timeout: 90_000, interval: 200 }
const TIMEOUT_MS = 400_000

/** What the tool says, on either stream. */
async function tool({ address }: Running, ...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await run(apacheKafka!, ['consumer-groups', '--bootstrap-server', address, ...args])
  return stdout + stderr
}

/** What each group has committed, as `TOPIC-PARTITION OFFSET`. */
function committed({ client }: Running): Promise<string[][]> {
  return Promise.all(
    GROUPS.map(async (group) => {
      const outcome = await client.committedOffsets(group)
      if (outcome.kind === 'failed') throw new Error(outcome.message)
      return outcome.value.map(({ topic, partition, offset }) => `${topic}-${partition} ${offset}`).sort()
    }),
  )
}

const forBoth = (...args: readonly string[]): string[] => [...args, ...GROUPS.flatMap((group) => ['--group', group])]

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it(
      'consumer-groups lists, describes, resets and deletes groups of both protocols',
      async () => {
        const running = await start(folder(), SETTINGS)
        await running.client.createTopics([{ name: 'orders', numPartitions: 2 }])
        const producer = running.client.producer()
        await Promise.all([0, 1, 0, 1].map((partition) => producer.send({ topic: 'orders', partition, value: null })))
        const members = GROUPS.map((group) => {
          const program = memberPrograms[group]
          if (typeof program === 'string') throw new Error(program)
          const args = program.args({ bootstrap: running.address, topic: 'orders', group })
          const child = spawn(program.command, args, { stdio: 'ignore' })
          afterwards(() => child.kill('SIGKILL'))
          return child
        })
        const all = ['orders-0 2', 'orders-1 2']
        await expect.poll(() => committed(running), PATIENCE).toEqual([all, all])

        const listed = await tool(running, '--list', '--state', '--type')
        expect(listed).toMatch(/^java +Classic +Stable *$/m)
        expect(listed).toMatch(/^java-new +Consumer +Stable *$/m)
        const described = await tool(running, ...forBoth('--describe', '--members', '--verbose'))
        expect(described.match(/^java(-new)? .* console-consumer +2 .* orders:0,1 /gm)).toHaveLength(2)
        const toFirst = ['--reset-offsets', '--topic', 'orders:0', '--to-offset', '1', '--execute']
        expect(await tool(running, ...forBoth(...toFirst))).toMatch(/can only be reset if the group.*is inactive/)
        expect((await tool(running, ...forBoth('--delete'))).match(/GroupNotEmptyException/g)).toHaveLength(2)
        expect(await committed(running)).toEqual([all, all])

        await Promise.all(members.map((member) => ended(member, 'SIGTERM')))
        await tool(running, ...forBoth(...toFirst))
        const reset = ['orders-0 1', 'orders-1 2']
        expect(await committed(running)).toEqual([reset, reset])
        for (const group of GROUPS) await tool(running, '--delete-offsets', '--group', group, '--topic', 'orders:1')
        expect(await committed(running)).toEqual([['orders-0 1'], ['orders-0 1']])
        await tool(running, ...forBoth('--delete'))
        expect(await running.client.groups()).toMatchObject({ value: [] })
        await running.stop()
      },
      TIMEOUT_MS,
    )
  },
)
