import { expect, test } from 'vitest'
import { pathOfPackage, runMain } from '../support/applications/one-process.ts'

test('the story has the records that a consumer skips, and a commit whose response it never gets', async () => {
  const { lines, timeline } = await runMain(
    `if (outside.calls.push(1) > 1) return
    for (const key of 'ab') await input.send('jobs', { key, value: {} })
    const consumer = new Kafka({ brokers: bootstrap }).consumer({ groupId: 'g' })
    await consumer.subscribe({ topic: 'jobs' })
    consumer.on('consumer.fetch', () => consumer.commitOffsets([{ topic: 'jobs', partition: 0, offset: '2' }]))
    await consumer.run({ autoCommit: false, eachMessage() {} })`,
    {
      head: `import { Kafka } from ${pathOfPackage('kafkajs')}`,
      faults: [
        { trigger: { on: 'request', api: 8, nth: 1 }, client: 'asker', strike: { kind: 'process-kill', downMs: 100 } },
      ],
      fields: 'eventually: { never: () => false },',
    },
  )
  expect(lines).toContain('has no offset for jobs-0, and starts at the latest: it skips 2 records')
  expect(lines).toContain('commits offset 2 of jobs-0 for g, generation 1')
  expect(timeline.map(({ what }) => what)).toContain('group g has committed all of jobs')
})

test('a record that cannot be sent is a mistake, and not a silent loss of input', async () => {
  const { violations } = await runMain("await input.send('jobs', { value: '', headers: { a: 'b' } })")
  expect(violations[0]?.message).toMatch(/app.sim.mjs:4.*headers are not a list/)
})
