/**
 * Standard output of a command that prints until a stop request or a closed pipe stops it. A stop does not end the
 * process, so the command can leave its group first. Repeating the signal ends the process at once.
 *
 * Only a write shows that the reader of a pipe has left. So for a group, the last line end follows a moment later, unless more
 * lines come first. Without it, `head -1` could leave unnoticed after a write of many lines.
 */

import { Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { standardOutput } from '../../process/standard-output.ts'
import { type StopOptions, StopRequests } from '../../process/stop-requests.ts'

/** The time that a reader gets to take its lines and leave. */
const LAST_BYTE_MS = 200
const NOTHING = new Uint8Array(0)

export class RecordOutput {
  /** Whether records are committed that the reader may never get. */
  readonly watchesReader: boolean
  readonly #requests: StopRequests
  #wasAsked = false
  /** Abandons the pending write. */
  #giveUp: (() => void) | undefined
  #withheld: Uint8Array = NOTHING
  #timer: NodeJS.Timeout | undefined

  constructor(options: StopOptions & { readonly group?: string }) {
    this.watchesReader = options.group !== undefined && process.stdout instanceof Socket && !process.stdout.isTTY
    this.#requests = new StopRequests(options)
    void this.#requests.asked.then(() => {
      this.#wasAsked = true
      this.#giveUp?.()
    })
  }

  get isStopped(): boolean {
    return this.#wasAsked || standardOutput.state !== 'open'
  }

  get hasReaderLeft(): boolean {
    return standardOutput.state === 'closed'
  }

  /** Resolves with true once the lines are written, or with false if the output was stopped or has failed. */
  async write(lines: Uint8Array): Promise<boolean> {
    if (this.isStopped) return false
    if (!this.watchesReader) return this.#send(lines)
    clearTimeout(this.#timer)
    const isWritten = await this.#send(Buffer.concat([this.#takeWithheld(), lines.subarray(0, -1)]))
    if (!isWritten) return false
    this.#withheld = lines.subarray(-1)
    this.#timer = setTimeout(() => process.stdout.write(this.#takeWithheld()), LAST_BYTE_MS)
    return true
  }

  /** Completes the last line. `hasReaderLeft` is then up to date. */
  async finish(): Promise<void> {
    if (!this.watchesReader) return
    clearTimeout(this.#timer)
    // The same Ctrl-C may be about to end the reader, which fails a write that is pending.
    if (this.#withheld.length > 0 || process.stdout.writableLength > 0) await delay(LAST_BYTE_MS)
    if (this.#withheld.length === 0) return
    const sent = this.#send(this.#takeWithheld())
    await (this.#wasAsked ? Promise.race([sent, delay(LAST_BYTE_MS)]) : sent)
  }

  /** Call this last. An abandoned write would keep the process alive, so in that case this exits. */
  close(): void {
    this.#requests.dispose()
    if (this.#wasAsked && process.stdout.writableLength > 0) process.exit()
  }

  #takeWithheld(): Uint8Array {
    const withheld = this.#withheld
    this.#withheld = NOTHING
    return withheld
  }

  #send(bytes: Uint8Array): Promise<boolean> {
    return new Promise((resolve) => {
      this.#giveUp = () => resolve(false)
      // The stream reports an error after it has called back.
      process.stdout.write(bytes, (error) => resolve(error ? standardOutput.lost.then(() => false) : true))
    })
  }
}
