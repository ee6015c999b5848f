import { expect, it } from 'vitest'
import { Broker } from '../../../../../src/broker/broker.ts'
import { LogDirectory } from '../../../../../src/broker/log/directory/log-directory.ts'
import { guardedDisk } from '../../../../../src/broker/log/room/guarded-disk.ts'
import { Room } from '../../../../../src/broker/log/room/room.ts'
import { logRules } from '../../../../../src/broker/log/rules.ts'
import { Observer } from '../../../../../src/broker/observe/observer.ts'
import { Client } from '../../../../../src/client/client.ts'
import { appendAll, configOf } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import type { Uuid } from '../../../../../src/protocol/uuid.ts'

it.each(['idle', 'restarting'])(
  'a stop ends on a full disk whose reserve is gone, and leaves no marker that would be trusted: %s log',
  async (state) => {
    const lines: string[] = []
    const machine = new SimulatedMachine()
    const observer = new Observer(machine.world.trace, (level, message) => lines.push(`${level} ${message}`))
    const room = new Room({ ...machine.world, observer, reserveBytes: 1000 })
    const world = { ...machine.world, disk: guardedDisk(machine.world.disk, room) }
    const directory = await machine.run(LogDirectory.open({ world, observer, rules: logRules, nodeId: 1, room }))
    await machine.run(directory.start(async () => undefined))
    const log = directory.create('orders-0', 'oNQbK3Q1TxiKpGVDqZ3CQA' as Uuid, configOf({}))
    appendAll(log, [{}, {}])
    // Somebody else takes what is free, and then what the reserve gave back.
    const { disk } = machine.node
    for (let times = 0; times < 2; times++) {
      disk.othersBytes += disk.freeBytes
      expect(() => world.disk.open('quorum-state', { create: true }).append([new Uint8Array(1001)])).toThrow(/no space/)
    }
    if (state === 'restarting') void log.beginAt(5)
    await machine.run(directory.stop())
    expect(lines.at(-1)).toMatch(/^warn the disk is too full to write the clean shutdown marker/)
    expect(disk.files()).not.toContain('.kafka_cleanshutdown')
  },
)

it('a broker stops cleanly and closes its files if the checkpoint of its high watermarks does not fit', async () => {
  const machine = new SimulatedMachine()
  const listen = { host: 'node-1', port: 9092 }
  const broker = await machine.run(Broker.start(machine.world, { listen }))
  const client = new Client(machine.world, { bootstrap: [listen] })
  await machine.run(client.createTopics([{ name: 'orders', numPartitions: 1 }]))
  client.close()
  const { disk } = machine.node
  let refusals = 0
  disk.injector = ({ kind, path }) => {
    if (kind !== 'append' || !path.startsWith('replication-offset-checkpoint')) return undefined
    refusals++
    return { kind: 'full' }
  }
  await machine.run(broker.stop())
  expect(refusals).toBeGreaterThan(0)
  expect([machine.halts, disk.openFiles.size]).toEqual([[], 0])
  expect(disk.files()).toContain('.kafka_cleanshutdown')
})
