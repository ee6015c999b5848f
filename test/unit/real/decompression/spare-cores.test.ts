import { expect, it } from 'vitest'
import { watchSpareCores } from '../../../../src/real/decompression/spare-cores.ts'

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

it('there are spare cores if clearly more than one was available in one of the last three periods', () => {
  const short = [100, 1.1] as const
  expect(answers([1, 2], short, [100, 1.9], [10, 1])).toEqual([false, false, true, true])
  expect(answers([1, 2], [100, 1.9], short, short, short, [100, 8]).slice(2)).toEqual([true, true, false, true])
})

it('a pause in the load changes nothing, however busy the machine was meanwhile', () => {
  const pause = [5000, 0] as const
  expect(answers([1, 2], [5000, 2], [100, 2], pause, pause, pause)).toEqual([false, false, true, true, true, true])
})

it('a system that does not report its idle time has spare cores', () => {
  expect(answers([1, Infinity], [100, Infinity])).toEqual([false, true])
})
