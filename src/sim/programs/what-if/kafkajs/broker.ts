/**
 * kafkajs's two connections to one broker, of which one is for fetches. Unlike other clients it keeps a connection whose request
 * has timed out, so it goes on asking a broker that is silent. Source: `broker/index.js` and `network` of 2.2.4.
 */

import { type Api, apis } from '../../../../protocol/apis.ts'
import { correlationIdOf, decodeResponse, encodeRequest } from '../../../../protocol/headers.ts'
import type { Decoded, Encodable, Message } from '../../../../protocol/schema.ts'
import { FRAME_BYTES_MAX, FrameReceiver } from '../../../../wire/frame-receiver.ts'
import type { Timer } from '../../../../world/clock.ts'
import type { Address, Connection } from '../../../../world/network.ts'
import type { Machine } from '../../program.ts'
import { Failure, failureIn, Lock, shared } from './failures.ts'

/** With these a client gets no hint of a new leader, and no notice that its log was truncated. */
const VERSIONS: Readonly<Record<string, number>> = {
  ApiVersions: 2,
  Produce: 7,
  Fetch: 11,
  ListOffsets: 3,
  Metadata: 6,
  OffsetCommit: 5,
  OffsetFetch: 4,
  FindCoordinator: 2,
  JoinGroup: 5,
  Heartbeat: 3,
  LeaveGroup: 3,
  SyncGroup: 3,
  InitProducerId: 1,
  AddPartitionsToTxn: 1,
  EndTxn: 1,
}
const AUTHENTICATION_TIMEOUT_MS = 10_000

export interface BrokerSettings {
  readonly requestTimeoutMs: number
  readonly connectionTimeoutMs: number
  readonly maxInFlight: number
}

interface CallOptions {
  /** Counts if it is longer than the request timeout. */
  readonly timeoutMs?: number
  readonly expectsResponse?: boolean
}

export class Broker {
  readonly address: Address
  readonly #lock: Lock
  readonly #main: Link
  readonly #fetching: Link
  /** Only a broker from the bootstrap list is asked for its versions. */
  #needsVersions: boolean

  constructor(machine: Machine, address: Address, settings: BrokerSettings, isSeed: boolean) {
    this.address = address
    this.#lock = new Lock(machine, 2 * settings.connectionTimeoutMs + AUTHENTICATION_TIMEOUT_MS)
    this.#main = new Link(machine, address, settings)
    this.#fetching = new Link(machine, address, settings)
    this.#needsVersions = isSeed
  }

  get isConnected(): boolean {
    return this.#main.isOpen || this.#fetching.isOpen
  }

  connect(): Promise<void> {
    return this.#lock.during(async () => {
      if (this.isConnected) return
      await this.#main.open()
      if (this.#needsVersions) await this.call(apis.apiVersions, {})
      this.#needsVersions = false
    })
  }

  async disconnect(): Promise<void> {
    await Promise.all([this.#main.close(), this.#fetching.close()])
  }

  /** Rejects with a `Failure` if no response arrives. The caller checks the codes in it. */
  async call<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: Encodable<Request>,
    options: CallOptions = {},
  ): Promise<Decoded<Response>> {
    const link = api.key === apis.fetch.key ? this.#fetching : this.#main
    const version = VERSIONS[api.name]!
    try {
      if (!link.isOpen) await link.open()
      const frame = await link.send((id, clientId) => encodeRequest(api, version, id, clientId, body), options)
      return (frame && decodeResponse(api, version, frame).body)!
    } catch (error) {
      if (failureIn(error).is('CLOSED')) await this.disconnect()
      throw error
    }
  }
}

interface Call extends CallOptions {
  readonly id: number
  readonly bytes: Uint8Array
  settle(result: Uint8Array | Failure | undefined): void
  timer?: Timer
}

/** One connection, which can be opened again. */
class Link {
  readonly open = shared(() => this.#open())
  readonly #machine: Machine
  readonly #address: Address
  readonly #settings: BrokerSettings
  readonly #inFlight = new Map<number, Call>()
  readonly #queued: Call[] = []
  readonly #closing: (() => void)[] = []
  #socket: Connection | undefined
  #nextId = 0

  constructor(machine: Machine, address: Address, settings: BrokerSettings) {
    this.#machine = machine
    this.#address = address
    this.#settings = settings
  }

  get isOpen(): boolean {
    return this.#socket !== undefined
  }

  send(encode: (id: number, clientId: string) => Uint8Array, options: CallOptions): Promise<Uint8Array | undefined> {
    return new Promise((resolve, reject) => {
      if (!this.isOpen) return reject(new Failure('DISCONNECTED'))
      const id = this.#nextId++
      const settle: Call['settle'] = (result) => (result instanceof Failure ? reject(result) : resolve(result))
      this.#queued.push({ id, bytes: encode(id, this.#machine.name), settle, ...options })
      this.#sendQueued()
    })
  }

  /** Waits for the pending requests, and takes new ones meanwhile. */
  async close(): Promise<void> {
    if (this.#inFlight.size > 0) await new Promise<void>((resolve) => this.#closing.push(resolve))
    this.#socket?.end()
    this.#socket = undefined
  }

  #open(): Promise<void> {
    const { clock, network, promises } = this.#machine.world
    return new Promise((resolve, reject) => {
      const receiver = new FrameReceiver(FRAME_BYTES_MAX, (frame) => this.#settle(correlationIdOf(frame), frame))
      const fail = (failure: Failure): void => {
        timer.cancel()
        promises.mark()
        reject(failure)
        if (this.#socket !== socket) return
        this.#socket = undefined
        for (const call of this.#queued.splice(0)) call.settle(failure)
        for (const id of [...this.#inFlight.keys()]) this.#settle(id, failure)
      }
      const timer = clock.setTimer(this.#settings.connectionTimeoutMs * 1000, () => {
        fail(new Failure('DISCONNECTED', 'TIMED_OUT'))
        socket.reset()
      })
      const socket = network.connect(this.#address, {
        connected: () => {
          timer.cancel()
          this.#socket = socket
          promises.mark()
          resolve()
        },
        receiveBuffer: () => receiver.receiveBuffer(),
        received: (count) => void receiver.received(count),
        writable: () => undefined,
        ended: () => {
          fail(Object.assign(new Failure('CLOSED'), { host: this.#address.host }))
          socket.end()
        },
        closed: (error) => fail(new Failure(error?.code === 'REFUSED' ? 'REFUSED' : 'DISCONNECTED')),
      })
    })
  }

  #sendQueued(): void {
    const { requestTimeoutMs, maxInFlight } = this.#settings
    while (this.#queued.length > 0 && this.#inFlight.size < maxInFlight) {
      const call = this.#queued.shift()!
      this.#socket!.send([call.bytes])
      if (call.expectsResponse === false) {
        call.settle(undefined)
        continue
      }
      this.#inFlight.set(call.id, call)
      const timeoutUs = Math.max(requestTimeoutMs, call.timeoutMs ?? 0) * 1000
      call.timer = this.#machine.world.clock.setTimer(timeoutUs, () => this.#settle(call.id, new Failure('TIMED_OUT')))
    }
  }

  /** The response to a request that has timed out is dropped. */
  #settle(id: number, result: Uint8Array | Failure): void {
    const call = this.#inFlight.get(id)
    if (call === undefined) return
    this.#inFlight.delete(id)
    call.timer!.cancel()
    this.#machine.world.promises.mark()
    this.#sendQueued()
    if (this.#inFlight.size === 0) for (const resume of this.#closing.splice(0)) resume()
    call.settle(result)
  }
}
