/** A decompression thread that stops after it has claimed a task, for as long as the test wants. See `../decompression/fixture.ts`. */

import { getEnvironmentData } from 'node:worker_threads'

const { isHeld, claims } = getEnvironmentData('held thread')
const { compareExchange } = Atomics

Atomics.compareExchange = (words, index, expected, replacement) => {
  const found = compareExchange(words, index, expected, replacement)
  if (found !== expected) return found
  Atomics.add(claims, 0, 1)
  Atomics.wait(isHeld, 0, 1)
  return found
}

await import(new URL('../../../../dist/real/decompression/worker.js', import.meta.url).href)
