/** The network of a world, and its errors. */

import { StacklessError } from './stackless-error.ts'
import type { TlsListenerOptions, TlsOptions } from './tls.ts'

/**
 * Connections that behave like TCP: ordered bytes without message boundaries, back-pressure, half-close, reset.
 *
 * A connection reads into buffers that its owner supplies, so a frame can be received without copying. Bytes may be
 * split at any point. Host names are resolved by the platform.
 *
 * With TLS options, the owner sends and receives the same bytes, and the network encrypts them. Options that cannot be
 * used, such as a missing file, fail the call with `TLS_UNUSABLE`. The simulated network has no TLS, and always does that.
 */
export interface Network {
  /**
   * Listens on an address. Port 0 picks a free port, and an empty host means all interfaces. `done` gets the bound
   * address or an error (`ADDRESS_IN_USE`, `ADDRESS_UNAVAILABLE`, …). `accept` is called for each connection and
   * returns its owner. With `tls` it is called before the handshake, which starts when the connection is not paused.
   */
  listen(
    address: Address,
    accept: (connection: Connection) => ConnectionOwner,
    done: (error: NetworkError | undefined, bound: Address) => void,
    tls?: TlsListenerOptions,
  ): Listener
  /** Connects, completes the handshake if there is `tls`, and then calls `owner.connected()` or `owner.closed(error)`. */
  connect(address: Address, owner: ConnectionOwner, tls?: TlsOptions): Connection
  /** Finds the best guess of the name under which other machines can reach this one. */
  ownName(done: (name: string) => void): void
}

export interface Address {
  readonly host: string
  /** 0…65535. */
  readonly port: number
}

export interface Listener {
  /** Stops accepting. Existing connections stay open. */
  close(): void
  /** New connections use these options, which `Cryptography.tlsProblem` has accepted. Absent in a network without TLS. */
  renewTls?(tls: TlsListenerOptions): void
}

/** The callbacks of a connection. Each call is a separate event. */
export interface ConnectionOwner {
  /** The connection is established. Not called for accepted connections, which are established from the start. */
  connected(): void
  /**
   * Returns the buffer for the next bytes. It must have room for at least one byte, and is borrowed until `received` or
   * `closed`. This is called just before a read, and may be called again without `received` if nothing arrived.
   */
  receiveBuffer(): Uint8Array
  /** Bytes `[0, count)` of the last receive buffer are filled; `count` >= 1. */
  received(count: number): void
  /** `unsentBytes` has fallen to zero after a `send` that returned false. */
  writable(): void
  /** The peer has half-closed: nothing more will be received. Sending is still possible. */
  ended(): void
  /** The connection is closed; this is the last call. There is no error if both sides ended or this side called `reset`. */
  closed(error: NetworkError | undefined): void
}

export interface Connection {
  readonly remote: Address
  /**
   * The subject of a TLS client's verified certificate, in the form of RFC 2253: `CN=alice,O=Example`. It is known once
   * the first bytes are received. Undefined without such a certificate.
   */
  readonly peerName?: string | undefined
  /** The number of bytes that `send` accepted and that are still queued. */
  readonly unsentBytes: number
  /**
   * Queues the parts in order. The connection now owns them, and they must not be changed. A result of false asks the
   * caller to wait for `writable`; the parts are still sent. After `end` or a close, it sends nothing and returns
   * false. May be called before `connected`.
   */
  send(parts: readonly Uint8Array[]): boolean
  /** Stops receiving until `resume`, except for one delivery in progress. The peer sees back-pressure. */
  pause(): void
  resume(): void
  /** Half-closes once everything queued is sent. */
  end(): void
  /** Drops unsent bytes and resets the connection. `closed` follows in a later event. */
  reset(): void
}

/** `TLS_FAILED`: one side refused the other's certificate or handshake. `TLS_UNUSABLE`: this side's options are wrong. */
export type NetworkErrorCode =
  | 'REFUSED'
  | 'RESET'
  | 'TIMED_OUT'
  | 'UNREACHABLE'
  | 'HOST_NOT_FOUND'
  | 'ADDRESS_IN_USE'
  | 'ADDRESS_UNAVAILABLE'
  | 'TLS_FAILED'
  | 'TLS_UNUSABLE'
  | 'OTHER'

/** An operating failure of the network. Programs should check `code`, not the message. */
export class NetworkError extends StacklessError {
  override readonly name = 'NetworkError'
  readonly code: NetworkErrorCode

  constructor(code: NetworkErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/** A connection that does nothing, for a process that has stopped. */
export function inertConnection(remote: Address): Connection {
  const nothing = () => undefined
  return { remote, unsentBytes: 0, send: () => false, pause: nothing, resume: nothing, end: nothing, reset: nothing }
}
