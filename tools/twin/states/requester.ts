/** Sends requests of exact versions to one listener, in either world. No request waits behind another on its connection. */

import type { Api } from '../../../src/protocol/apis.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts'
import { Peers } from '../../../src/wire/peers.ts'
import type { Address } from '../../../src/world/network.ts'
import { promised } from '../../../src/world/promises.ts'
import { sleep } from '../../../src/world/sleep.ts'
import type { World } from '../../../src/world/world.ts'
import { codesOf } from '../error-codes.ts'

const TIMEOUT_MS = 120_000
const PAUSE_MS_MAX = 1000

export class Requester {
  readonly world: World
  readonly #address: Address
  readonly #clientId: string
  readonly #idle: Peers[] = []
  readonly #busy = new Set<Peers>()

  constructor(world: World, address: Address, clientId = 'twin') {
    this.world = world
    this.#address = address
    this.#clientId = clientId
  }

  async ask<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request>,
  ): Promise<Decoded<Response>> {
    const { world } = this
    const peers =
      this.#idle.pop() ?? new Peers({ world, security: {}, clientId: this.#clientId, setupTimeoutMs: TIMEOUT_MS })
    const pinned = { ...api, versions: { min: version, max: version } }
    this.#busy.add(peers)
    const response = await promised<Decoded<Response>>(world.promises, (done) =>
      peers.request(
        this.#address,
        pinned,
        () => body,
        TIMEOUT_MS,
        (error, decoded) => done(error, decoded!),
      ),
    )
    if (this.#busy.delete(peers)) this.#idle.push(peers)
    return response
  }

  /** Repeats a request until its response is the expected one, by default one without an error. */
  async until<T>(send: () => Promise<T>, isExpected = (response: T) => errorOf(response) === 'NONE'): Promise<T> {
    const deadlineUs = this.world.clock.monotonicUs() + TIMEOUT_MS * 1000
    for (let pauseMs = 5; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
      const response = await send()
      if (isExpected(response)) return response
      if (this.world.clock.monotonicUs() > deadlineUs) throw new Error(`${send} still gets ${JSON.stringify(response)}`)
      await sleep(this.world, pauseMs)
    }
  }

  /** Fails the requests that have no response yet. */
  abandon(): void {
    for (const peers of this.#busy) peers.close()
    this.#busy.clear()
  }

  close(): void {
    this.abandon()
    for (const peers of this.#idle.splice(0)) peers.close()
  }
}

/** The name of the error in a response, at any depth. */
export function errorOf(response: unknown): string {
  return errorName(Number(codesOf({ answer: response }).find((code) => code !== '0') ?? 0))
}

/** Leaves a request waiting at the broker, until `abandon` fails it. */
export function leaveWaiting(response: Promise<unknown>): void {
  response.catch(() => undefined)
}
