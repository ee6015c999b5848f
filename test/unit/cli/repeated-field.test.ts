import { expect, test } from 'vitest'
import { repeatedField } from '../../../src/cli/json-text.ts'

test('a field is repeated only if it occurs twice in the same object', () => {
  expect(repeatedField('{"a": {"a": 1, "b": {}}, "b": [{"a": 1}, {"a": 2}], "c": {"a": 1}}')).toBeUndefined()
  expect(repeatedField('{"a": [{}, {"b": {"c": 1},\n"\\u0062": 2}]}')).toEqual({ path: ['a', 1, 'b'], line: 2 })
})

test('a string with millions of escapes does not overflow the stack', () => {
  expect(repeatedField(`{"a": ${JSON.stringify('\n'.repeat(4_000_000))}, "a": 1}`)?.path).toEqual(['a'])
})
