// The simulation that all sample services share. The variable BUG selects a mistake.
import { defineSimulation } from 'samsa/sim'

const ORDERS = 20

export function payments({ startBilling, startShop, restart }) {
  return defineSimulation({
    cluster: { brokers: 3, topics: { payments: { partitions: 3 } } },
    outside: () => ({ charges: [], keys: new Set() }),
    processes: {
      billing: {
        count: 2,
        restart,
        main: ({ bootstrap, outside: { charges, keys }, effect }) =>
          startBilling({
            brokers: bootstrap,
            bug: process.env.BUG,
            isCharged: (id) => effect('look up', () => charges.includes(id)),
            charge: (id, key) =>
              effect('charge', () => {
                if (!keys.has(key)) charges.push(id)
                if (key !== undefined) keys.add(key)
              }),
          }),
      },
      shop: { faults: false, main: ({ bootstrap }) => startShop({ brokers: bootstrap, orders: ORDERS }) },
    },
    always: {
      'no payment is charged twice': ({ outside }) => new Set(outside.charges).size === outside.charges.length,
    },
    eventually: {
      'every payment is charged': ({ outside, records }) =>
        records('payments').every(({ key }) => outside.charges.includes(Buffer.from(key).toString())),
    },
    sometimes: { 'all orders are charged': ({ outside }) => outside.charges.length === ORDERS },
  })
}
