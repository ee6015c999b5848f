/** The handle of a load generator, which runs in its own process. */

import { fileURLToPath } from 'node:url'
import { RemoteProcess } from '../../real/processes/remote-process.ts'
import { messageOf } from '../../world/message-of.ts'
import { type ProcessUsage, processUsage } from '../targets/process-usage.ts'
import type { LoadJob, LoadResponse } from './load-jobs.ts'
import type { LoadFunctions } from './load-process.ts'

const program = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? 'load-process.ts' : 'load-process.js', import.meta.url),
)

/** Sends one job at a time to the generator's process. */
export class LoadGenerator {
  readonly #process = new RemoteProcess<LoadFunctions>('the load generator', program)

  /** `values` are sent instead of generated events. */
  constructor(values?: readonly Uint8Array[]) {
    if (values !== undefined) this.#process.notify('usePayload', values)
  }

  usage(): ProcessUsage | undefined {
    return processUsage(this.#process.child.pid)
  }

  /** Runs a job. If the process dies, the outcome is a failure. */
  run(job: LoadJob): Promise<LoadResponse> {
    return this.#process.call('run', job).catch((error) => ({ kind: 'failed', reason: messageOf(error) }))
  }

  close(): void {
    void this.#process.kill()
  }
}
