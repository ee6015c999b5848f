import { describe, expect, test } from 'vitest'
import { LossBudget } from '../../../../src/sim/faults/loss-budget.ts'
import type { NodeRole } from '../../../../src/sim/plan/plan.ts'

function budget(roles: readonly (readonly NodeRole[])[], reliesOnRecords = false): LossBudget {
  const nodes = roles.map((of, index) => ({ id: index + 1, roles: of }))
  return new LossBudget({ plan: { profile: 'default', nodes }, reliesOnRecords, mayLose: () => true })
}

const controllers = (count: number) => Array.from({ length: count }, (): readonly NodeRole[] => ['controller'])

describe('disks may be lost', () => {
  test('on a minority of the controllers, each once', () => {
    const of5 = budget(controllers(5))
    expect([1, 2, 2, 3, 4].map((node) => of5.takeDisk(node))).toEqual([true, true, false, false, false])
    const of3 = budget(controllers(3))
    expect([9, 3, 1].map((node) => of3.takeDisk(node))).toEqual([false, true, false])
    expect(budget(controllers(1)).takeDisk(1)).toBe(false)
  })

  test('on brokers only if no client relies on records, and never on the last one', () => {
    const two: readonly (readonly NodeRole[])[] = [['controller'], ['broker'], ['broker']]
    const administered = budget(two)
    expect([2, 3].map((node) => administered.takeDisk(node))).toEqual([true, false])
    expect(budget(two, true).takeDisk(2)).toBe(false)
  })

  test('on a node with both roles only if neither role forbids it', () => {
    const both: readonly NodeRole[] = ['controller', 'broker']
    expect(budget([both, ['controller'], ['controller']]).takeDisk(1)).toBe(false)
    expect(budget([both, both, ['controller']]).takeDisk(1)).toBe(true)
  })
})
