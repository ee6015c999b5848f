import { expect, test } from 'vitest'
import { Broker } from '../../../../src/broker/broker.ts'
import { Client } from '../../../../src/client/client.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { Channel } from '../../../../src/workloads/group-membership/channel.ts'

test('overdue operations do not flood the broker with lookups while no coordinator is available', async () => {
  const machine = new SimulatedMachine()
  const { world } = machine
  const listen = { host: 'node-1', port: 9092 }
  await machine.run(Broker.start(world, { listen, settings: { 'offsets.topic.replication.factor': '3' } }))
  const channel = new Channel({ world, client: new Client(world, { bootstrap: [listen] }) } as never)
  const heartbeat = { groupId: 'billing', generationId: 1, memberId: 'one' }
  const startMs = channel.nowMs
  for (let count = 0; count < 100; count++)
    expect(await machine.run(channel.ask('billing', apis.heartbeat, 0, heartbeat))).toBeUndefined()
  expect(channel.nowMs - startMs).toBeGreaterThan(1000)
})
