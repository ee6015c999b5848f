import { expect, test } from 'vitest'
import { LogDirectory } from '../../../../src/broker/log/directory/log-directory.ts'
import { logRules } from '../../../../src/broker/log/rules.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { soleVoter, startQuorum } from '../sole-voter.ts'

test('a sole voter that stops between two slices of a delivery does not become active again', async () => {
  const machine = new SimulatedMachine()
  const { world } = machine
  const observer = new Observer(world.trace)
  const directory = await machine.run(LogDirectory.open({ world, observer, rules: logRules, nodeId: 1 }))
  const quorum = soleVoter(world, observer, directory)
  await machine.run(directory.start(() => startQuorum(world, quorum)))
  const events: string[] = []
  quorum.listen({
    committed: () => events.push('committed'),
    elected: () => events.push('elected'),
    resigned: () => events.push('resigned'),
  })
  const records = Array.from({ length: 1000 }, () => ({ type: 'NoOpRecord', version: 0 }) as const)
  for (let batch = 0; batch < 4; batch++) quorum.append(records, quorum.leader.epoch)
  while (events.length < 2) await machine.runEvents(1)
  quorum.stop(() => undefined)
  await machine.runAll()
  expect(events.slice(events.indexOf('resigned'))).toEqual(['resigned'])
})
