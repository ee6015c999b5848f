import { expect, test } from 'vitest'
import { disrupt } from '../../../../src/bench/sustained/disruption.ts'

const address = { host: '127.0.0.1', port: 1 }
const afterTheRun = (atMs: number) =>
  disrupt(
    { atMs, command: 'exit 0' },
    { bootstrap: [address], leader: address, topic: 'topic', originMs: Date.now() - 1000 },
    AbortSignal.abort(),
  )

test('a command that was due but never started is a failure', async () => {
  expect(await afterTheRun(500)).toMatchObject({ failure: 'it was not started in time' })
})

test('a run that is interrupted before its command is due has no mark', async () => {
  expect(await afterTheRun(3_600_000)).toBeUndefined()
})
