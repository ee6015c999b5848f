/** Tries `consumer` with plans whose faults strike just before or after a call of the bank. */

import type { Order } from '../../../../course/types.d.ts'
import { apis } from '../../../protocol/apis.ts'
import type { Fault } from '../../../sim/plan/plan.ts'
import type { Scripts } from '../../engine/attempt.ts'
import type { Setup } from './books.ts'
import { runService } from './run-service.ts'

const INVALID = [
  '{"id":"order-',
  'null',
  null,
  '',
  '\xff\xfe',
  '{"customer":"A","amount":500}',
  '{"id":94,"customer":"A","amount":500}',
  '{"id":"order-95","customer":7,"amount":500}',
  '{"id":"order-96","customer":"A","amount":-500}',
  '{"id":"order-97","amount":500}',
  '{"id":"order-98","customer":"A","amount":"500"}',
  '{"id":"order-99","customer":"A","amount":0}',
]

const kill: Fault['strike'] = { kind: 'process-kill', downMs: 500 }
/** Longer than the default session, so another instance takes over meanwhile. */
const pause: Fault['strike'] = { kind: 'pause', forMs: 40_000 }

const at = (when: 'before' | 'after', nth: number, strike: Fault['strike']): Fault => ({
  id: nth,
  trigger: { on: 'step', step: 'effect', name: 'charge', when, nth },
  client: 'asker',
  strike,
})

/** The first two are equal but for their ids, and their amount is below 1. */
function ordersOf(count: number): readonly Order[] {
  return Array.from({ length: count }, (_, index) => {
    const kind = Math.max(index, 1)
    return { id: `order-${index + 1}`, customer: 'ABCD'[kind % 4]!, amount: kind === 1 ? 0.5 : 1000 + 100 * kind }
  })
}

const orders = ordersOf(12)

/** The same order in other bytes. */
const resent = ({ id, customer, amount }: Order): Order => ({ amount, customer, id })

export const scripts: Scripts = {
  charge: (attempt) => runService(attempt, { records: orders, timeouts: {}, instances: 1 }),
  crashes: (attempt) =>
    runService(attempt, { records: orders, timeouts: {}, instances: 1 }, [at('after', 3, kill), at('before', 9, kill)]),
  timeouts: (attempt) =>
    runService(
      attempt,
      {
        records: [...orders, resent(orders[4]!)],
        timeouts: { 3: 'after', 7: 'before', 8: 'before', 9: 'before', 10: 'before', 11: 'before', 12: 'before' },
        instances: 1,
      },
      [at('before', 18, kill)],
    ),
  async poison(attempt) {
    await runService(attempt, {
      records: [...orders.slice(0, 4), ...INVALID, ...orders.slice(4)],
      timeouts: { 5: 'before' },
      instances: 1,
    })
    // The process dies while its write is being retried. By then it must not have committed the record.
    const { id, trigger } = at('before', 1, kill)
    const setup = { records: [orders[4]!, INVALID[0]!], timeouts: {}, instances: 1 }
    const failingWrites = (forMs: number): Fault => ({
      id,
      trigger,
      strike: { kind: 'failing-requests', apis: [apis.produce.key], forMs },
    })
    await runService(attempt, setup, [
      failingWrites(1200),
      { id: id + 1, after: id, trigger: { on: 'time', atMs: 1000 }, client: 'billing-1', strike: kill },
    ])
    // This outlasts the retries of kafkajs, so `send` rejects.
    await runService(attempt, setup, [failingWrites(20_000)])
  },
  random(attempt) {
    const { choose } = attempt
    const side = (purpose: string) => choose.pick(purpose, ['before', 'after'])
    const sent: Setup['records'] = ordersOf(choose.between('orders', 10, 16))
    const records = [
      ...sent.toSpliced(choose.between('place', 0, 9), 0, choose.pick('invalid', INVALID)),
      choose.pick('repeated', sent),
    ]
    const timeouts = { [choose.between('timeout', 1, 10)]: side('timeout side') }
    return runService(attempt, { records, timeouts, instances: 2 }, [
      at(side('fault side'), choose.between('fault', 1, 10), choose.pick('strike', [kill, pause])),
    ])
  },
}
