// A worker module whose runs end in every way a run should not.
import { threadId } from 'node:worker_threads'

const outcome = (seed) => ({
  ...{ seed, hash: '0'.repeat(16), events: 1, virtualUs: 1, struck: new Map(), coverage: new Map() },
})

export async function runSeeds({ from, count, mutant, pulse }) {
  if (mutant === 'endless') spin(pulse, from)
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
  if (mutant === 'endless') Atomics.wait(pulse, 0, Atomics.add(pulse, 0, 1) + 1)
  await new Promise((resolve) => setTimeout(resolve, seeds))
}

export async function run({ plan, pulse }) {
  spin(pulse, plan.seed)
}

/** Starts the pulse as `pulse.ts` does, and never returns. */
function spin(pulse, seed) {
  new DataView(pulse.buffer).setFloat64(8, seed)
  pulse.set([1, threadId])
  for (;;);
}
