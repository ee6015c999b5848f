/** A connection that only sends the given requests: it does not negotiate, authenticate, renew its session or honour throttle times. */

import type { Api } from '../../../protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../../protocol/headers.ts'
import type { Decoded, Encodable, Message } from '../../../protocol/schema.ts'
import { FRAME_BYTES_MAX, FrameReceiver } from '../../../wire/frame-receiver.ts'
import { ClientLogin } from '../../../wire/sasl/client-login.ts'
import type { ClientSasl } from '../../../wire/sasl/client-sasl.ts'
import type { Address, Connection } from '../../../world/network.ts'
import { promised } from '../../../world/promises.ts'
import type { Machine } from '../program.ts'

/** How long it waits for a response, unless the request says otherwise. */
export const WAIT_MS = 3000

/** A request with its API and version. */
export interface RawRequest<Response extends Message = Message> {
  readonly api: Api<Message, Response>
  readonly version: number
  readonly body: Encodable<Message>
}

/** Default: the newest version. */
export function rawRequest<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  body: Encodable<Request>,
  version = api.versions.max,
): RawRequest<Response> {
  return { api, version, body: body as Encodable<Message> }
}

export class RawConnection {
  readonly #machine: Machine
  readonly #connection: Connection
  #correlationId = 0
  #state: 'connecting' | 'open' | 'closed' = 'connecting'
  /** Receives the next frame, or nothing when the connection has opened or closed. */
  #waiting: ((frame?: Uint8Array) => void) | undefined

  private constructor(machine: Machine, address: Address) {
    const receiver = new FrameReceiver(FRAME_BYTES_MAX, (frame) => this.#notify(frame.slice()))
    this.#machine = machine
    this.#connection = machine.world.network.connect(address, {
      connected: () => {
        this.#state = 'open'
        this.#notify()
      },
      receiveBuffer: () => receiver.receiveBuffer(),
      received: (count) => void receiver.received(count),
      writable: () => undefined,
      ended: () => this.close(),
      closed: () => this.close(),
    })
  }

  /** Runs `use` with a new connection, which may have failed to open, and closes it afterwards. */
  static async use<T>(machine: Machine, address: Address, use: (connection: RawConnection) => Promise<T>): Promise<T> {
    const connection = new RawConnection(machine, address)
    await promised(machine.world.promises, (done) => connection.#wait(WAIT_MS, () => done(undefined, undefined)))
    const result = await use(connection)
    connection.close()
    return result
  }

  /** Returns whether the broker has accepted the credentials. */
  logIn(sasl: ClientSasl): Promise<boolean> {
    const { world, name } = this.#machine
    return promised(world.promises, (done) => {
      const failed = () => done(undefined, false)
      new ClientLogin(world, sasl, {
        name,
        isRepeated: false,
        versionFor: (api) => api.versions.max,
        send: (api, version, body, responded) =>
          this.#send(rawRequest(api, body, version), WAIT_MS, (response) =>
            response ? responded(response) : failed(),
          ),
        succeeded: () => done(undefined, true),
        failed,
      }).start()
    })
  }

  /** Returns undefined if the connection closes or the time runs out. */
  request<Response extends Message>(
    request: RawRequest<Response>,
    waitMs = WAIT_MS,
  ): Promise<Decoded<Response> | undefined> {
    return promised(this.#machine.world.promises, (done) =>
      this.#send(request, waitMs, (response) => done(undefined, response)),
    )
  }

  close(): void {
    if (this.#state === 'closed') return
    this.#state = 'closed'
    this.#connection.reset()
    this.#notify()
  }

  #send<Response extends Message>(
    { api, version, body }: RawRequest<Response>,
    waitMs: number,
    done: (response: Decoded<Response> | undefined) => void,
  ): void {
    if (this.#state !== 'open') return done(undefined)
    this.#wait(waitMs, (frame) => done(frame && decodeResponse(api, version, frame).body))
    this.#connection.send([encodeRequest(api, version, this.#correlationId++, this.#machine.name, body)])
  }

  #wait(waitMs: number, done: (frame?: Uint8Array) => void): void {
    const timer = this.#machine.world.clock.setTimer(waitMs * 1000, () => this.close())
    this.#waiting = (frame) => {
      timer.cancel()
      done(frame)
    }
  }

  #notify(frame?: Uint8Array): void {
    const waiting = this.#waiting
    this.#waiting = undefined
    waiting?.(frame)
  }
}
