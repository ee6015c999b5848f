import { expect, test } from 'vitest'
import { pathOfPackage, runMain } from './one-process.ts'

test('the story has the records that a consumer skips, and a commit whose response it never gets', async () => {
  const { lines, timeline } = await runMain(
    `for (const key of 'ab') await input.send('jobs', { key, value: {} })
    const consumer = new Kafka({ brokers: bootstrap }).consumer({ groupId: 'g' })
    await consumer.subscribe({ topic: 'jobs' })
    consumer.on('consumer.fetch', () => {
      consumer.commitOffsets([{ topic: 'jobs', partition: 0, offset: '2' }])
      setImmediate(() => process.kill(process.pid, 'SIGKILL'))
    })
    await consumer.run({ autoCommit: false, eachMessage() {} })`,
    {
      head: `import { Kafka } from ${pathOfPackage('kafkajs')}`,
      process: "restart: 'never',",
      others: 'other: { main: () => setTimeout(() => {}, 30_000) },',
      fields: 'eventually: { never: () => false },',
    },
  )
  expect(lines).toContain('has no offset for jobs-0, and starts at the latest: it skips 2 records')
  expect(lines.slice(-2)).toEqual(['exited on SIGKILL', 'commits offset 2 of jobs-0 for g, generation 1'])
  expect(timeline.map(({ what }) => what)).toContain('group g has committed all of jobs')
})
