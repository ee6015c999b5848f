/**
 * Standard output of a command that prints until a stop request or a closed pipe stops it. A stop does not end the
 * process, so the command can leave its group first. Repeating the signal ends the process at once.
 */

import { type StopOptions, StopRequests } from '../../process/stop-requests.ts'

export class RecordOutput {
  readonly #requests: StopRequests
  #isStopped = false
  /** Abandons the pending write. */
  #giveUp: (() => void) | undefined
  #hasGivenUp = false

  constructor(options: StopOptions) {
    this.#requests = new StopRequests(options)
    void this.#requests.asked.then(this.#stop)
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** Resolves with true once all bytes are written, or with false if the output was stopped or has failed. */
  write(bytes: Uint8Array): Promise<boolean> {
    if (this.#isStopped) return Promise.resolve(false)
    return new Promise((resolve) => {
      this.#giveUp = () => resolve(false)
      process.stdout.write(bytes, (error) => {
        this.#giveUp = undefined
        if (error) this.#isStopped = true
        resolve(!error)
      })
    })
  }

  /** Call this last. An abandoned write would keep the process alive, so in that case this exits. */
  close(): void {
    this.#requests.dispose()
    if (this.#hasGivenUp) process.exit()
  }

  readonly #stop = (): void => {
    this.#isStopped = true
    this.#hasGivenUp = this.#giveUp !== undefined
    this.#giveUp?.()
  }
}
