import { describe, expect, test } from 'vitest'
import { simplerFaults } from '../../../../src/faults/simpler.ts'
import { Chooser } from '../../../../src/sim/draws/chooser.ts'
import { KeyedDraws } from '../../../../src/sim/draws/keyed-draws.ts'
import { drawOfKind, faultKinds, kindOf, type Strike } from '../../../../src/sim/faults/kinds/table.ts'
import { problemOf } from '../../../../src/world/checks.ts'

const scope = { nodes: [1, 2, 3], brokers: [2, 3], topics: [{ name: 'orders', partitions: 2 }], replicationFactor: 2 }
const draws = new KeyedDraws(1)
const choose = new Chooser((purpose, ordinal, below) => draws.of(purpose, 0, 0).below(below, ordinal))

/** The length of the longest sequence of simplifications, each of which must be valid. */
function shrinkDepth(strike: Strike, depth = 0): number {
  const { fields } = kindOf(strike)
  expect(['kind', ...Object.keys(fields)]).toEqual(expect.arrayContaining(Object.keys(strike)))
  for (const [name, field] of Object.entries(fields)) expect(problemOf(field, strike[name as 'kind'])).toBeUndefined()
  return depth > 10 ? depth : Math.max(depth, ...simplerFaults(strike).map((each) => shrinkDepth(each, depth + 1)))
}

test.each(faultKinds)('the fault kind $kind has an effect', ({ inject, onDisk, onMessage, onRequest, onCall }) => {
  expect(inject ?? onDisk ?? onMessage ?? onRequest ?? onCall).toBeDefined()
})

describe.each(faultKinds.filter(({ draw }) => draw !== undefined))('the fault kind $kind', ({ kind, describe }) => {
  const drawn = choose.several('strikes', 6, 6, (each) => drawOfKind(kind, each, scope))

  test('draws valid faults, which shrink to valid faults in a few steps', () => {
    for (const strike of drawn) expect(shrinkDepth(strike)).toBeLessThan(10)
  })

  test('has a description', () => {
    for (const strike of drawn) {
      expect(describe(strike, { name: 'node-2', of: ' of node-2' })).toMatch(/^(?!.*undefined)[a-z].* [a-z]/)
    }
  })
})

test('a power loss shrinks to a kill first, and then to shorter times', () => {
  expect(simplerFaults({ kind: 'power-loss', downMs: 500 })).toEqual([
    { kind: 'process-kill', downMs: 500 },
    { kind: 'power-loss', downMs: 1 },
    { kind: 'power-loss', downMs: 100 },
  ])
})
