import { Session } from 'node:inspector/promises'
import { runInThisContext } from 'node:vm'
import { describe, expect, test } from 'vitest'
import { compile } from '../../../tools/blind/build.ts'
import { planted, sampleOf, sitesIn } from '../../../tools/blind/changes.ts'
import { lineCoverage, unexecutedRanges } from '../../../tools/blind/line-coverage.ts'
import { type Measurement, measureNextSeed } from '../../../tools/blind/measurement.ts'
import { reportOf } from '../../../tools/blind/report.ts'
import type { RunSeed } from '../../../tools/blind/seed-runner.ts'
import { Switches } from '../../../tools/blind/switches.ts'

const sourceOf = (text: string) => ({ path: 'src/broker/log/example.ts', text })

const example = sourceOf(`function example(a: number, b: number) {
  let sum = 0
  if (a < b - 1 || !(a + 1 >= b && b > 2)) sum += 10
  else sum += b - 1
  if (a === 3) return -1
  return sum <= a + 1 ? sum : 100 + sum
}`)
const inputs = [0, 1, 2, 3, 4].flatMap((a) => [0, 1, 2, 3, 4].map((b) => [a, b] as const))

function load(text: string, switches?: Switches): (a: number, b: number) => number {
  return new Function('plantedSwitches', `${compile(sourceOf(text)).code}; return example`)(switches)
}

describe('planted changes', () => {
  const sites = sitesIn(example)
  const switches = new Switches()
  const withSwitches = load(planted(example, sites).text, switches)
  const original = load(example.text)

  test('a switch does what its diff shows, and changes nothing in a run that does not reach it', () => {
    expect(sites).toHaveLength(16)
    for (const [index, { before, after }] of sites.entries()) {
      const edited = load(example.text.replace(before, after))
      for (const input of inputs) {
        switches.reset([])
        expect(withSwitches(...input)).toBe(original(...input))
        if (!switches.reached.includes(index)) expect(edited(...input)).toBe(original(...input))
        switches.reset([index])
        expect(withSwitches(...input)).toBe(edited(...input))
      }
    }
  })

  test('assertions, checks, trace events and messages are not changed', () => {
    const diagnostics = sourceOf(`class Log {
      check(): void { if (this.a < 0) return; assert(this.a > 1, 'a is large') }
      checkStopped(): void { for (const part of this.parts) if (part.isUsed) part.checkStopped() }
      append(count: number) {
        assert(count > 0, 'a batch has records')
        if (world.checksState) this.check()
        if (observer.watching) observer.tell({ endOffset: count + 1 })
        if (count > 9) observer.warn('a large batch')
        return count === 1 ? 'one record' : \`\${count - 1} more records\`
      }
    }`)
    expect(sitesIn(diagnostics)).toEqual([])
  })

  test('a sample depends on its seed, and not on the lines of the changes', () => {
    const ids = (text: string, seed: number) => sampleOf(sitesIn(sourceOf(text)), seed, 5).map(({ id }) => id)
    expect(ids(`\n\n${example.text}`, 1)).toEqual(ids(example.text, 1))
    expect(ids(example.text, 2)).not.toEqual(ids(example.text, 1))
  })
})

