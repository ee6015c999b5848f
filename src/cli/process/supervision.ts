/**
 * The supervisor of a broker under `samsa up` asks it to stop, and is notified when it is ready. A user or an init
 * system sends signals and reads standard output (`SignalSupervision`). `samsa up --brokers` uses IPC messages instead
 * (`local-cluster/member-supervision.ts`).
 */

import type { Broker } from '../../broker/broker.ts'
import { ExitCode } from '../exit-codes.ts'
import { say } from './log-lines.ts'
import { type StopOptions, StopRequests } from './stop-requests.ts'

export interface Supervision {
  /** Resolves when a stop is requested, with the source of the request. */
  readonly asked: Promise<string>
  /** Reports that the node is ready. A single controller-only node has no endpoint. */
  ready(endpoint: string | undefined): void
  /** Called after a stop request. Resolves when the broker may stop. */
  beforeStop(broker: Broker): Promise<void>
  /** Stops listening for requests. */
  dispose(): void
}

/** The first signal requests a clean stop, and the second exits at once. */
export class SignalSupervision implements Supervision {
  readonly asked: Promise<string>
  readonly #requests: StopRequests

  constructor(options: StopOptions = {}) {
    this.#requests = new StopRequests(options, { onRepeat: () => process.exit(ExitCode.interrupted) })
    this.asked = this.#requests.asked
  }

  ready(endpoint: string | undefined): void {
    process.stdout.write(endpoint === undefined ? 'ready\n' : `ready ${endpoint}\n`)
  }

  async beforeStop(): Promise<void> {
    const by = await this.asked
    say(`${by}: stopping${by.startsWith('SIG') ? '; send the signal again to exit at once' : ''}`)
  }

  dispose(): void {
    this.#requests.dispose()
  }
}
