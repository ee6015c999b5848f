/** "Going on without the damaged records" in docs/running/recovery.md. The night tests follow the rest of that page. */

import { expect, test } from 'vitest'
import { asWritten, nodesInTests, valuesIn, valuesOf } from './recovery-steps.ts'

const { startSingle } = nodesInTests()

test('a compacted topic with one damaged replica is read and compacted again, and keeps its settings', async () => {
  const node = await startSingle('data', { 'log.cleaner.backoff.ms': '100' })
  const held = { 'min.compaction.lag.ms': '3600000', 'internal.segment.bytes': '500' }
  const configs = { 'cleanup.policy': 'compact', 'retention.ms': '1', ...held }
  await node.withClient((client) => client.createTopics([{ name: 'orders', numPartitions: 2, configs }]))
  await node.write(valuesIn(0, 31))
  await node.process.stop()
  node.damage('orders-0', 13)
  await node.start().ready()
  await node.logs(/orders-0.*offset 13 cannot be read, and reading can resume at offset 14/)

  const reset = await node.succeed(asWritten('samsa groups reset billing --topic orders --partition 0 --to 14'))
  expect(reset).toMatch(/^TOPIC .*\norders +0 +14\n$/)
  const before = await node.run(
    asWritten('samsa consume orders --partition 0 --until-end --isolation-level read_committed --format json'),
  )
  expect([before.code, valuesOf(before.stdout)]).toEqual([1, valuesIn(0, 13)])
  await node.withClient((client) => client.setTopicConfigs('orders', { 'min.compaction.lag.ms': null }))
  await node.logs(/orders-0 is no longer compacted/)

  const settings = () => node.withClient((client) => client.describeTopicConfigs(['orders']))
  const settingsBefore = await settings()
  const deletion = asWritten('samsa topics delete-records orders --partition 0 --below 14')
  expect(await node.run(deletion)).toMatchObject({ code: 1, stderr: expect.stringContaining('add --compacted') })
  expect(await node.succeed([...deletion, '--compacted'])).toMatch(/^ +0 +14$/m)
  await node.logs(/orders-0 is compacted again/)
  expect(await node.read()).toEqual(valuesIn(27, 31))
  expect(await settings()).toEqual(settingsBefore)
})
