/** `setTimeout`, `setInterval`, `setImmediate`, their forms with promises, and `AbortSignal.timeout`, in virtual time. */

import timers from 'node:timers'
import promises from 'node:timers/promises'
import type { Timer } from '../../../../world/clock.ts'
import { type AnyFunction, replace } from '../replace.ts'
import { entranceOf, type Sandbox } from '../sandbox.ts'

/** A longer delay counts as 1 ms, as in Node. */
const DELAY_MS_MAX = 2 ** 31 - 1
/** One turn of the event loop. It is not 0, so that time passes for a process that polls with `setImmediate`. */
const TURN_US = 50
/**
 * A delay below this is a point in time that was subtracted from "never". kafkajs sets such a timer again and again on every
 * connection, which would make nine of ten events. Node promises only that a timer is not early, so these fire late.
 */
const MISTAKEN_DELAY_MS = -1_000_000_000
const MISTAKEN_US = 2_000_000

/** The timers whose numbers a process has asked for. */
const numbered = new WeakMap<Sandbox, { readonly byNumber: Map<number, Timeout>; last: number }>()

/** The interval whose callback is running in a process. */
const runningIntervals = new WeakMap<Sandbox, Timeout>()

/** A timer that does not fire within a usual run. */
export interface SlowTimer {
  readonly ms: number
  readonly repeats: boolean
}

const SLOW_US = 120_000_000
const slowTimers = new WeakMap<Sandbox, Map<Timeout, SlowTimer>>()
/** A timer with such a callback only keeps its process alive. */
const EMPTY_FUNCTION = /^(async)?(function[\w$]*\(\)\{\}|\(\)=>(\{\}|undefined|null|void0|0))$/
const idleCallbacks = new WeakSet<() => void>()

/** Those that are pending. */
export function slowTimersOf(sandbox: Sandbox): readonly SlowTimer[] {
  return [...(slowTimers.get(sandbox)?.values() ?? [])]
}

/** What `setTimeout` and `setInterval` return. */
export class Timeout {
  readonly #sandbox: Sandbox
  readonly #enter: Sandbox['enter']
  readonly #delayUs: number
  readonly #repeats: boolean
  #callback: (() => void) | undefined
  #timer: Timer | undefined
  #hasRef = true
  #number: number | undefined

  constructor(sandbox: Sandbox, delayUs: number, callback: () => void, repeats = false) {
    this.#sandbox = sandbox
    this.#enter = entranceOf(sandbox)
    this.#delayUs = delayUs
    this.#callback = callback
    this.#repeats = repeats
    this.refresh()
  }

