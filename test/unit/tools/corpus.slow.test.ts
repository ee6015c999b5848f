import { runInNewContext } from 'node:vm'
import { describe, expect, test } from 'vitest'
import { withProbes } from '../../../tools/simulator/corpus/probes.ts'
import { costOf, reachedBy, selected, withinBudget } from '../../../tools/simulator/corpus/selection.ts'

describe('a module with probes', () => {
  function run(text: string) {
    const { code, counters } = withProbes(text, 3)
    const probeCounts = new Int32Array(3 + counters.length)
    const value = runInNewContext(code, { probeCounts })
    return { value, hit: counters.filter((_, at) => probeCounts[3 + at]! > 0) }
  }

  test.each([
    '[1 < 2, 2 <= 2, 2 > 2, "b" >= "a", 1n < 2n, NaN <= 1, undefined >= 0, 1 < 2 === true]',
    '[undefined && 1, 0 || "", null ?? 0 ?? 1, null?.a.b, ({ a: null }).a?.b?.c ?? 2]',
    'const o = { n: 1, get() { return this.n } }; [o.get?.(), o?.get(), (o.n = o.n + 1), o.n]',
    'let n = 0; const next = () => ++n; [Math.min(next(), next()), Math.max(...[1, 5], 2), next() < next(), n]',
    'function f(k) { switch (k) { case 1: case 2: return"a" < k; default: try { throw k } catch { return 0 } } }; [f(2), f(3)]',
  ])('computes the same: %s', (text) => {
    expect(run(text).value).toEqual(runInNewContext(text))
  })

  test('counts the boundary of a comparison apart from its sides', () => {
    expect(run('for (let i = 0; i < 2; i++);').hit).toEqual(['less: i < 2', 'equal: i < 2'])
  })

  test('counts each operand of a condition that is evaluated', () => {
    expect(run('const [a, b, c] = [1, 0, 1]; if (a && b && c);').hit).toEqual(['true: a', 'false: b'])
  })

  test('counts whether an assignment or a deletion has an effect', () => {
    const { hit } = run('const o = { n: 1 }; o.n = 1; o.n = 2; new Set().delete(1)')
    expect(hit).toEqual(['keeps: o.n = 1', 'changes: o.n = 2', 'false: new Set().delete(1)'])
  })
})

describe('the selection', () => {
  const run = (events: number, ...magnitudes: number[]) => ({
    events,
    hits: 0,
    magnitudes: Uint8Array.from(magnitudes),
  })

  test('takes the cheaper of two runs that hit the same counters', () => {
    const costly = run(20, 1, 1)
    const cheap = run(10, 1, 1)
    expect(selected([costly, cheap], 1)).toEqual([cheap])
  })

  test('takes a run with one new counter before one that repeats two', () => {
    const first = run(10, 4, 4, 0)
    const again = run(11, 4, 4, 0)
    const rare = run(11, 0, 0, 1)
    expect(selected([again, rare, first], 5)).toEqual([first, rare, again])
  })

  test('gives each kind of plan its share, even if another kind adds more', () => {
    const singles = [run(10, 1, 0, 0), run(11, 0, 1, 0), run(12, 0, 0, 1)]
    const cluster = run(5000, 1, 0, 0)
    expect(selected([...singles, cluster], 2, (each) => each === cluster)).toEqual([singles[0], cluster])
  })

  test('is compared with the first runs that fit into its cost', () => {
    const runs = [run(10, 1, 0, 0), run(10, 0, 1, 0), run(1, 0, 0, 1)]
    expect([...reachedBy(withinBudget(runs, costOf(run(15))))]).toEqual([0])
  })
})
