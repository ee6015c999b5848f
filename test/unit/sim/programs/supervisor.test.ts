import { expect, test } from 'vitest'
import { nodeHost } from '../../../../src/campaign/node-host.ts'
import { createSimulatedMachines } from '../../../../src/sim/devices/simulated-machines.ts'
import { EventKind } from '../../../../src/sim/loop/event-kinds.ts'
import { nobody } from '../../../../src/sim/loop/event-queue.ts'
import { type RestartPolicy, Supervisor } from '../../../../src/sim/programs/supervisor.ts'
import { sleep } from '../../../../src/world/sleep.ts'

/** Supervises a process that needs 10 ms to start and 5 ms to stop. `steps` are keyed by their time in milliseconds. */
async function supervise(restart: RestartPolicy, steps: Record<number, (supervisor: Supervisor) => void>) {
  const machines = createSimulatedMachines({ seed: 1 })
  const { loop } = machines
  const log: string[] = []
  const note = (what: string) => void log.push(`${Math.floor(loop.nowUs / 1000)} ${what}`)
  const supervisor = new Supervisor({
    loop,
    node: machines.addNode({ id: 1, hostName: 'one' }),
    restart,
    async main({ world, serve }) {
      note('start')
      await sleep(world, 10)
      await serve()
      await sleep(world, 5)
    },
    onError: (error) => note(String(error)),
    onExit: note,
  })
  supervisor.restartDelayMs = 100
  for (const [atMs, step] of Object.entries({ 0: (it: Supervisor) => it.start(), ...steps })) {
    loop.scheduleAt(Number(atMs) * 1000, EventKind.harness, nobody, () => step(supervisor))
  }
  await loop.runUntil(() => false, nodeHost())
  return log
}

test('a stop during the start takes effect once the process is ready', async () => {
  expect(await supervise('always', { 3: (it) => it.stop() })).toEqual(['0 start', '15 clean', '115 start'])
})

test.each<[RestartPolicy, boolean, boolean]>([
  ['always', true, true],
  ['on-failure', true, false],
  ['never', false, false],
])('the policy %s restarts after a crash: %s, and after a clean stop: %s', async (policy, afterCrash, afterStop) => {
  const crashed = await supervise(policy, { 20: (it) => it.crash('process-kill', 30) })
  const stopped = await supervise(policy, { 20: (it) => it.stop() })
  expect([crashed.includes('50 start'), stopped.includes('125 start')]).toEqual([afterCrash, afterStop])
})

test('a power loss while the process is down is reported and does not delay the restart', async () => {
  const log = await supervise('always', {
    20: (it) => it.crash('process-kill', 30),
    30: (it) => it.crash('power-loss', 1000),
  })
  expect(log).toEqual(['0 start', '20 process-kill', '30 power-loss', '50 start'])
})

test('a retired process does not start again, even if its restart was already scheduled', async () => {
  const log = await supervise('always', { 20: (it) => it.crash('process-kill', 30), 30: (it) => it.retire() })
  expect(log).toEqual(['0 start', '20 process-kill'])
})