  refresh(): this {
    if (this.#callback === undefined) return this
    this.#timer?.cancel()
    this.#timer = this.#sandbox.clock.setTimer(this.#delayUs, () => this.#fire())
    if (this.#delayUs >= SLOW_US && !idleCallbacks.has(this.#callback)) {
      slowTimers.getOrInsert(this.#sandbox, new Map()).set(this, { ms: this.#delayUs / 1000, repeats: this.#repeats })
    }
    // Node keeps timers of one delay in a list, and appends an interval to it only after its callback.
    const interval = runningIntervals.get(this.#sandbox)
    if (interval !== undefined && interval !== this && interval.#delayUs === this.#delayUs) interval.refresh()
    return this.#hold(this.#hasRef)
  }

  close(): this {
    this.#timer?.cancel()
    this.#callback = undefined
    return this.#end()
  }

  ref(): this {
    return this.#hold(true)
  }

  unref(): this {
    return this.#hold(false)
  }

  hasRef(): boolean {
    return this.#hasRef
  }

  [Symbol.dispose](): void {
    this.close()
  }

  [Symbol.toPrimitive](): number {
    const known = numbered.getOrInsertComputed(this.#sandbox, () => ({ byNumber: new Map(), last: 0 }))
    this.#number ??= ++known.last
    if (this.#timer !== undefined) known.byNumber.set(this.#number, this)
    return this.#number
  }

  #fire(): void {
    if (this.#repeats) runningIntervals.set(this.#sandbox, this.refresh())
    else this.#end()
    this.#enter(() => this.#callback?.call(this))
    runningIntervals.delete(this.#sandbox)
  }

  #end(): this {
    this.#timer = undefined
    if (this.#delayUs >= SLOW_US) slowTimers.get(this.#sandbox)?.delete(this)
    if (this.#number !== undefined) numbered.get(this.#sandbox)?.byNumber.delete(this.#number)
    return this.#hold(this.#hasRef)
  }

  #hold(hasRef: boolean): this {
    this.#hasRef = hasRef
    this.#sandbox.hold(this, hasRef && this.#timer !== undefined)
    return this
  }
}

/** Only `clearImmediate` cancels it. */
class Immediate extends Timeout {}

export function installTimers(): void {
  for (const owner of [globalThis, timers]) {
    for (const name of ['setTimeout', 'setInterval']) {
      replace(owner, name, ({ sandbox, original }, callback: AnyFunction, ms?: unknown, ...args: unknown[]) => {
        if (typeof callback !== 'function') return original(callback)
        const delayUs = delayUsOf(ms)
        const fire = withArguments(callback, args)
        if (delayUs >= SLOW_US && EMPTY_FUNCTION.test(String(callback).replace(/\s/g, ''))) idleCallbacks.add(fire)
        return new Timeout(sandbox, delayUs, fire, name === 'setInterval')
      })
    }
    replace(owner, 'setImmediate', ({ sandbox, original }, callback: AnyFunction, ...args: unknown[]) => {
      return typeof callback === 'function'
        ? new Immediate(sandbox, TURN_US, withArguments(callback, args))
        : original(callback)
    })
    for (const name of ['clearTimeout', 'clearInterval', 'clearImmediate']) {
      replace(owner, name, ({ sandbox }, timer: unknown) => {
        const timeout = timer instanceof Timeout ? timer : numbered.get(sandbox)?.byNumber.get(Number(timer))
        if (name === 'clearImmediate' || !(timeout instanceof Immediate)) timeout?.close()
      })
    }
  }
  installPromises()
  replace(AbortSignal, 'timeout', ({ sandbox, original }, ms: number) => {
    // Unlike `setTimeout`, it throws for anything but an unsigned 32-bit integer.
    if (ms !== ms >>> 0) return original(ms)
    const controller = new AbortController()
    const abort = () => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'))
    new Timeout(sandbox, delayUsOf(ms), abort).unref()
    return controller.signal
  })
}

interface WaitOptions {
  readonly signal?: AbortSignal
  readonly ref?: boolean
}

/** `util.promisify(setTimeout)` returns these too. */
function installPromises(): void {
  replace(promises, 'setTimeout', ({ sandbox }, ms?: number, value?: unknown, options?: WaitOptions) => {
    return wait(sandbox, delayUsOf(ms), value, options)
  })
  replace(promises, 'setImmediate', ({ sandbox }, value?: unknown, options?: WaitOptions) => {
    return wait(sandbox, TURN_US, value, options)
  })
  replace(promises, 'setInterval', ({ sandbox }, ms?: number, value?: unknown, options?: WaitOptions) => {
    return ticks(sandbox, delayUsOf(ms), value, options)
  })
  replace(promises.scheduler, 'wait', ({ sandbox }, ms?: number, options?: WaitOptions) => {
    return wait(sandbox, delayUsOf(ms), undefined, options)
  })
  replace(promises.scheduler, 'yield', ({ sandbox }) => wait(sandbox, TURN_US, undefined))
}

function wait(sandbox: Sandbox, delayUs: number, value: unknown, options: WaitOptions = {}): Promise<unknown> {
  const { signal, ref = true } = options
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      timeout.close()
      reject(abortError(signal))
    }
    const timeout = new Timeout(sandbox, delayUs, () => {
      signal?.removeEventListener('abort', abort)
      resolve(value)
    })
    if (!ref) timeout.unref()
    if (signal?.aborted) abort()
    else signal?.addEventListener('abort', abort, { once: true })
  })
}

/** The interval runs on while the caller works, and the caller then gets the ticks that it has missed. */
async function* ticks(sandbox: Sandbox, delayUs: number, value: unknown, options: WaitOptions = {}) {
  const { signal, ref = true } = options
  let due = 0
  let wake: (() => void) | undefined
  const tick = (): void => {
    due++
    wake?.()
  }
  const interval = new Timeout(sandbox, delayUs, tick, true)
  const stop = (): void => {
    signal?.removeEventListener('abort', stop)
    interval.close()
    wake?.()
  }
  if (!ref) interval.unref()
  signal?.addEventListener('abort', stop)
  try {
    while (!signal?.aborted) {
      await new Promise<void>((resolve) => (wake = resolve))
      for (; due > 0; due--) yield value
    }
    throw abortError(signal)
  } finally {
    stop()
  }
}

function abortError(signal: AbortSignal | undefined): Error {
  const error = new Error('The operation was aborted', { cause: signal?.reason })
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' })
}

/** The timer calls the result with itself as `this`. */
function withArguments(callback: AnyFunction, args: readonly unknown[]): () => void {
  return function (this: unknown) {
    callback.call(this, ...args)
  }
}

function delayUsOf(given: unknown): number {
  const ms = Number(given)
  if (ms < MISTAKEN_DELAY_MS) return MISTAKEN_US
  return 1000 * (ms >= 1 && ms <= DELAY_MS_MAX ? Math.trunc(ms) : 1)
}
