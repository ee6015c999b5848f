import { expect, test } from 'vitest'
import { nodeHost } from '../../../../src/campaign/node-host.ts'
import type { Fault, Plan } from '../../../../src/sim/plan/plan.ts'
import { CheckFailed } from '../../../../src/sim/programs/check-failed.ts'
import type { Program } from '../../../../src/sim/programs/program.ts'
import { simulate } from '../../../../src/sim/run/simulate.ts'

const planWith = (faults: readonly Fault[]): Plan => ({
  version: 2,
  profile: 'default',
  seed: 1,
  mutant: null,
  nodes: [{ id: 1, roles: ['controller', 'broker'] }],
  settings: {},
  network: {},
  disk: {},
  clock: {},
  workload: 'billing',
  topics: [{ name: 'receipts', partitions: 1, settings: {} }],
  operations: [],
  faults,
})

/** Charges a customer and then writes the receipt, so that a crash in between charges twice. */
const billing = (incarnationsThatThrow = 0): Program => ({
  name: 'billing',
  start() {
    let charges = 0
    return {
      processes: [
        {
          name: 'billing-1',
          restart: 'on-failure',
          async main(machine) {
            if (machine.world.incarnation <= incarnationsThatThrow) throw new Error('the bank is unreachable')
            charges++
            await machine.sleep(100)
            await machine.client().producer().send({ topic: 'receipts', partition: 0, value: 'paid' })
          },
        },
      ],
      finalCheck: {
        name: 'auditor',
        async main() {
          if (charges !== 1) throw new CheckFailed('one charge', `the customer was charged ${charges} times`)
        },
      },
    }
  },
})

test('a plan runs a program that is in no table', async () => {
  const { violations, coverage } = await simulate(planWith([]), nodeHost(), { programs: [billing()] })
  expect(violations).toEqual([])
  expect(coverage.get('Produce requests')).toBe(1)
})

test('a fault kills a process of such a program, and its final check reports the consequence', async () => {
  const kill: Fault = {
    id: 1,
    client: 'billing-1',
    trigger: { on: 'time', atMs: 50 },
    strike: { kind: 'process-kill', downMs: 10 },
  }
  const { violations } = await simulate(planWith([kill]), nodeHost(), { programs: [billing()] })
  expect(violations).toMatchObject([
    { kind: 'safety', invariant: 'one charge', message: 'the customer was charged 2 times' },
  ])
})

test('an uncaught error restarts a process with the policy on-failure, and the timeline shows it', async () => {
  const { violations, timeline } = await simulate(planWith([]), nodeHost(), { programs: [billing(1)], record: true })
  expect(violations).toEqual([])
  const own = timeline.filter(({ who }) => who === 'billing-1').map(({ what }) => what)
  expect(own).toEqual(['exits: Error: the bank is unreachable', 'restarts'])
})

test('a plan that names a program that was not given is refused', async () => {
  await expect(simulate(planWith([]), nodeHost())).rejects.toThrow(/workload.*billing/)
})
