/** A client whose calls, requests and responses are written by hand. */

import { expect, test } from 'vitest'
import { clientSettings } from '../../../../../src/client/options.ts'
import { type ClientEvent, ClientTrace, type ClientTraced } from '../../../../../src/client/trace.ts'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { type Api, apis } from '../../../../../src/protocol/apis.ts'
import * as clients from '../../../../../src/sim/invariants/clients/table.ts'
import { WireError } from '../../../../../src/wire/wire-error.ts'

export const MACHINE = 50
export const orders = { topic: 'orders', partition: 0 }
export const lost = new WireError('CLOSED', 'the connection was lost', { sent: true })

export function failure(error: string, certainty: 'definite' | 'indefinite' = 'definite') {
  return { kind: 'failed', certainty, error, message: '' } as const
}

export class ClientScript extends ObservedCluster {
  readonly #trace = new ClientTrace(
    { listening: true, emit: (event) => this.model.applyClientTrace(MACHINE, event as ClientTraced) },
    clientSettings({ bootstrap: [{ host: 'broker', port: 9092 }], clientId: 'shop' }),
  )

  constructor() {
    super({ invariants: Object.values(clients) })
  }

  emit(type: ClientEvent['type'], fields: object = {}): void {
    this.#trace.emit({ type, ...fields } as ClientEvent)
  }

  call(api: Api, timeoutMs = 60_000) {
    return this.#trace.startCall(api, timeoutMs)
  }

  /** Returns the function that delivers the response or the error. */
  send(api: Api, body: object = {}, broker = 1): (result: object) => void {
    const attempt = { broker, api }
    this.emit('AttemptStarted', { attempt })
    this.emit('AttemptSent', { attempt, version: api.versions.max, body })
    return (result) =>
      this.emit(
        'AttemptEnded',
        result instanceof WireError ? { attempt, error: result } : { attempt, response: result },
      )
  }

  /** It receives the metadata of `orders`, which has two partitions. */
  learn(leaderId = 1, leaderEpoch = 0): void {
    const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, leaderId, leaderEpoch }))
    this.send(apis.metadata)({ errorCode: 0, topics: [{ name: 'orders', topicId: 'id', partitions }] })
  }
}

/** Plays a script twice. It must violate an invariant with this message if `isWrong`, and none otherwise. */
export function testBothWays(
  name: string,
  message: RegExp,
  play: (script: ClientScript, isWrong: boolean) => void,
): void {
  test(name, () => {
    const right = new ClientScript()
    const wrong = new ClientScript()
    play(right, false)
    play(wrong, true)
    expect(right.violations).toEqual([])
    expect(wrong.violations[0]).toMatch(message)
  })
}
