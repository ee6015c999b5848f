import { expect, it } from 'vitest'
import { watchSpareCores } from '../../../src/real/spare-cores.ts'

/** The answers after each period of `[milliseconds, available cores]`. */
function answers(...periods: readonly (readonly [number, number])[]): readonly boolean[] {
  const total = { ms: 0, availableMs: 0 }
  const hasSpare = watchSpareCores(
    () => total.ms,
    () => total.availableMs,
  )
  return periods.map(([ms, cores]) => {
    total.ms += ms
    total.availableMs += ms * cores
    return hasSpare()
  })
}

it('there are spare cores if clearly more than one was available in the last period', () => {
  expect(answers([1, 2], [100, 1.9], [10, 1], [100, 1.1], [100, 8])).toEqual([false, true, true, false, true])
})

it('a pause in the load changes nothing, however busy the machine was meanwhile', () => {
  expect(answers([1, 2], [100, 2], [5000, 0], [100, 1], [5000, 2])).toEqual([false, true, true, false, false])
})

it('a system that does not report its idle time has spare cores', () => {
  expect(answers([1, Infinity], [100, Infinity])).toEqual([false, true])
})
