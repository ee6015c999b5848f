import { expect, test } from 'vitest'
import { DEPTH_MAX, jsonText, parseJson, sortedJson } from '../../../../src/services/registry/json.ts'

test('a round trip keeps digits, the order of keys, and keys such as __proto__', () => {
  const text = '{"b":9223372036854775807,"10":1.50,"2":[1e5,-0,true,null],"__proto__":{"é":"\\n\\u0007"}}'
  expect(jsonText(parseJson(text))).toBe(text)
  expect(jsonText(parseJson(' { "a" : [ 1 , "x" ] , "b" : { } } '))).toBe('{"a":[1,"x"],"b":{}}')
})

test('equivalent documents get the same normal form', () => {
  const texts = ['{"a":1.0,"b":{"d":100,"c":2}}', '{"b":{"c":2,"d":1e2},"a":1}']
  expect(texts.map((text) => jsonText(sortedJson(parseJson(text))))).toEqual(
    Array(2).fill('{"a":1,"b":{"c":2,"d":100}}'),
  )
  expect(jsonText(sortedJson(parseJson('9223372036854775807')))).toBe('9223372036854775807')
})

test.each([
  ['', 'line 1: expected a value, but found the end of the text'],
  ['{"a":1,\n"b" 2}', 'line 2: expected a colon, but found "2}"'],
  ['{"a":1,}', 'expected a key in double quotes'],
  ['[1 2]', 'expected a comma or ]'],
  ['[01]', 'expected a value'],
  ['{} {}', 'expected the end of the text'],
  ['"a\tb"', 'escape line breaks, tabs and backslashes'],
  ['/* a */ 1', 'expected a value'],
  ['NaN', 'expected a value'],
  ['['.repeat(DEPTH_MAX + 2), 'nested deeper than 1000 levels'],
])('%j is refused with the place and the reason', (text, problem) => {
  expect(() => parseJson(text)).toThrow(problem)
})

test('as in Jackson, the last value of a repeated key counts, at the position of the first', () => {
  expect(jsonText(parseJson('{"a":1,"b":2,"a":3}'))).toBe('{"a":3,"b":2}')
})

test('comments and non-numbers are accepted if the dialect has them', () => {
  const commented = '/* licence */ [1, // one\r "/* two */" /**/] // end'
  expect(jsonText(parseJson(commented, { allowsComments: true }))).toBe('[1,"/* two */"]')
  expect(() => parseJson('1 /* open', { allowsComments: true })).toThrow('a comment that ends with */')
  expect(jsonText(parseJson('[NaN,+INF,-Infinity]', { allowsNonNumbers: true }))).toBe('["NaN","Infinity","-Infinity"]')
})
