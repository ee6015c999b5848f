/** The micro-benchmarks of the simulator. They are here because `bench` and `sim` may not import each other. */

import type { Benchmark } from '../../bench/benchmark.ts'
import { realSimulator } from '../../campaign/real-simulator.ts'
import { EventKind } from '../../sim/loop/event-kinds.ts'
import { EventLoop } from '../../sim/loop/event-loop.ts'
import { nobody } from '../../sim/loop/event-queue.ts'

const TIMERS = 100
const LOOP_EVENTS = 100_000

/** Plans differ in size and in their faults, so the rate is measured over several. */
export async function simulatorBenchmarks(planCount: number): Promise<readonly Benchmark[]> {
  return [bareLoop(), await defaultPlans(planCount)]
}

/** Measures the fixed cost of an event: the queue, the hash and the call. */
function bareLoop(): Benchmark {
  return {
    name: `simulator, bare loop with ${TIMERS} timers`,
    unit: 'events',
    unitsPerCall: LOOP_EVENTS,
    callsPerRun: 1,
    call(keep) {
      const loop = new EventLoop()
      const arm = (timer: number): void => {
        loop.schedule(1 + ((timer * 7919) % 1000), EventKind.timer, nobody, () => arm(timer))
      }
      for (let timer = 0; timer < TIMERS; timer++) arm(timer)
      while (loop.events < LOOP_EVENTS) loop.step()
      keep(loop.hash.digest)
    },
  }
}

/** Whole runs: brokers, clients, devices, hashing and invariants. */
async function defaultPlans(count: number): Promise<Benchmark> {
  const simulator = realSimulator()
  const plans = Array.from({ length: count }, (_, seed) => simulator.plan(seed, null))
  let events = 0
  for (const plan of plans) events += (await simulator.run(plan)).events
  return {
    name: `simulator, default plans of seeds 0 to ${count - 1}`,
    unit: 'events',
    unitsPerCall: events,
    callsPerRun: 1,
    async call(keep) {
      for (const plan of plans) keep(await simulator.run(plan))
    },
  }
}
