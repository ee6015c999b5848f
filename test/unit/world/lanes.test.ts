import { expect, it } from 'vitest'
import { compressPortably } from '../../../src/compression/portable-codecs.ts'
import { SimulatedMachine } from '../../../src/properties/fixtures/simulated-machine.ts'
import { simWorkspace } from '../../../src/sim/devices/sim-workspace.ts'
import type { Clock } from '../../../src/world/clock.ts'
import { Lanes, type Work } from '../../../src/world/lanes.ts'

const MEBIBYTE = 1024 * 1024

/** Lanes on a clock that only the jobs advance, by a millisecond for each step. */
function scene() {
  const timers: (() => void)[] = []
  const ended: string[] = []
  const workspaces: number[] = []
  let nowUs = 0
  const clock: Clock = {
    wallMs: () => 0,
    monotonicUs: () => nowUs,
    setTimer(_delayUs, fire) {
      timers.push(fire)
      return { cancel: () => undefined }
    },
  }
  const openWorkspace = (bytes: number) => {
    workspaces.push(bytes)
    return simWorkspace(clock, new SimulatedMachine().world.random, undefined)
  }
  const lanes = new Lanes({ clock, openWorkspace })
  const start = (name: string, steps: number, { owner = {}, bytes = 100 } = {}) =>
    lanes.start(owner, 100, function* (codecs) {
      yield* codecs.reserve(bytes)
      for (let step = 0; step < steps; step++) {
        if (step > 0) yield
        nowUs += 1000
      }
      ended.push(name)
    })
  /** Runs the timers, and returns the duration of the longest event in ms. */
  const runAll = (): number => {
    let longestUs = 0
    for (let fire = timers.shift(); fire !== undefined; fire = timers.shift()) {
      const beforeUs = nowUs
      fire()
      longestUs = Math.max(longestUs, nowUs - beforeUs)
    }
    return longestUs / 1000
  }
  return { lanes, start, runAll, ended, workspaces, nowMs: () => nowUs / 1000 }
}

it('a short job ends within the call that starts it', () => {
  expect(scene().start('short', 2).outcome).toBeDefined()
})

it('a long job runs in slices of 5 ms', () => {
  const { start, runAll, ended, nowMs } = scene()
  start('long', 100)
  expect([nowMs(), runAll(), ended]).toEqual([5, 5, ['long']])
})

it('many short jobs share one slice', () => {
  const { start, runAll, ended, nowMs } = scene()
  for (let count = 0; count < 100; count++) start('short', 1)
  expect([nowMs(), runAll(), ended.length]).toEqual([5, 5, 100])
})

it('large batches take turns, and a small one waits for none of them', () => {
  const { start, runAll, ended } = scene()
  start('large', 100, { bytes: 50 * MEBIBYTE })
  start('second large', 1, { bytes: 50 * MEBIBYTE })
  start('medium', 20, { bytes: 5 * MEBIBYTE })
  start('small', 1)
  runAll()
  expect(ended).toEqual(['small', 'medium', 'large', 'second large'])
})

it('an owner who has had much time waits for one who has had none', () => {
  const { start, runAll, ended } = scene()
  const owner = {}
  start('first', 8, { owner }).onDone = () => {
    start('again', 1, { owner })
    start('newcomer', 1)
  }
  start('waiting', 1)
  runAll()
  expect(ended).toEqual(['first', 'waiting', 'newcomer', 'again'])
})

it('a cancelled job takes no further step, and frees its lane', () => {
  const { start, runAll, ended, nowMs } = scene()
  const job = start('cancelled', 100)
  start('next', 1)
  job.cancel()
  runAll()
  expect([ended, nowMs()]).toEqual([['next'], 6])
})

it('a lane stays occupied until work elsewhere has ended, even if its job is cancelled', () => {
  const { lanes, start, runAll, ended } = scene()
  const resumes: (() => void)[] = []
  const work: Work<void> = function* () {
    yield (resume) => void resumes.push(resume)
  }
  lanes.start({}, 100, work).cancel()
  start('next', 1)
  runAll()
  expect(ended).toEqual([])
  resumes[0]!()
  runAll()
  expect(ended).toEqual(['next'])
})

it.each([
  [100_000, [2 * MEBIBYTE]],
  [1_000_000, [2 * MEBIBYTE, 16 * MEBIBYTE]],
])('%i zeros are decompressed with workspaces of %j bytes', (length, expected) => {
  const { lanes, workspaces } = scene()
  const input = compressPortably('zstd', new Uint8Array(length))
  const job = lanes.start({}, input.length, (codecs) => codecs.decompress('zstd', input))
  expect(job.outcome?.result).toHaveProperty('bytes.length', length)
  expect(workspaces).toEqual(expected)
})
