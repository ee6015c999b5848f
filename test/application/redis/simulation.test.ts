import { beforeEach, expect, test } from 'vitest'
import { runMain } from '../../support/applications/one-process.ts'
import { NO_REDIS, redisServer } from '../../support/redis.ts'

beforeEach(({ skip }) => skip(redisServer === undefined, NO_REDIS))

const databases = "databases: { cache: { kind: 'redis' } },"
const head = `import { connect } from 'node:net'
const send = (...lines) => new Promise((resolve) => {
  connect(6379).on('error', ({ code }) => console.log(code)).on('close', resolve).resume().write([...lines, 'QUIT', ''].join('\\n'))
})`

test('commands and expiry appear in the story, and a restart keeps the data', async () => {
  const { lines, timeline, violations } = await runMain(
    `await send('AUTH secret', 'SET lock:1 me PX 3000', 'INCR visits', 'BLPOP jobs 0')
    await send('GET visits')
    await new Promise((resolve) => setTimeout(resolve, 2000))
    await send('GET lock:1', 'BLPOP other 2', 'GET lock:1')`,
    {
      head,
      fields: `${databases} eventually: { counted: ({ databases }) => databases.cache.query('GET', ['visits']) === '1' },`,
      faults: [
        {
          trigger: { on: 'step', step: 'effect', when: 'after', name: 'cache INCR visits', nth: 1 },
          strike: { kind: 'database-restart', database: 'cache', downMs: 1000 },
        },
      ],
    },
  )
  expect(violations).toEqual([])
  expect(lines.join('\n')).toMatch(/^cache: SET lock:1 me PX 3000 → OK.*ECONNREFUSED.*lock:1 → me.*lock:1 → nil/s)
  expect(timeline).toContainEqual(expect.objectContaining({ who: 'cache', what: 'expires the key lock:1' }))
})

test('a refused command ends the run with advice', async () => {
  const { violations } = await runMain("await send('MONITOR')", { head, fields: databases })
  expect(violations[0]?.message).toMatch(
    /Redis command MONITOR, which cannot be simulated; test this service in real time/,
  )
})
