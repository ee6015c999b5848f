import { describe, expect, test } from 'vitest'
import { lineOfValue, parseJson } from '../../../src/cli/json-text.ts'

describe('JSON that users provide', () => {
  test.each([
    ['', 'the file is empty'],
    [' \n ', 'the file is empty'],
    ['\n<!DOCTYPE html>\n<html></html>', 'line 2 begins an HTML page; save the file itself'],
    ['```json\n{}\n```\n', 'line 1 is a Markdown fence'],
    ['{}\n```\n', 'line 2 is a Markdown fence'],
    ['{\n  // why\n  "a": 1\n}', 'line 2 has a comment, which JSON does not allow'],
    ['{\r\n  "a": 1 /* why */\r\n}', 'line 2 has a comment'],
    ['{\n  "a": 1,\n}', 'line 2 has a comma before the closing }'],
    ['{ "a": [1,\r\n2,\r\n] }', 'line 2 has a comma before the closing ]'],
    ["{\n  'a': 1 }", "line 2 has ' where JSON has a straight double quote"],
    ['{ “a”: 1 }', 'line 1 has “ where JSON has a straight double quote'],
    ['{\n<<<<<<< HEAD\n}', 'line 2 is a merge conflict marker'],
    ['{\n  "a": [1, 2\n', 'the text ends too early, in line 3'],
    ['{}\n{}', 'line 2 continues after the end of the JSON value'],
    ['{ "a": 1\n  "b": 2 }', 'line 2 has "\\"" where a comma belongs'],
    ['{ "a" 1 }', 'line 1 has "1" where a colon belongs'],
    ['{ a: 1 }', 'line 1 has "a" where a name in double quotes belongs'],
    ['[1, NaN]', 'line 1 has "NaN" where a value belongs'],
    ['[1, 5s]', 'line 1 has "5s" where a value belongs'],
    ['[true; 1]', 'line 1 has ";" where a comma belongs'],
    ['seed: 4', 'line 1 has "seed" where a value belongs'],
    ['["\u0001"]', 'a string in it has a control character'],
  ])('is refused with its line and the cause: %j', (text, problem) => {
    expect(parseJson(text)).toEqual({ problem: expect.stringContaining(problem) })
  })

  test('is refused however deeply it is nested', () => {
    expect(parseJson('['.repeat(200_000))).toEqual({ problem: expect.stringContaining('thousands of brackets') })
    expect(lineOfValue(`{\n"a": ${'['.repeat(200_000)}${']'.repeat(200_000)}}`, ['a'])).toBe(2)
  })

  test('is read as JSON.parse reads it', () => {
    const value = { a: [1, -2.5e3, { b: 'x"\\\u00e9' }, []], c: {}, d: null, e: [true, false] }
    expect(parseJson(JSON.stringify(value, null, 2))).toEqual({ value })
  })

  test('gives the line of a value, or of the nearest enclosing value if it is missing', () => {
    const text = JSON.stringify({ a: 1, topics: [{ name: 'x' }, { name: '' }] }, null, 2).replaceAll('\n', '\r\n')
    expect(text.split('\r\n')[lineOfValue(text, ['topics', 1, 'name']) - 1]).toBe('      "name": ""')
    expect(lineOfValue(text, ['topics', 1, 'partitions'])).toBe(lineOfValue(text, ['topics', 1]))
    expect(lineOfValue(text, ['nodes'])).toBe(1)
  })
})
