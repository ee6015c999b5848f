/** Chooses the number of generators of a sustained run, and says before the run if this machine cannot offer its load. */

import { percent, rough } from '../../../bench/report/units.ts'
import { measureMachine } from '../../../bench/sustained/generator-machine.ts'
import type { Scenario, Workload } from '../../../bench/sustained/scenario.ts'
import { rateRangeOf } from '../../../bench/sustained/schedule.ts'
import { splitsTopics } from '../../../bench/sustained/shares.ts'
import { BUSY_PLANNED, type GeneratorMachine, scarcestOf, sizeOf } from '../../../bench/sustained/sizing.ts'
import { counted, grouped } from '../../../render/figures.ts'
import { isLoopback } from '../../../testing/control/guards.ts'
import type { Choice } from './choice.ts'

interface Sizing {
  readonly jobsFor: (workload: Workload) => number
  readonly notes: readonly string[]
}

export async function measuredSizing(choice: Choice, jobs: number | undefined): Promise<Sizing> {
  const { bootstrap, driver, values } = choice
  const isLocal = bootstrap === undefined || isLoopback(bootstrap.host)
  return sizingOn(await measureMachine(driver, values, isLocal ? driver.replicas : 0), choice, jobs)
}

/** `givenJobs` is the value of `--jobs`. */
export function sizingOn(machine: GeneratorMachine, choice: Choice, givenJobs: number | undefined): Sizing {
  const { workload, driver, search } = choice
  const shards = choice.shard?.count ?? 1
  const size = (load: Workload) => sizeOf({ workload: load, driver }, machine, { jobs: givenJobs, shards })
  // Each step of a search has its own rate.
  const isSearch = search.p99Ms !== undefined || workload.recordsPerSecond === 0
  const { jobs, wanted, cores, suffices } = size(isSearch ? { ...workload, recordsPerSecond: 0 } : workload)
  const { lowest, highest } = rateRangeOf(workload)
  const notes = [
    lowest < highest &&
      `the rate follows a schedule between ${grouped(lowest)} and ${grouped(highest)} records per second`,
    givenJobs === undefined && jobs > 1 && `using ${jobs} generators; --jobs sets another number`,
    splitsTopics(workload, jobs * shards) &&
      'topics are split among the generators; each part is a topic with at least one producer, and its own groups',
    !suffices &&
      `${shards === 1 ? 'this run' : `${shards} shards like this one`} probably cannot offer ${grouped(highest)} records per second: ${shortage(machine, choice, { jobs, wanted, shards, rateEach: highest / cores })}`,
  ]
  return { jobsFor: (load) => size(load).jobs, notes: notes.filter((note) => note !== false) }
}

function shortage(
  { cores, freeCores }: GeneratorMachine,
  scenario: Scenario,
  { jobs, wanted, shards, rateEach }: Readonly<Record<'rateEach' | 'jobs' | 'wanted' | 'shards', number>>,
): string {
  const need = `a generator manages roughly ${rough(rateEach)}, so with ${percent(1 - BUSY_PLANNED)} to spare that needs ${counted(wanted, 'generator')}`
  const { name, count } = scarcestOf(scenario)
  if (wanted > count)
    return `${need}, each with a ${name} of its own, but the workload has ${count}; add ${name}s, or lower the rate`
  if (wanted <= freeCores * shards) return `${need}, but --jobs is ${jobs}; leave it out`
  const needed = Math.ceil(wanted / freeCores)
  return `${need}, each with a core, and this machine has ${freeCores} of ${cores} free; use ${needed} such machines, with --shard I/${needed}`
}
