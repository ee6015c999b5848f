/** A copy of the build with probes, which keeps the results of its runs so that a measurement can be resumed. */

import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import { deflateSync, inflateSync } from 'node:zlib'
import { Piscina } from 'piscina'
import { featurePairs, pairCounter } from '../../../src/sim/run/used-features.ts'
import { copyBuild, measuredSources, moduleOf } from '../../blind/build.ts'
import { withProbes } from './probes.ts'

/** The code under test. */
const PROBED_FOLDERS = ['broker', 'client', 'wire', 'services/registry', 'services/mirror', 'services/streams']

export interface ProbedRun {
  readonly seed: number
  readonly events: number
  /** The sum of all counters. */
  readonly hits: number
  /** The number of binary digits of each counter; 0 if it was never hit. */
  readonly magnitudes: Uint8Array
  readonly violation: string | null
}

/** Replaces the folder with a new build. */
export function writeProbedBuild(build: string): void {
  copyBuild(build)
  const descriptions: string[] = []
  for (const { path } of measuredSources(PROBED_FOLDERS)) {
    const file = moduleOf(build, path)
    if (!existsSync(file)) continue
    const { code, counters } = withProbes(readFileSync(file, 'utf8'), descriptions.length)
    writeFileSync(file, code)
    descriptions.push(...counters.map((counter) => `${path} ${counter}`))
  }
  // The last counters are those of the pairs of features, so that the corpus has every pair.
  descriptions.push(...featurePairs.map(pairCounter))
  mkdirSync(join(build, 'runs'))
  writeFileSync(join(build, 'counters.txt'), descriptions.join('\n'))
}

export class ProbedBuild {
  /** The source file, the outcome and the code of each counter. */
  readonly counters: readonly string[]
  readonly #build: string
  readonly #pool: Piscina

  constructor(build: string, jobs: number) {
    this.#build = build
    this.counters = readFileSync(join(build, 'counters.txt'), 'utf8').split('\n')
    const filename = new URL('probed-run.mjs', import.meta.url).href
    const workerData = { build, counters: this.counters.length }
    this.#pool = new Piscina({ filename, name: 'run', workerData, execArgv: [], minThreads: jobs, maxThreads: jobs })
  }

  /** Calls may overlap. */
  async run(seed: number): Promise<ProbedRun> {
    const file = join(this.#build, 'runs', `${seed}`)
    if (existsSync(file)) return deserialize(inflateSync(readFileSync(file)))
    const run: ProbedRun = await this.#pool.run(seed)
    writeFileSync(`${file}.part`, deflateSync(serialize(run)))
    renameSync(`${file}.part`, file)
    return run
  }

  close(): Promise<void> {
    return this.#pool.destroy()
  }
}
