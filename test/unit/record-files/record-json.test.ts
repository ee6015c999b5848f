import { expect, test } from 'vitest'
import { recordInJson } from '../../../src/record-files/record-json.ts'

const read = (line: string) => recordInJson(Buffer.from(line))

test.each([
  '{"id":12345678901234567890,"price":1.10}',
  '{ "a": ["}", "\\\\", "\\",", {"value": 1}], "base64": "AA==" }',
  '[]',
  '1e400',
  'false',
])('the JSON value %s is sent exactly as it is written', (source) => {
  expect(read(`{"key": ${source} , "value":${source}}`)).toMatchObject({
    key: Buffer.from(source),
    value: Buffer.from(source),
  })
})

test('every field of a line is used', () => {
  const position = '"topic":"t","partition":1,"offset":2,"timestamp":3'
  expect(read(`{${position},"key":null,"value":{"base64":"/w=="},"headers":{"b":"x","1":null,"b":"y"}}`)).toEqual({
    topic: 't',
    partition: 1,
    isCopy: true,
    timestampMs: 3,
    key: null,
    value: Buffer.from([0xff]),
    headers: [
      { key: 'b', value: Buffer.from('x') },
      { key: '1', value: null },
      { key: 'b', value: Buffer.from('y') },
    ],
  })
})

test.each([
  ['{"VALUE":"v"}', 'unknown field `VALUE`; did you mean `value`?'],
  ['{"order":7}', 'unknown field `order`; the fields are topic, '],
  ['{"__proto__":{},"value":"v"}', 'unknown field `__proto__`'],
  ['{"value":"a","value":"b"}', 'the field `value` twice'],
  ['{"value":"a"}\r{"value":"b"}', 'a carriage return alone'],
  ['{}', 'no `value`'],
  ['{"value":"v","partition":"1"}', '`partition` must be'],
  ['{"value":"v","partition":-1}', '`partition` must be'],
  ['{"value":"v","offset":1.5}', '`offset` must be'],
  ['{"value":"v","topic":"a b"}', '`topic` must be'],
  ['{"value":"v","timestamp":"2026-01-01"}', '`timestamp` must be'],
  ['{"value":"v","headers":[["a",1]]}', '`headers` must be'],
  ['{"value":{"base64":"!"}}', '`value` has a `base64` that is not'],
  ['{"key":"\\ud800","value":"v"}', '`key` has half of a'],
])('%s is rejected: %s', (line, problem) => {
  expect(read(line)).toContain(problem)
})

test('a line in Latin-1 is rejected', () => {
  expect(recordInJson(Buffer.from('{"value":"Größe"}', 'latin1'))).toContain('it is not UTF-8')
})
