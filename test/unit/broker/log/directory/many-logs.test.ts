/** Periodic tasks over many logs, measured in operations. `npm run test:long log-scale` measures them in time. */

import { describe, expect, it, vi } from 'vitest'
import { partitionRecord, topicIdOf } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { keyed } from '../../../../support/broker/cleaner-fixture.ts'
import { PartitionFixture } from '../../handlers/partition-fixture.ts'

const LOGS = 100

async function brokerWithLogs(policy: string): Promise<PartitionFixture> {
  const broker = await PartitionFixture.start({ 'cleanup.policy': policy, 'internal.segment.bytes': '200' })
  broker.commit(...Array.from({ length: LOGS - 1 }, (_, index) => partitionRecord(topicIdOf(1), index + 1)))
  await broker.pass(1000)
  for (const partition of broker.partitions.all()) {
    for (const record of ['a=1', 'a=2', 'a=3']) partition.asLeader.append(keyed(record))
  }
  await broker.pass(1000)
  return broker
}

const logsOf = ({ partitions }: PartitionFixture) => [...partitions.all()].map(({ log }) => log)

describe('the cleaner', () => {
  it('neither scans nor checkpoints all logs for each log that it cleans', async () => {
    const broker = await brokerWithLogs('compact')
    const renames = vi.spyOn(broker.machine.world.disk, 'rename')
    const scans = vi.spyOn(logsOf(broker).at(-1)!, 'lastStableOffset')
    broker.partitions.startHousekeeping()
    await broker.pass(29_000)
    expect(logsOf(broker).map(({ cleanedTo }) => cleanedTo)).toEqual(Array(LOGS).fill(2))
    expect(scans.mock.calls.length).toBeLessThan(10)
    expect(renames.mock.calls.filter(([, to]) => to.endsWith('offset-checkpoint')).length).toBeLessThan(20)
    const checkpoint = new TextDecoder().decode(broker.machine.peek('cleaner-offset-checkpoint'))
    expect(checkpoint.match(/^\w\S* \d+ 2$/gm)).toHaveLength(LOGS)
  })
})

describe('retention', () => {
  it('rolls and deletes the segments of a few logs in each event', async () => {
    const broker = await brokerWithLogs('delete')
    const { events, machines } = broker.machine
    let seen = events.length
    let most = 0
    machines.loop.afterEvent = () => {
      const touched = events.slice(seen).filter(({ type }) => type === 'SegmentRolled' || type === 'SegmentDeleted')
      most = Math.max(most, touched.length)
      seen = events.length
    }
    broker.partitions.startHousekeeping()
    await broker.pass(400_000)
    expect(logsOf(broker).map(({ segments }) => segments[0]!.baseOffset)).toEqual(Array(LOGS).fill(3))
    expect(most).toBeLessThanOrEqual(20)
  })
})
