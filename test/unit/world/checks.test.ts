import { expect, test } from 'vitest'
import { anyText, integer, listOf, object, oneKindOf, oneOf, problemOf } from '../../../src/world/checks.ts'

const shape = oneKindOf('kind', { line: { lengthMs: integer(0) }, text: { words: listOf(oneOf('yes', 'no'), 2) } })
const check = object({ shape }, { password: anyText })
const line = { kind: 'line', lengthMs: 1 }

test.for<[string, unknown, unknown[]]>([
  ['shape.Kind is unknown; did you mean kind?', { Kind: 'line' }, ['Kind']],
  ['shape.kind is missing; it must be one of line, text', { lengthMs: 1 }, ['kind']],
  ['shape.kind must be one of line, text, not "lien"; did you mean line?', { kind: 'lien', other: 1 }, ['kind']],
  ['shape.length is unknown; did you mean lengthMs?', { kind: 'line', length: 1 }, ['length']],
  ['shape["a\\nb"] is unknown; it may have: kind, lengthMs', { ...line, 'a\nb': 1 }, ['a\nb']],
  ['shape.words has 3 items; the limit is 2', { kind: 'text', words: ['no', 'no', 'no'] }, ['words']],
  ['shape.words[1] must be one of yes, no, not null', { kind: 'text', words: ['no', null] }, ['words', 1]],
  ['shape must be an object, not bytes', new Uint8Array(1), []],
])('%s', ([problem, given, at]) => {
  expect(problemOf(check, { shape: given })).toEqual({ at: ['shape', ...at], problem })
})

test('a message does not show what is inside a list or an object', () => {
  for (const password of [['secret'], { value: 'secret' }]) {
    expect(problemOf(check, { shape: line, password })?.problem).toMatch(/^password must be a string(?!.*secret)/)
  }
})

test('an unknown field that is undefined is refused in an argument, but is no part of a JSON document', () => {
  const value = { shape: line, pasword: undefined }
  expect(problemOf(check, value)).toBeUndefined()
  expect(problemOf(check, value, [], 'a login')?.problem).toBe('a login has no field pasword; did you mean password?')
})
