// An order passes through three services, which have the usual packages for HTTP.
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { defineSimulation } from 'samsa/sim'

const schema = JSON.stringify({ type: 'record', name: 'shop.Order', fields: [{ name: 'id', type: 'string' }] })

async function call(method, path) {
  return (await fetch(`http://gateway:3000${path}`, { method, signal: AbortSignal.timeout(10_000) })).text()
}

async function exchange(message) {
  const { WebSocket } = await import('ws')
  const socket = new WebSocket('ws://gateway:3000').on('error', () => undefined).on('open', () => socket.send(message))
  const [answer] = await once(socket, 'message', { signal: AbortSignal.timeout(10_000) }).finally(() => socket.close())
  return String(answer)
}

async function until(expected, attempt) {
  while (!expected.test(await attempt().catch(() => ''))) await sleep(2000)
}

export default defineSimulation({
  cluster: { brokers: 1, topics: ['orders'] },
  registry: { subjects: { 'orders-value': { schema } } },
  outside: () => ({}),
  processes: {
    gateway: { file: 'web/gateway.cjs' },
    relay: { file: 'web/relay.ts' },
    orders: { file: 'web/orders.ts' },
    customer: {
      faults: false,
      async main({ outside }) {
        const argon2 = await import('argon2')
        outside.hash = await argon2.hash('secret', { memoryCost: 1024 })
        await until(/^first$/, () => call('PUT', '/orders/first'))
        await until(/^second$/, () => exchange('second'))
        await until(/nodejs_heap_size_used_bytes/, () => call('GET', '/metrics'))
        outside.isDone = await argon2.verify(outside.hash, 'secret')
      },
    },
  },
  eventually: {
    'the customer has every answer': ({ outside }) => outside.isDone === true,
    'every order is announced': ({ records }) =>
      ['first', 'second'].every((id) => records('orders').some(({ value }) => Buffer.from(value).includes(id))),
  },
})
