import { describe, expect, test } from 'vitest'
import { checkedElsewhere, object } from '../../../../src/sim/checks/checks.ts'
import { Chooser } from '../../../../src/sim/draws/chooser.ts'
import { KeyedDraws } from '../../../../src/sim/draws/keyed-draws.ts'
import { faultKinds, kindOf, type Strike, simplerStrikes } from '../../../../src/sim/faults/kinds/table.ts'

const scope = { nodes: [1, 2, 3], brokers: [2, 3], topics: [{ name: 'orders', partitions: 2 }], replicationFactor: 2 }
const draws = new KeyedDraws(1)
const choose = new Chooser((purpose, ordinal, below) => draws.of(purpose, 0, 0).below(below, ordinal))

const problemOf = (strike: Strike) => object({ kind: checkedElsewhere, ...kindOf(strike).fields })(strike, [])

/** The length of the longest sequence of simplifications, each of which must be valid. */
function shrinkDepth(strike: Strike, depth = 0): number {
  expect(problemOf(strike)).toBeUndefined()
  return depth > 10 ? depth : Math.max(depth, ...simplerStrikes(strike).map((each) => shrinkDepth(each, depth + 1)))
}

describe.each(faultKinds)('the fault kind $kind', ({ kind, draw, describe, inject, onDisk, onMessage, onCall }) => {
  const drawn = choose.several('strikes', 6, 6, (each) => ({ kind, ...draw(each, scope) }) as Strike)

  test('draws valid faults, which shrink to valid faults in a few steps', () => {
    for (const strike of drawn) expect(shrinkDepth(strike)).toBeLessThan(10)
  })

  test('has an effect and a description', () => {
    expect(inject ?? onDisk ?? onMessage ?? onCall).toBeDefined()
    for (const strike of drawn) {
      expect(describe(strike, { name: 'node-2', of: ' of node-2' })).toMatch(/^(?!.*undefined)[a-z].* [a-z]/)
    }
  })
})

test('a power loss shrinks to a kill first, and then to shorter times', () => {
  expect(simplerStrikes({ kind: 'power-loss', downMs: 500 })).toEqual([
    { kind: 'process-kill', downMs: 500 },
    { kind: 'power-loss', downMs: 1 },
    { kind: 'power-loss', downMs: 100 },
  ])
})
