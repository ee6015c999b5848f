/** Each kind of cell finds its bug in a service without a written check, and the right service passes it. */

import { expect, test } from 'vitest'
import { right, searched } from './cell-search.ts'

const bugs = [
  [
    'order.id }',
    'String(Math.random()) }',
    'billing: POST bank.example/charges, kill-after',
    'DOUBLED: the requests to bank.example/charges',
  ],
  ['order.id }', 'String(Math.random()) }', 'input: orders, twice', 'DOUBLED: the requests to bank.example/charges'],
  [
    "throw new Error('refused')",
    'return',
    'billing: POST bank.example/charges, refuse',
    'LOST: the requests to bank.example/charges, the topic invoices',
  ],
  ['await producer.send', 'producer.send', 'billing: send to invoices, hold-and-kill', 'LOST: the topic invoices'],
  ['catch { return undefined }', 'finally {}', 'input: orders, undecodable', 'STUCK: a record cannot be decoded'],
  [
    'fromBeginning: true',
    'fromBeginning: false',
    'input: orders, no-offsets',
    'LOST AT A FIRST DEPLOYMENT: a new group skips older records',
  ],
  ['process.exit(1)', 'undefined', 'billing: Fetch requests, UNKNOWN_SERVER_ERROR', 'STUCK: a consumer has stopped'],
] as const

test('a service with seven bugs has each found at its cell', async () => {
  const tryCell = await searched(bugs.reduce<string>((text, [from, to]) => text.replace(from, to), right))
  const found = []
  for (const [, , cell] of bugs) found.push(await tryCell(cell))
  expect(found).toEqual(bugs.map(([, , , finding]) => finding))
}, 60_000)

test('without them it passes those cells, although its records have random ids and times', async () => {
  const tryCell = await searched(right)
  for (const [, , cell] of bugs) expect([cell, await tryCell(cell)]).toEqual([cell, 'passed'])
  expect(await tryCell('billing: POST bank.example/charges, lose-retries')).toBe('passed')
}, 60_000)
