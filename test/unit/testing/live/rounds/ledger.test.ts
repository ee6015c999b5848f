import { expect, test } from 'vitest'
import { Ledger } from '../../../../../src/testing/live/rounds/ledger.ts'

/** Six inputs from a sample of two lines. */
function ledgerOf(prefix = 'order-') {
  const ledger = new Ledger()
  const inputs = Array.from({ length: 6 }, (_, index) => ledger.add(`${prefix}${ledger.nextNumber}`, index % 2))
  const credit = (key: string, value = '', header = '') =>
    ledger.credit({
      topic: 'invoices',
      key: Buffer.from(key),
      value: Buffer.from(value),
      headers: [{ key: 'cause', value: Buffer.from(header) }],
    })
  const write = (index: number, ...values: readonly string[]): void => {
    for (const value of values) credit(inputs[index]!.name, value)
  }
  return { ledger, inputs, credit, write }
}

test.for<[string, [string, string?, string?], number[]]>([
  ['its key, whatever its value names', ['order-1001002', 'after order-1001001'], [2]],
  ['a changed key', ['INVOICE/1001003/a'], [3]],
  ['a key with further digits', ['order-100100301'], [3]],
  ['its value', ['alice', '{"order":1001001}'], [1]],
  ['a list in its value', ['', 'order-1001001,order-1001004,order-1001001'], [1, 4]],
  ['a header', ['alice', '30', 'order-1001005'], [5]],
  ['a binary string that a digit follows', ['', '\0\0\0\0\x01\x0e10010022'], [2]],
  ['nothing, if the number is part of a timestamp', ['', '{"at":1791001002123}'], []],
  ['nothing, if no input has the number', ['order-1001006'], []],
])('an output is traced by %s', ([, output, expected]) => {
  const { inputs, credit } = ledgerOf()
  expect(credit(...output).map((input) => inputs.indexOf(input))).toEqual(expected)
})

test('a key that is only a number is not found inside a longer number', () => {
  expect(ledgerOf('').credit('10010021')).toEqual([])
})

test('a filter loses nothing, and a repeated part of a fan-out does not hide a lost one', () => {
  const { ledger, inputs, write } = ledgerOf()
  for (const index of [0, 2]) write(index, 'a', 'b')
  expect(ledger.learn(inputs.slice(0, 4), true)).toBeUndefined()
  write(4, 'a', 'a')
  write(0, 'b')
  expect(ledger.outputsPerLine).toEqual([2, 0])
  expect(inputs.filter(ledger.lacksOutput).map(ledger.describe)).toEqual(['order-1001004 has 1 different instead of 2'])
  expect(inputs.filter(ledger.isRepeated).map(ledger.describe)).toEqual(['order-1001000 has 3 instead of 2'])
})

test('a line with varying outputs can be judged only at least once, and only if it always has some', () => {
  const { ledger, inputs, write } = ledgerOf()
  write(0, 'a', 'b')
  write(2, 'a', 'b', 'c')
  expect(ledger.learn(inputs, false)).toEqual([inputs[4], inputs[2]])
  expect(ledger.learn(inputs.slice(0, 4), true)).toEqual([inputs[0], inputs[2]])
  expect([ledger.learn(inputs.slice(0, 4), false), ledger.outputsPerLine]).toEqual([undefined, [1, 0]])
})

test('an output is traced by a Long, also in the key of a window', () => {
  const { ledger, inputs } = ledgerOf('')
  const key = Buffer.alloc(16)
  key.writeBigInt64BE(1001003n)
  for (const length of [8, 16])
    expect(ledger.credit({ topic: 'a', key: key.subarray(0, length), value: null, headers: [] })).toEqual([inputs[3]])
})

test('a repeated output in one topic does not hide a lost one in another, but a dead letter excuses it', () => {
  const { ledger, inputs } = ledgerOf()
  const output = (index: number, topic: string, value = '') => {
    return { topic, key: Buffer.from(inputs[index]!.name), value: Buffer.from(value), headers: [] }
  }
  for (const topic of ['invoices', 'receipts']) ledger.credit(output(0, topic))
  ledger.learn(inputs.slice(0, 1), false)
  for (const time of ['1', '2']) ledger.credit(output(2, 'invoices', time))
  ledger.park(output(4, 'errors'))
  expect(inputs.filter(ledger.lacksOutput).map(ledger.describe)).toEqual(['order-1001002 has none in receipts'])
})

test('a UUID that is the key of an output names its input, unless inputs share it', () => {
  const { inputs, credit } = ledgerOf()
  const [order, customer] = ['1', '2'].map((digit) => `${digit}bcdefab-7b1e-4c1a-9d2f-6e5a4b3c2d1e`) as [string, string]
  credit(order, 'order-1001001')
  for (const value of ['order-1001002', 'order-1001003']) credit(customer, value)
  expect([credit('', `{"paid":"${order}"}`), credit(customer)]).toEqual([[inputs[1]], []])
})
