/** The process of a sustained run's generator. It exits with its parent, and leaves Ctrl-C to the parent. */

import { serveParent } from '../../../real/processes/serve-parent.ts'
import { createRealWorld } from '../../../real/world.ts'
import type { Recording } from '../recording.ts'
import type { GeneratorJob } from './generator-job.ts'
import { OpenLoop } from './open-loop.ts'

const world = createRealWorld({
  directory: 'memory',
  onHalt: (reason) => {
    throw reason
  },
})

let loop: OpenLoop | undefined
let recording: Recording | undefined
const stop = new AbortController()

const functions = {
  async prepare(job: GeneratorJob): Promise<void> {
    loop = new OpenLoop(world, job, stop.signal)
    await loop.prepare()
  },
  /** `originMs` is the wall time at which the warm-up ends. */
  async measure(originMs: number): Promise<Recording> {
    recording = await loop!.measure(originMs)
    return recording
  },
  check: (): Promise<Recording> => loop!.check(recording!),
  async close(): Promise<void> {
    await loop?.close()
    loop = undefined
  },
  /** Makes the current call, and all later ones, end early. */
  stop(): void {
    stop.abort()
  },
}
export type GeneratorFunctions = typeof functions

process.on('SIGINT', () => undefined)
serveParent(functions)
