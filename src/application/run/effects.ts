/**
 * The calls of a process to the world outside Kafka: `effect`, and `fetch` to a host that the simulation serves.
 *
 * A call takes three events, so that a fault can land on either side of its action:
 *
 *     request travels ─▶ step "before" ─▶ action, checks, step "after" ─▶ response travels ─▶ the promise settles
 */

import type { CallVerdict, Step } from '../../sim/faults/step.ts'
import { drawBelow } from '../../world/random.ts'
import type { CheckContext, HttpHandler } from '../definition.ts'
import { later, type Sandbox } from '../sandbox/sandbox.ts'

export interface Call {
  readonly name: string
  /** `POST /charges`, for an HTTP call. */
  readonly request?: string
  /** The stack trace of the caller, if the run is recorded. */
  readonly stack: string | undefined
}

export interface EffectListener {
  readonly isRecording: boolean
  onStep(when: Step['when'], call: Call): CallVerdict | undefined
  /** The action has run. `outcome` describes an error or an HTTP status. */
  onAction(call: Call, outcome: string | undefined): void
}

/** The time for one direction of a call is drawn from this range, in microseconds. */
const TRAVEL_US = { min: 500, spread: 10_000 }

export function effect(
  sandbox: Sandbox,
  listener: EffectListener,
  name: string,
  action: () => unknown,
): Promise<unknown> {
  if (typeof name !== 'string' || typeof action !== 'function') {
    sandbox.refuse('this call of effect', "call it with a name and a function: effect('charge', () => …)")
  }
  return perform(sandbox, listener, { name, stack: stackFor(listener) }, action)
}

/** Serves a call of `fetch`. An abort ends the wait, but does not undo the call. */
export async function serveFetch(
  sandbox: Sandbox,
  listener: EffectListener,
  request: Request,
  server: {
    readonly handlers: Readonly<Record<string, HttpHandler<unknown>>>
    readonly context: CheckContext<unknown>
  },
): Promise<Response> {
  const { host, hostname, pathname } = new URL(request.url)
  const name = [host, hostname].find((each) => Object.hasOwn(server.handlers, each))
  if (name === undefined)
    return sandbox.refuse(`fetch to ${host}`, `add a handler: http: { '${host}': (request) => … }`)
  const { signal } = request
  signal.throwIfAborted()
  const call = { name, request: `${request.method} ${pathname}`, stack: stackFor(listener) }
  const response = perform(sandbox, listener, call, async () => {
    try {
      const result = await server.handlers[name]!(request, server.context)
      if (result instanceof Response) return result
    } catch (error) {
      return new Response(String(error), { status: 500 })
    }
    return sandbox.refuse(`the result of the handler for ${name}`, 'return a Response, such as Response.json({})')
  })
  return await new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason))
    // The request keeps its signal alive, which Node otherwise links only weakly to the caller's.
    response.then((value) => request && resolve(value as Response), reject)
  })
}

function perform(sandbox: Sandbox, listener: EffectListener, call: Call, action: () => unknown): Promise<unknown> {
  const travelUs = () => TRAVEL_US.min + drawBelow(sandbox.random, TRAVEL_US.spread)
  const pass = (when: Step['when'], us: number, reject: (error: unknown) => void, proceed: () => void): void => {
    const { delayMs = 0, isLost = false } = listener.onStep(when, call) ?? {}
    later(sandbox, us + delayMs * 1000, isLost && call.request !== undefined ? () => reject(lostCall()) : proceed)
  }
  return new Promise((resolve, reject) => {
    const finish = (outcome: string | undefined, settle: () => void): void => {
      listener.onAction(call, outcome)
      pass('after', travelUs(), reject, settle)
    }
    const act = (): void => {
      new Promise((done) => done(action())).then(
        (value) => finish(value instanceof Response ? `status ${value.status}` : undefined, () => resolve(value)),
        (error: unknown) => finish(`throws ${error}`, () => reject(error)),
      )
    }
    later(sandbox, travelUs(), () => pass('before', 0, reject, act))
  })
}

/** The error of Node's `fetch` for a connection that the other side has closed. */
function lostCall(): Error {
  const cause = Object.assign(new Error('other side closed'), { name: 'SocketError', code: 'UND_ERR_SOCKET' })
  return new TypeError('fetch failed', { cause })
}

function stackFor({ isRecording }: EffectListener): string | undefined {
  return isRecording ? new Error().stack : undefined
}
