/** A network that reports each request of a process that is a step, just before it leaves. */

import { type StepKind, stepApis } from '../../../sim/faults/step.ts'
import type { Address, Connection, ConnectionOwner, Network } from '../../../world/network.ts'
import type { World } from '../../../world/world.ts'

/** Returns true if the step has triggered a fault, which is injected after the current event. */
type OnStep = (step: StepKind) => boolean

const stepsByApi: ReadonlyMap<number, StepKind> = new Map(
  Object.entries(stepApis).map(([step, { key }]) => [key, step as StepKind]),
)

/** A request starts with `[size i32][api key i16]`. */
const HEAD_BYTES = 6

export function steppingNetwork({ network, clock }: World, onStep: OnStep): Network {
  return {
    listen: (...args) => network.listen(...args),
    ownName: (done) => network.ownName(done),
    connect: (address, owner, tls) =>
      new SteppingConnection(network.connect(address, owner, tls), owner, clock, onStep),
  }
}

class SteppingConnection implements Connection {
  readonly #connection: Connection
  readonly #owner: ConnectionOwner
  readonly #clock: World['clock']
  readonly #onStep: OnStep
  readonly #head = Buffer.alloc(HEAD_BYTES)
  #headBytes = 0
  /** What is left of the current request after its head. */
  #bodyBytes = 0

  constructor(connection: Connection, owner: ConnectionOwner, clock: World['clock'], onStep: OnStep) {
    this.#connection = connection
    this.#owner = owner
    this.#clock = clock
    this.#onStep = onStep
  }

  get remote(): Address {
    return this.#connection.remote
  }

  get unsentBytes(): number {
    return this.#connection.unsentBytes
  }

  /** After a fault, the bytes leave in a later event, if the process lives to see it. The caller waits for `writable`. */
  send(parts: readonly Uint8Array[]): boolean {
    const steps = parts.flatMap((part) => this.#stepsIn(part))
    if (steps.filter(this.#onStep).length === 0) return this.#connection.send(parts)
    this.#clock.setTimer(0, () => {
      if (this.#connection.send(parts)) this.#owner.writable()
    })
    return false
  }

  pause(): void {
    this.#connection.pause()
  }

  resume(): void {
    this.#connection.resume()
  }

  end(): void {
    this.#connection.end()
  }

  reset(): void {
    this.#connection.reset()
  }

  #stepsIn(bytes: Uint8Array): readonly StepKind[] {
    const steps: StepKind[] = []
    for (let at = 0; at < bytes.length; ) {
      if (this.#bodyBytes > 0) {
        const skipped = Math.min(this.#bodyBytes, bytes.length - at)
        this.#bodyBytes -= skipped
        at += skipped
        continue
      }
      this.#head[this.#headBytes++] = bytes[at++]!
      if (this.#headBytes < HEAD_BYTES) continue
      this.#headBytes = 0
      this.#bodyBytes = this.#head.readInt32BE(0) - 2
      const step = stepsByApi.get(this.#head.readInt16BE(4))
      if (step !== undefined) steps.push(step)
    }
    return steps
  }
}
