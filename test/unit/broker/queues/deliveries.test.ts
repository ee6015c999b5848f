/** Random fetches, acknowledgements, failed writes and closed sessions, over a log with gaps. */

import fc from 'fast-check'
import { expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { queueSettingsOf } from '../../../../src/broker/config/queue-settings.ts'
import { Deliveries, type DeliveriesHost } from '../../../../src/broker/queues/deliveries.ts'
import { type Outcome, outcomeOf, SUCCESS } from '../../../../src/broker/queues/outcome.ts'
import { queueRules } from '../../../../src/broker/queues/rules.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { batchOf } from '../../../support/broker/log-fixture.ts'
import { SimulatedMachine } from '../../../support/worlds/simulated-machine.ts'

const bases = [2, 5, 8, 13, 16, 2 ** 40]
const offsets = bases.flatMap((base) => [base, base + 1, base + 2])
const batches = Buffer.concat(bases.map((baseOffset) => batchOf({ baseOffset, values: ['a', 'b', 'c'] })))
const settings = { ...queueSettingsOf(new BrokerSettings(), new Map()), inFlightMax: 10 }
const { clock } = new SimulatedMachine().world

const step = fc.record({
  act: fc.constantFrom('fetch', 'ack', 'ack', 'ack', 'stored', 'failed', 'close'),
  member: fc.constantFrom('ann', 'bob'),
  size: fc.integer({ min: 1, max: 4 }),
  distance: fc.nat(6),
  type: fc.nat(4),
})

it('every record is delivered until it is accepted, rejected or at its limit, and never afterwards', () => {
  const property = fc.property(fc.array(step, { minLength: 60, maxLength: 90 }), (steps) => {
    const writes: (((outcome: Outcome) => void) | undefined)[] = []
    const counts = new Map(offsets.map((offset) => [offset, 0]))
    const finished = new Set<number>()
    const host: DeliveriesHost = {
      clock,
      rules: queueRules,
      log: { startOffset: 0 },
      settings: () => settings,
      report: () => undefined,
      freed: () => undefined,
      store: (_ranges, done) => writes.push(done),
    }
    const deliveries = new Deliveries(host, 0, [])
    const fetch = (member: string, maxRecords: number, isStrict: boolean): void => {
      const read = { offset: deliveries.fetchOffset, batches, aborted: [] }
      for (const range of deliveries.acquire({ member, maxRecords, isStrict, batchSize: 2 }, read).acquiredRecords) {
        for (let offset = range.firstOffset; offset <= range.lastOffset; offset++) {
          expect([finished.has(offset), counts.get(offset)]).toEqual([false, range.deliveryCount - 1])
          counts.set(offset, range.deliveryCount)
        }
      }
    }
    const ack = (member: string, firstOffset: number, lastOffset: number, type: number): void =>
      deliveries.acknowledge(member, [{ firstOffset, lastOffset, type }], (outcome) => {
        if (outcome === SUCCESS && type !== 2 && type !== 4) finished.add(firstOffset).add(lastOffset)
      })
    for (const { act, member, size, distance, type } of steps) {
      const offset = deliveries.inFlight.startOffset + distance
      if (act === 'fetch') fetch(member, size, type < 2)
      else if (act === 'ack') ack(member, offset, offset + (size % 2), type)
      else if (act === 'close') deliveries.release(member)
      else writes.shift()?.(act === 'stored' ? SUCCESS : outcomeOf(errorCode.COORDINATOR_NOT_AVAILABLE))
      deliveries.checkBetweenEvents()
    }
    for (const done of writes) done?.(SUCCESS)
    deliveries.release('bob')
    for (let round = 0; round < 100; round++) {
      fetch('ann', 100, false)
      deliveries.release('ann')
    }
    expect(offsets.filter((offset) => !finished.has(offset) && counts.get(offset) !== 5)).toEqual([])
    expect([deliveries.inFlight.startOffset, deliveries.inFlight.completeCount]).toEqual([2 ** 40 + 3, 0])
  })
  fc.assert(property, { seed: 932 })
})
