/**
 * The handle of a client's process. The process lives through all runs, so that its code stays compiled. After a failure it may
 * still be sending, so it is killed, and the next run starts another. It has its own process group, and does not see Ctrl-C.
 */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { secrets } from '../../real/secrets/secrets.ts'
import { jsonIn } from '../../world/caught.ts'
import { type ProcessUsage, processUsage } from '../targets/process-usage.ts'
import { type DriverCard, type DriverJob, type DriverOutcome, REPLY_MARK } from './driver-messages.ts'

/** For starting, and for a run beyond its sending time. */
const PATIENCE_MS = 60_000
const STDERR_CHARACTERS_MAX = 400
const MESSAGE_CHARACTERS_MAX = 450

/** How a client is started. */
export interface ClientProgram {
  readonly name: string
  readonly command: string
  /** The path of the values follows these. */
  readonly args: readonly string[]
  lineOf(job: DriverJob): string
  /** What to do if it does not start. */
  readonly advice?: string
}

export class ClientProcess {
  readonly #program: ClientProgram
  readonly #valuesPath: string
  #child: ChildProcessWithoutNullStreams | undefined
  #onReply: (reply: { readonly failure?: string }) => void = () => undefined

  constructor(program: ClientProgram, valuesPath: string) {
    this.#program = program
    this.#valuesPath = valuesPath
  }

  /** Rejects if the client cannot be loaded. */
  start(): Promise<DriverCard> {
    const { command, args } = this.#program
    const child = spawn(command, [...args, this.#valuesPath], { detached: true, windowsHide: true })
    this.#child = child
    process.on('exit', this.close)
    const receive = (reply: { readonly failure?: string }): void => {
      if (this.#child !== child) return
      if (reply.failure !== undefined) this.close()
      this.#onReply(reply)
    }
    let errors = ''
    child.stderr.on('data', (chunk) => {
      errors = `${errors}${chunk}`.slice(-STDERR_CHARACTERS_MAX)
    })
    // A broken pipe means that the process has ended, which `close` reports with the reason.
    child.stdin.on('error', () => undefined)
    child.on('error', ({ message }) => receive({ failure: message }))
    child.on('close', (code, signal) =>
      receive({ failure: `its process ended with ${signal ?? `code ${code}`}${errors && `: ${errors}`}` }),
    )
    createInterface({ input: child.stdout }).on('line', (line) => {
      if (line.startsWith(REPLY_MARK)) receive(replyIn(line))
    })
    return this.#reply(PATIENCE_MS)
  }

  /** Rejects if the client fails or hangs. */
  async run(job: DriverJob): Promise<DriverOutcome> {
    if (this.#child === undefined) await this.start()
    this.#child?.stdin.write(`${this.#program.lineOf(job)}\n`)
    secrets.add(job.config.security.sasl?.password ?? '')
    return this.#reply(job.load.sendMs + PATIENCE_MS)
  }

  usage(): ProcessUsage | undefined {
    return processUsage(this.#child?.pid)
  }

  readonly close = (): void => {
    process.off('exit', this.close)
    this.#child?.kill('SIGKILL')
    this.#child = undefined
  }

  #reply<Reply>(timeoutMs: number): Promise<Reply> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.close()
        reject(new Error(`it did not finish within ${Math.round(timeoutMs / 1_000)} s`))
      }, timeoutMs)
      this.#onReply = (reply) => {
        clearTimeout(timer)
        if (reply.failure === undefined) return resolve(reply as Reply)
        const text = secrets.hideInOutput(reply.failure)
        const line = text.replace(/\s+/g, ' ').trim()
        reject(new Error(line.length > MESSAGE_CHARACTERS_MAX ? `${line.slice(0, MESSAGE_CHARACTERS_MAX)}…` : line))
      }
    })
  }
}

function replyIn(line: string): { readonly failure?: string } {
  const failure = 'its reply was mixed with other output; send the log of the client to standard error'
  return jsonIn(line.slice(REPLY_MARK.length)) ?? { failure }
}
