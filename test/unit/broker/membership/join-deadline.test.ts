import { describe, expect, it } from 'vitest'
import { Broker } from '../../../../src/broker/broker.ts'
import type { LogLine } from '../../../../src/broker/observe/observer.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'

/** A node that is started where none of the other controllers runs, for so long; what it said, and why it ended itself. */
async function startAlone(roles: string, settings: Readonly<Record<string, string>>, forMs: number) {
  const machine = new SimulatedMachine()
  const lines: string[] = []
  const onLogLine: LogLine = (level, message) => void lines.push(`${level}: ${message}`)
  const voters = [1, 2, 3].map((id) => `${id}@node-${id}:9093`).join(',')
  void Broker.start(machine.world, {
    listen: { host: 'node-1', port: 9092 },
    clusterId: 'MkU3OEVBNTcwNTJENDM2Qg',
    onLogLine,
    settings: { 'process.roles': roles, 'controller.quorum.voters': voters, ...settings },
  })
  const { clock, promises } = machine.machines.addNode({ id: 9, hostName: 'observer' }).startProcess()
  await machine.run(
    new Promise<void>((resolve) => {
      clock.setTimer(forMs * 1000, () => resolve(promises.mark()))
    }),
  )
  return { lines, halts: machine.halts.map(({ message }) => message) }
}

const MISSING =
  'no active controller was found; 2 of the controllers 1@node-1:9093, 2@node-2:9093, 3@node-3:9093 must run'

describe('a node that does not find its cluster', () => {
  it('logs once what it waits for, and as a broker stops after a minute with the reason', async () => {
    const early = await startAlone('broker,controller', {}, 59_000)
    expect(early.halts).toEqual([])
    expect(early.lines.filter((line) => line.includes(MISSING))).toHaveLength(1)
    const { halts } = await startAlone('broker,controller', {}, 61_000)
    expect(halts).toEqual([expect.stringContaining(`broker 1 is not registered after 60000 ms`)])
    expect(halts[0]).toContain(MISSING)
  })

  it('waits as long as initial.broker.registration.timeout.ms says', async () => {
    const { halts } = await startAlone('broker,controller', { 'initial.broker.registration.timeout.ms': '1000' }, 1_500)
    expect(halts).toEqual([expect.stringContaining('is not registered after 1000 ms')])
  })

  it('keeps waiting if it is only a controller', async () => {
    const { lines, halts } = await startAlone('controller', {}, 600_000)
    expect(halts).toEqual([])
    expect(lines.filter((line) => line.includes(MISSING))).toHaveLength(1)
  })
})

it('a broker that has joined is not stopped by the deadline later', async () => {
  const machine = new SimulatedMachine()
  const settings = { 'initial.broker.registration.timeout.ms': '1000' }
  await machine.run(Broker.start(machine.world, { listen: { host: 'node-1', port: 9092 }, settings }))
  const { clock, promises } = machine.world
  await machine.run(
    new Promise<void>((resolve) => {
      clock.setTimer(5_000_000, () => resolve(promises.mark()))
    }),
  )
  expect(machine.halts).toEqual([])
})
