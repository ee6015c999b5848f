import { expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { queueSettingsOf } from '../../../../src/broker/config/queue-settings.ts'
import { Deliveries, type DeliveriesHost } from '../../../../src/broker/queues/deliveries.ts'
import { queueRules } from '../../../../src/broker/queues/rules.ts'
import { batchOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'

it('a gap of any size is skipped, also while earlier records are in flight', () => {
  const batches = Buffer.concat([2, 2 ** 40].map((baseOffset) => batchOf({ baseOffset, values: ['a', 'b', 'c'] })))
  const settings = { ...queueSettingsOf(new BrokerSettings(), new Map()), deliveryLimit: 2 }
  const host: DeliveriesHost = {
    clock: new SimulatedMachine().world.clock,
    rules: queueRules,
    log: { startOffset: 0 },
    settings: () => settings,
    report: () => undefined,
    freed: () => undefined,
    store: () => undefined,
  }
  const deliveries = new Deliveries(host, 0, [])
  const demand = { member: 'ann', maxRecords: 100, isStrict: false, batchSize: 100 }
  const delivered = Array.from({ length: 4 }, () => {
    const { acquiredRecords } = deliveries.acquire(demand, { offset: deliveries.fetchOffset, batches, aborted: [] })
    deliveries.release('ann')
    deliveries.checkBetweenEvents()
    return acquiredRecords.map(({ firstOffset }) => firstOffset)
  })
  expect(delivered).toEqual([[2], [2], [2 ** 40], [2 ** 40]])
  expect([deliveries.inFlight.startOffset, deliveries.inFlight.completeCount]).toEqual([2 ** 40 + 3, 0])
})
