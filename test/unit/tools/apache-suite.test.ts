import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { judge } from '../../../tools/apache-suite/judge.ts'
import { type Entry, listOf, readList } from '../../../tools/apache-suite/list.ts'
import { requireOnlyLoopback } from '../../../tools/apache-suite/namespace.ts'
import { type MethodResult, Results } from '../../../tools/apache-suite/results.ts'
import { sample } from '../../../tools/apache-suite/sample.ts'
import { methodsOfShard } from '../../../tools/apache-suite/schedule.ts'
import { resultRows } from '../../../tools/apache-suite/summary.ts'

const REFUSAL = 'Kerberos is not supported'
const kerberos: Entry = { reason: 'missing', what: 'Kerberos', failsWith: [REFUSAL], methods: { '1:A': ['a', 'b'] } }
const unsteady: Entry = { ...kerberos, reason: 'apache', isUnsteady: true }
const result = (passed: number, ...failures: string[]): MethodResult => ({
  method: '1:A#a',
  passed,
  failures,
  adaptations: [],
  seconds: 0,
})

describe('the judge', () => {
  test.for([
    ['an unlisted method whose cases all pass', 'passed', result(2), undefined],
    ['an unlisted method with one failed case', 'unexpected', result(2, 'TestAbortedException'), undefined],
    ['a method that fails as its entry says', 'listed', result(1, `no start: ${REFUSAL}`), kerberos],
    ['a listed method with another failure', 'unexpected', result(0, REFUSAL, 'TimeoutException'), kerberos],
    ['a listed method that passes', 'unexpected', result(1), kerberos],
    ['a listed method that crashes the broker', 'unexpected', result(0, `samsa crashed: x | ${REFUSAL}`), kerberos],
    ['an unsteady method that passes', 'listed', result(1), unsteady],
    ['an unsteady method with another failure', 'unexpected', result(0, 'TimeoutException'), unsteady],
  ] as const)('counts %s as %s', ([, kind, given, entry]) => {
    expect(judge(given, entry).kind).toBe(kind)
  })

  test('never accepts a method that has no result or no case', () => {
    for (const entry of [undefined, kerberos, unsteady]) {
      expect(judge(undefined, entry)).toEqual({ kind: 'unexpected', why: 'it did not run' })
      expect(judge(result(0), entry)).toEqual({ kind: 'unexpected', why: 'it did not run' })
    }
  })
})

describe('the list', () => {
  test.for([
    [{ reason: 'later' }, 'the reason must be one of'],
    [{ what: '' }, 'must name the cause'],
    [{ reason: 'deliberate' }, 'needs the page'],
    [{ isUnsteady: true }, 'only a method that fails on Apache'],
    [{ failsWith: [] }, 'needs texts'],
    [{ failsWith: [REFUSAL, 'Exception'] }, 'needs texts'],
    [{ methods: { '1:A': ['a', 'a'] } }, 'lists 1:A#a twice'],
  ] as const)('refuses an entry with %j', ([change, message]) => {
    expect(() => listOf([{ ...kerberos, ...change } as Entry])).toThrow(message)
  })

  test('has no method of the sample', () => {
    const list = readList()
    expect(sample.filter((method) => list.has(method))).toEqual([])
  })
})

test('the table counts neither listed nor unexplained methods as passed', () => {
  const table = resultRows({ methods: 10, unexplained: ['1:B#c'] }, listOf([kerberos]))
  expect(table).toContainEqual(['**pass**', '**7**'])
  expect(table).toContainEqual(['Kerberos', '2'])
  expect(table).toContainEqual(['**fail for none of these reasons**', '**1**'])
})

test('each method is in exactly one shard', () => {
  const methods = Array.from({ length: 90 }, (_, index) => `1:C${Math.floor(index / 40)}#m${index}`).sort()
  const shards = [1, 2, 3].map((index) => methodsOfShard(methods, { index, count: 3 }))
  expect(shards.flat().sort()).toEqual(methods)
  expect(Math.min(...shards.map(({ length }) => length))).toBeGreaterThan(20)
})

test('a run resumes with the latest results of its own subject and sources, also after a torn line', () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-results-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  new Results(folder, 'samsa', 'a').add(result(1))
  appendFileSync(join(folder, 'samsa.jsonl'), '{"method":"1:A#')
  new Results(folder, 'samsa', 'a').add(result(0, REFUSAL))
  new Results(folder, 'apache', 'a').add(result(2))
  new Results(folder, 'samsa', 'b').add(result(3))
  expect([...new Results(folder, 'samsa', 'a').byMethod.values()]).toEqual([result(0, REFUSAL)])
})

test.for([
  ['TimeoutException', 'passed'],
  ['samsa crashed: x', 'unexpected'],
] as const)('a pass after "%s" counts as %s, and the failure is remembered', ([failure, kind]) => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-results-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const attempt of [result(0, failure), result(1)]) new Results(folder, 'samsa', 'a').add(attempt)
  const { byMethod, everFailed } = new Results(folder, 'samsa', 'a')
  expect([judge(byMethod.get('1:A#a'), undefined).kind, ...everFailed]).toEqual([kind, '1:A#a'])
})

test('a job refuses to start with another network interface than loopback', () => {
  expect(() => requireOnlyLoopback(['lo'])).not.toThrow()
  expect(() => requireOnlyLoopback(['lo', 'eth0'])).toThrow('there is also eth0')
})
