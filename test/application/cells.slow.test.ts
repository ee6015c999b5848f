/** Cells whose damage comes late, and a service that does nothing. `cells.test.ts` has each kind of cell. */

import { expect, test } from 'vitest'
import { right, searched } from './cell-search.ts'

test("a loss that outlasts a client's retries reaches the code that handles its error", async () => {
  const client = 'const again = (...args) => fetch(...args).catch(() => fetch(...args)).catch(() => fetch(...args))\n'
  const service = right.replace('await fetch', 'await again')
  const dropping = service.replace('order.id })', 'order.id }).catch(() => ({}))\nif (ok === undefined) return')
  const tryCell = await searched(client + dropping)
  expect(await tryCell('billing: POST bank.example/charges, lose-response')).toBe('passed')
  expect(await tryCell('billing: POST bank.example/charges, lose-retries')).toBe('LOST: the topic invoices')
}, 60_000)

test('an effect that comes minutes after the commit is compared too', async () => {
  const tryCell = await searched(
    right.replace('await producer.send(', 'setTimeout((record) => producer.send(record), 200_000, '),
  )
  expect(await tryCell('billing: commit offsets, kill-after')).toBe('LOST: the topic invoices')
}, 60_000)

test('a sample on which the service does not act tests nothing', async () => {
  await expect(searched(right, { sample: '{"value": "no JSON {n}"}' })).rejects.toThrow(
    /^NOT TESTED: .*the input changes no topic/,
  )
}, 60_000)
