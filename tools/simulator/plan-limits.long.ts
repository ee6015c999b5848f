/**
 * Runs plans with each number at its limits.
 *
 * A plan that the parser accepts must end, and must not expose a bug in the simulator. With extreme latencies a run may make no
 * progress; that is a result, and is only printed.
 */

import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { defaultDiskProfile } from '../../src/sim/devices/sim-disk/disk-profile.ts'
import { defaultNetworkProfile } from '../../src/sim/devices/sim-network/network-profile.ts'
import { parsePlan } from '../../src/sim/parse/parse.ts'
import type { Fault, Plan } from '../../src/sim/plan/plan.ts'
import { generateClusterPlan } from '../../src/sim/swarm/cluster-plan.ts'
import { generatePlan } from '../../src/sim/swarm/single-broker-plan.ts'
import { workloads } from '../../src/workloads/table.ts'
import { isObject } from '../../src/world/checks.ts'
import { type JsonPath, placeOf } from '../../src/world/problem.ts'
import { print, program } from '../runner/program.ts'

const { only } = program('plan-limits', 'Runs plans with each number at its limits.')
  .option('--only <pattern>', 'only the cases whose name matches', '')
  .parse()
  .opts<{ only: string }>()

const firstOfEach = <T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] =>
  items.filter((item, index) => items.findIndex((other) => keyOf(other) === keyOf(item)) === index)

/** A single broker with one operation of each kind, and no faults. */
function small(workload: string): Plan {
  const plan = generateClusterPlan(1, { controllers: 1, brokers: 1, workloads: [workload] })
  const operations = firstOfEach(plan.operations, ({ kind }) => kind)
  return { ...plan, nodes: [{ id: 1, roles: ['controller', 'broker'] }], leftBroken: [], faults: [], operations }
}

/** The path of every number in a value. */
function numbersIn(value: unknown, at: JsonPath): readonly JsonPath[] {
  if (typeof value === 'number') return [at]
  if (Array.isArray(value)) return value.flatMap((item, index) => numbersIn(item, [...at, index]))
  return isObject(value) ? Object.entries(value).flatMap(([name, field]) => numbersIn(field, [...at, name])) : []
}

const valueAt = (root: unknown, path: JsonPath): unknown =>
  path.reduce((parent, key) => Reflect.get(parent as object, key), root)

function withValue(plan: Plan, path: JsonPath, value: number): Plan {
  const copy: Plan = JSON.parse(JSON.stringify(plan))
  Reflect.set(valueAt(copy, path.slice(0, -1)) as object, path.at(-1)!, value)
  return copy
}

/** The accepted value that is nearest to `beyond`, by bisection. */
function limitOf(plan: Plan, path: JsonPath, beyond: number): number {
  const isAccepted = (value: number) => 'plan' in parsePlan(withValue(plan, path, value))
  if (isAccepted(beyond)) return beyond
  let good = valueAt(plan, path) as number
  let bad = beyond
  while (Math.abs(bad - good) > 1) {
    const middle = Math.trunc(good / 2 + bad / 2)
    if (isAccepted(middle)) good = middle
    else bad = middle
  }
  return good
}

const base = small('messaging')
const generated = Array.from({ length: 100 }, (_, seed) => generatePlan(seed).faults).flat()
const faults = firstOfEach(generated, ({ strike }) => strike.kind).filter(({ client }) => client === undefined)
const early = ({ id, trigger, strike }: Fault): Fault => {
  return { id, strike, trigger: trigger.on === 'time' ? { on: 'time', atMs: 1000 } : { ...trigger, nth: 1 } }
}

const subjects: readonly (readonly [name: string, plan: Plan, part: JsonPath])[] = [
  ['devices', { ...base, network: defaultNetworkProfile }, ['network']],
  ['devices', { ...base, disk: defaultDiskProfile }, ['disk']],
  ['devices', { ...base, clock: { skewMs: 0, driftPpm: 0, timersLateUs: 0, epochMs: 1e12 } }, ['clock']],
  ['producers', { ...base, producers: { firstSequence: 0, deliveryTimeoutMs: 1, batchBytes: 1 } }, ['producers']],
  ['topics', base, ['topics', 0]],
  ...faults.map((fault) => [fault.strike.kind, { ...base, faults: [early(fault)] }, ['faults', 0, 'strike']] as const),
  ...workloads.map(({ name }) => [name, small(name), ['operations']] as const),
]

const simulator = realSimulator()
for (const [subject, plan, part] of subjects) {
  const paths = firstOfEach(numbersIn(valueAt(plan, part), part), (path) =>
    path.at(-1) === 'count' ? placeOf(path) : String(path.at(-1)),
  )
  for (const path of paths) {
    const name = `${subject} ${placeOf(path)}`
    if (!new RegExp(only).test(name)) continue
    for (const value of [Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER].map((end) => limitOf(plan, path, end))) {
      const before = process.cpuUsage()
      const { violations, events } = await simulator.run(withValue(plan, path, value))
      const seconds = (process.cpuUsage(before).user / 1e6).toFixed(1)
      const [first] = violations
      print(
        `${name} = ${value}: ${events} events, ${seconds} s of CPU${first ? `; ${first.kind}: ${first.message}` : ''}`,
      )
      if (first !== undefined && first.kind !== 'liveness') process.exitCode = 1
    }
  }
}
