import { expect, test } from 'vitest'
import { parseAvro } from '../../../../../src/services/registry/avro/parse.ts'
import { readingProblems } from '../../../../../src/services/registry/avro/reading.ts'

const parsed = (schema: unknown) => parseAvro(JSON.stringify(schema)).type
const problems = (reader: unknown, writer: unknown) => readingProblems(parsed(reader), parsed(writer))
const record = (name: string, fields: readonly object[], more: object = {}) => ({
  type: 'record',
  name,
  fields,
  ...more,
})
const colours = (symbols: readonly string[], more: object = {}) => ({ type: 'enum', name: 'Colour', symbols, ...more })

test.each([
  ['long', 'int'],
  ['double', 'long'],
  ['string', 'bytes'],
  [['null', 'double'], 'int'],
  [record('R', [{ name: 'new', aliases: ['old'], type: 'int' }]), record('R', [{ name: 'old', type: 'int' }])],
  [record('New', [], { aliases: ['a.Old'] }), record('a.Old', [])],
  [record('b.R', []), record('a.R', [])],
  [colours(['RED'], { default: 'RED' }), colours(['RED', 'BLUE'])],
  [record('R', []), record('R', [{ name: 'gone', type: 'int' }])],
])('%j reads what %j writes', (reader, writer) => {
  expect(problems(reader, writer)).toEqual([])
})

test.each([
  ['int', 'long', 'the writer has long, but the reader expects int'],
  ['int', ['null', 'int'], 'the writer has null, but the reader expects int'],
  [['null', 'int'], 'string', "the writer has string, which no branch of the reader's union can read"],
  [colours(['RED']), colours(['RED', 'BLUE']), 'lacks the symbols BLUE, and has no default'],
  [
    record('R', []),
    record('S', []),
    'the writer has record S, but the reader expects record R; add an alias to rename it',
  ],
  [
    { type: 'fixed', name: 'F', size: 4 },
    { type: 'fixed', name: 'F', size: 8 },
    'has 8 bytes, but the reader expects 4',
  ],
  [
    record('R', [{ name: 'a', type: { type: 'array', items: record('S', [{ name: 'b', type: 'int' }]) } }]),
    record('R', [{ name: 'a', type: { type: 'array', items: record('S', [{ name: 'b', type: 'string' }]) } }]),
    'a[].b: the writer has string, but the reader expects int',
  ],
  [
    record('R', [{ name: 'a', aliases: ['b'], type: 'int' }]),
    record(
      'R',
      ['a', 'b'].map((name) => ({ name, type: 'int' })),
    ),
    "a: the writer has a and b, and the aliases of the reader's field match more than one",
  ],
])('%j does not read what %j writes, with the reason', (reader, writer, problem) => {
  expect(problems(reader, writer)).toEqual([expect.stringContaining(problem)])
})

test('recursive records are compared', () => {
  const list = (value: string) =>
    record('List', [
      { name: 'value', type: value },
      { name: 'next', type: ['null', 'List'] },
    ])
  expect(problems(list('long'), list('int'))).toEqual([])
  expect(problems(list('int'), list('long'))).toEqual(['value: the writer has long, but the reader expects int'])
})

test('the list of problems is bounded for a type that is used everywhere', () => {
  const chain = (bottom: string) => {
    const types: unknown[] = [record('R0', [{ name: 'a', type: bottom }])]
    for (let index = 1; index < 40; index++) {
      types.push(
        record(
          `R${index}`,
          ['a', 'b'].map((name) => ({ name, type: `R${index - 1}` })),
        ),
      )
    }
    return record('All', [{ name: 'all', type: types }])
  }
  expect(problems(chain('int'), chain('string')).length).toBeLessThanOrEqual(50)
})