describe('a measurement', () => {
  /** Change 0 has no effect, seed 6 catches change 1, only seed 8 reaches and catches change 2, and change 3 hangs. */
  const run: RunSeed = async ({ seed, on }) => {
    if (on.includes(3)) return undefined
    const violation = (seed === 6 && on.includes(1)) || on.includes(2) ? 'a record is lost' : null
    return {
      hash: 'a',
      events: 10,
      seconds: 1,
      reached: seed === 8 ? [0, 1, 2, 3] : [0, 1, 3],
      counters: [],
      violation,
    }
  }
  const started = (): Measurement => {
    const trials = sampleOf(sitesIn(example), 1, 4).map((site) => ({
      ...site,
      reached: 0,
      altered: 0,
      extraSeconds: 0,
    }))
    return { commit: 'abc', sampleSeed: 1, sites: 16, seeds: 0, seconds: 0, trials }
  }
  async function finished(): Promise<Measurement> {
    const measurement = started()
    while (measurement.seeds < 8) await measureNextSeed(measurement, { normal: run, planted: run })
    return measurement
  }

  test('blames only the change that fails alone, and charges it for the seeds that did not reach it', async () => {
    const { trials } = await finished()
    expect(trials.map(({ end }) => end?.seconds)).toEqual([undefined, 6, 8, 1])
    expect(trials[0]).toMatchObject({ reached: 8, altered: 0 })
  })

  test('counts a hang and a late catch as missed, and leaves out only equivalent changes', async () => {
    const measurement = await finished()
    const labelled = (as: 'equivalent' | 'harmless') => ({
      [measurement.trials[0]!.id]: { class: as, reason: 'unused' },
    })
    expect(reportOf({ simulator: measurement }, {}, 8).caughtPercent).toBe(50)
    expect(reportOf({ simulator: measurement }, labelled('harmless'), 7).caughtPercent).toBe(25)
    expect(reportOf({ simulator: measurement }, labelled('equivalent'), 8).caughtPercent).toBeCloseTo(66.7, 1)

    const end = { seed: 1, seconds: 1, violation: 'broken' }
    const suites = {
      ...measurement,
      trials: measurement.trials.map(({ end: other, ...trial }) => (other?.violation ? trial : { ...trial, end })),
    }
    expect(reportOf({ simulator: measurement, suites }, {}, 8).lines.join()).toContain(
      '100.0 %  4 of 4 (simulator 2, suites 2)',
    )
  })

  test('gives up a change that has altered its number of runs, and says that the result is a lower bound', async () => {
    const altering: RunSeed = async (request) => {
      const result = await run(request)
      return result && request.on.includes(1) ? { ...result, hash: 'b' } : result
    }
    const measurement = { ...started(), attempts: 3 }
    while (measurement.seeds < 8) await measureNextSeed(measurement, { normal: run, planted: altering })
    expect(measurement.trials.map(({ end }) => end?.seed)).toEqual([undefined, undefined, 8, 1])
    expect(reportOf({ simulator: measurement }, {}, 8).lines.at(-1)).toMatch(
      /^1 survivors were given up after 3 altered runs/,
    )
  })

  test.each([
    ['in two files share the runs that they alter', 'other.ts', [[], [0, 1]]],
    ['in one file run apart', undefined, [[], [0], [1]]],
  ])('lets survivors %s, and blames only the one that fails alone', async (_, path, expected) => {
    const runs: (readonly number[])[] = []
    const altering: RunSeed = async (request) => {
      const result = await run(request)
      if (request.seed === 5) runs.push(request.on)
      return result && request.on.length > 0 ? { ...result, hash: 'b' } : result
    }
    const measurement = { ...started(), together: 2 }
    if (path !== undefined) Object.assign(measurement.trials[0]!, { path })
    while (measurement.seeds < 8) await measureNextSeed(measurement, { normal: run, planted: altering })
    expect(runs).toEqual(expected)
    expect(measurement.trials.map(({ end }) => end?.seed)).toEqual([undefined, 6, 8, 1])
    expect(reportOf({ simulator: measurement }, {}, 8).lines.at(-1)).toContain('lower bounds')
  })

  test('charges a run that spins for its measured time, not for its events', async () => {
    const spinning: RunSeed = async (request) => {
      const normal = (await run({ ...request, on: [] }))!
      return request.on.length === 0
        ? normal
        : { ...normal, events: 10_000, seconds: 4, violation: 'time stands still' }
    }
    const measurement = started()
    await measureNextSeed(measurement, { normal: run, planted: spinning })
    expect(measurement.trials[0]!.end?.seconds).toBe(4)
  })

  test('stops if planting alone changes a run', async () => {
    const other: RunSeed = async (request) => ({ ...(await run(request))!, hash: 'b' })
    await expect(measureNextSeed(started(), { normal: run, planted: other })).rejects.toThrow('another hash')
  })
})

test('line coverage counts only lines with code, by their numbers in the source', async () => {
  const source = sourceOf(`interface Unused { a: number }
    function sign(value: number) {
      if (value === 0) return 0
      if (value < 0) {
        value = -1
        // A comment.
        return value
      }
      return 1
    }
    sign(5)`)
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
  runInThisContext(compile(source).code, { filename: 'example.js' })
  const { result } = await session.post('Profiler.takePreciseCoverage')
  session.disconnect()
  const coverage = lineCoverage(source, result.find(({ url }) => url === 'example.js')!.functions)
  expect(coverage).toEqual({ lines: [2, 3, 4, 5, 7, 9, 11], unexecuted: [5, 7], partial: [3] })
  expect(unexecutedRanges(coverage)).toBe('5-7')
})
