// A worker module whose runs end in every way a run should not.
import { existsSync, readlinkSync } from 'node:fs'
import { threadId } from 'node:worker_threads'

const outcome = (seed) => ({
  seed,
  hash: '0'.repeat(16),
  events: 1,
  virtualUs: 1,
  struck: new Map(),
  coverage: new Map(),
})

export async function runSeeds({ from, count, mutant, pulse }) {
  if (mutant === 'endless' || (mutant === 'endless in a batch' && count > 1)) spin(pulse, from)
  const seeds = Array.from({ length: count }, (_, index) => from + index)
  if (seeds.includes(3)) process.exit(7)
  if (seeds.includes(5)) {
    setImmediate(() => {
      throw new Error('thrown where nobody catches')
    })
    await new Promise(() => undefined)
  }
  if (seeds.includes(8)) Promise.reject(new Error('rejected where nobody looks'))
  await new Promise((resolve) => setImmediate(resolve))
  return seeds.map(outcome)
}

/** Takes one millisecond per seed, or never yields. */
export async function hunt({ mutant, seeds, pulse }) {
  if (mutant === 'blocked') Atomics.wait(start(pulse, 1), 0, 1, seeds)
  else await new Promise((resolve) => setTimeout(resolve, seeds))
}

export async function run({ plan, pulse }) {
  spin(pulse, plan.seed)
}

/** Starts the pulse as `pulse.ts` does. */
function start(pulse, seed) {
  new DataView(pulse.buffer).setFloat64(8, seed)
  pulse[4] = existsSync('/proc/thread-self') ? Number(readlinkSync('/proc/thread-self').split('/').at(-1)) : 0
  pulse[1] = threadId
  Atomics.store(pulse, 0, 1)
  return pulse
}

function spin(pulse, seed) {
  start(pulse, seed)
  for (;;);
}
