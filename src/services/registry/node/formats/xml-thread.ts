/**
 * Runs XML checks in a worker thread and waits for each. libxml2 needs cubic time for some small schemas. Aborting it would
 * leave its WebAssembly memory corrupt, so the whole thread is replaced instead.
 */

import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads'
import { SchemaError } from '../../json.ts'
import type { XmlCheck } from './libxml.ts'
import { LIMIT_MS, tookTooLong } from './time-limit.ts'

/** What the worker is started with. It posts each result to the port, and then sets the flag to 1. */
export interface XmlChannel {
  readonly port: MessagePort
  readonly isDone: Int32Array
}

export type XmlResult = { readonly problems: readonly string[] } | { readonly error: string; readonly isCrash: boolean }

/** Ends before the time limit of the whole request, so that the worker is stopped. */
const WAIT_MS = LIMIT_MS - 500

/** The worker starts on first use and does not keep the process alive. */
export class XmlThread {
  #running: (XmlChannel & { readonly worker: Worker }) | undefined

  /** Runs `checkXml` in the worker. @throws {SchemaError} if the schema is invalid or the check takes too long. */
  check(work: XmlCheck, waitMs = WAIT_MS): readonly string[] {
    // The previous caller may have been aborted while it waited.
    if (this.#running !== undefined && Atomics.load(this.#running.isDone, 0) === 0) this.#stop()
    this.#running ??= start()
    const { port, isDone } = this.#running
    while (receiveMessageOnPort(port) !== undefined);
    Atomics.store(isDone, 0, 0)
    port.postMessage(work)
    Atomics.wait(isDone, 0, 0, waitMs)
    const result = receiveMessageOnPort(port)?.message as XmlResult | undefined
    if (result === undefined || ('isCrash' in result && result.isCrash)) this.#stop()
    if (result === undefined) throw tookTooLong(waitMs)
    if ('error' in result) throw new SchemaError(result.error)
    return result.problems
  }

  #stop(): void {
    void this.#running?.worker.terminate()
    this.#running = undefined
  }
}

function start(): XmlChannel & { readonly worker: Worker } {
  const { port1: port, port2 } = new MessageChannel()
  const isDone = new Int32Array(new SharedArrayBuffer(4))
  const workerData: XmlChannel = { port: port2, isDone }
  const worker = new Worker(new URL('./xml-worker.js', import.meta.url), { workerData, transferList: [port2] })
  worker.unref()
  return { worker, port, isDone }
}
