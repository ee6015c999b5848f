import { expect, test } from 'vitest'
import { type DuringOptions, runDuringCommand } from '../../../src/cluster/during-command.ts'
import { withoutPosixShell } from '../../support/platform.ts'

const place = { bootstrap: [{ host: 'first', port: 1 }], topic: 'topic', leader: { host: 'leader', port: 2 } }
const never = new Promise(() => undefined)

const run = (command: string, options: Partial<DuringOptions> = {}) =>
  runDuringCommand(command, place, { input: 'ignore', stopped: never, onStop: 'leave', ...options })

test.for([
  ['test "$SAMSA_LEADER $SAMSA_BOOTSTRAP" = "leader:2 first:1"', undefined],
  ['no-such-program 2>/dev/null', 'exited with code 127 (command not found)'],
  ['kill -TERM $$', 'died of SIGTERM'],
] as const)('the result of %s is %s', async ([command, failure], { skip }) => {
  skip(...withoutPosixShell)
  expect(await run(command)).toBe(failure)
})

test('a command that outlasts the run can be left running', async ({ skip }) => {
  skip(...withoutPosixShell)
  const failure = await run('exec sleep 60', { stopped: Promise.resolve() })
  expect(process.kill(Number(/left running as process (\d+)$/.exec(failure!)![1]), 'SIGKILL')).toBe(true)
})

test('a command that outlasts the run can be terminated', async ({ skip }) => {
  skip(...withoutPosixShell)
  expect(await run('exec sleep 60', { stopped: Promise.resolve(), onStop: 'terminate' })).toMatch(/^was sent SIGTERM/)
})
