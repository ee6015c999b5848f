/** A group loses no record to a reader that closes the pipe of `samsa consume`. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Cluster } from '../../src/cluster/cluster.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { fewPartitions } from '../support/transactions.ts'

const { start, run } = samsaInTests()
let cluster: Cluster
beforeAll(async () => {
  const settings = { ...fewPartitions, 'share.coordinator.state.topic.num.partitions': '1' }
  cluster = await startCluster({ settings })
})
afterAll(() => cluster.close())

async function topicWith(topic: string, count: number, protocol: string): Promise<readonly string[]> {
  await cluster.createTopics({ [topic]: { partitions: 1 } })
  await add(topic, 0, count)
  return ['consume', topic, '--group', topic, '--protocol', protocol, '-b', cluster.bootstrap[0]!]
}

function add(topic: string, from: number, count: number): Promise<void> {
  const records = Array.from({ length: count }, (_, at) => ({ value: `${from + at} `.padEnd(999, 'x') }))
  return cluster.produce(topic, records)
}

async function nextOffset(args: readonly string[]): Promise<number> {
  return Number.parseInt((await run(...args, '--count', '1')).stdout, 10)
}

test.for(['classic', 'share'])('a %s group gets the last MiB again, and not everything', async (protocol) => {
  const topic = `long-${protocol}`
  const args = await topicWith(topic, 3000, protocol)
  const member = start(args)
  await expect.poll(() => member.stdout.length).toBe(3_000_000)
  member.child.stdout!.destroy()
  await add(topic, 3000, 1)
  expect(await member.ended).toMatchObject({ code: 0, stderr: expect.stringContaining('the pipe was closed') })
  const offset = await nextOffset(args)
  expect(offset).toBeLessThanOrEqual(3000 - 1048)
  expect(offset).toBeGreaterThan(1000)
})

test.for(['consumer', 'share'])('a %s group notices a reader that leaves after the only write', async (protocol) => {
  let tries = 0
  let args: readonly string[] = []
  // If this process stalls, it leaves only after the last line end, like a reader that has read everything.
  async function leaveEarly() {
    args = await topicWith(`short-${protocol}-${++tries}`, 5, protocol)
    const member = start([...args, '--until-end'])
    member.child.stdout!.once('data', () => member.child.stdout!.destroy())
    return member.ended
  }
  await expect.poll(leaveEarly).toMatchObject({ code: 0, stderr: expect.stringContaining('the pipe was closed') })
  expect(await nextOffset(args)).toBe(0)
})
