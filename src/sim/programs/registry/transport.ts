/**
 * Stands in for HTTP on the simulated network: one connection for each request, and JSON up to the half-close in each direction.
 */

import type { Outcome } from '../../../client/outcomes.ts'
import { decodeUtf8OrEmpty, encodeUtf8 } from '../../../protocol/utf8.ts'
import type { Answer } from '../../../services/registry/requests/answers.ts'
import type { RegistryRequest } from '../../../services/registry/requests/dispatch.ts'
import { parsedObject } from '../../../services/registry/text.ts'
import type { Address, ConnectionOwner } from '../../../world/network.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'

/** Where the instance on a machine listens. */
export function addressOf(host: string): Address {
  return { host, port: 8081 }
}

/** Answers requests. Never resolves; rejects with what `handle` throws. */
export function serve(
  world: World,
  address: Address,
  handle: (request: RegistryRequest) => Promise<Answer>,
): Promise<void> {
  return promised(world.promises, (fail) => {
    world.network.listen(
      address,
      (connection) =>
        receiver((message) => {
          if (message === undefined) return connection.reset()
          const request = message as RegistryRequest
          const reply = (answer: Answer): void => {
            connection.send([encodeUtf8(JSON.stringify(answer))])
            connection.end()
          }
          world.promises.mark()
          const answered = handle({ ...request, query: new Map(request.query) })
          world.promises.whenSettled(answered, reply, (error) => fail(error as Error, undefined))
        }),
      (error) => error !== undefined && fail(error, undefined),
    )
  })
}

/** Sends a request. A failure is definite if no connection was established. */
export function send(world: World, to: Address, request: RegistryRequest, timeoutMs: number): Promise<Outcome<Answer>> {
  return promised(world.promises, (done) => {
    let isSent = false
    const end = (outcome: Outcome<Answer>): void => {
      timer.cancel()
      done(undefined, outcome)
    }
    const fail = (message: string): void =>
      end({ kind: 'failed', certainty: isSent ? 'indefinite' : 'definite', error: 'NETWORK_EXCEPTION', message })
    const timer = world.clock.setTimer(timeoutMs * 1000, () => {
      fail('timed out')
      connection.reset()
    })
    const connection = world.network.connect(to, {
      ...receiver((answer) =>
        answer === undefined ? fail('cut short') : end({ kind: 'ok', value: answer as Answer }),
      ),
      connected: () => {
        isSent = true
        connection.send([encodeUtf8(JSON.stringify({ ...request, query: [...request.query] }))])
        connection.end()
      },
      closed: (error) => fail(error?.code ?? 'closed'),
    })
  })
}

/** `deliver` receives undefined if the message was cut short. */
function receiver(deliver: (message: unknown) => void): ConnectionOwner {
  const buffer = new Uint8Array(4096)
  const bytes: number[] = []
  const ignore = (): void => undefined
  return {
    connected: ignore,
    writable: ignore,
    closed: ignore,
    receiveBuffer: () => buffer,
    received: (count) => void bytes.push(...buffer.subarray(0, count)),
    ended: () => deliver(parsedObject(decodeUtf8OrEmpty(Uint8Array.from(bytes)))),
  }
}
