/** What a handler knows about a request. */

import type { Pipeline } from '../../wire/exchange.ts'
import type { Address } from '../../world/network.ts'
import type { SecurityProtocol } from '../config/listener-parsing.ts'
import type { Decompression } from '../produce/background-decompression.ts'

/** The principal of a client that has not authenticated. */
export const ANONYMOUS = 'User:ANONYMOUS'

/** The identity of a connection's client. */
export interface Session {
  /** `TYPE:NAME`, such as `User:alice`. The name may contain colons. */
  readonly principal: string
  readonly securityProtocol: SecurityProtocol
  /** The client's IP address. */
  readonly clientHost: string
  /** Set for a node's requests to itself, which need no permission. */
  readonly isThisNode?: true
}

/** The session of a client on a PLAINTEXT listener. */
export function anonymousSession(clientHost: string): Session {
  return { principal: ANONYMOUS, securityProtocol: 'PLAINTEXT', clientHost }
}

/** The name by which quotas know a session's user. */
export function userOf({ principal }: Session): string {
  return principal.slice(principal.indexOf(':') + 1)
}

/** Who sent a request, and how. */
export interface RequestContext {
  readonly apiVersion: number
  readonly clientId: string | null
  /** Absent for a node's requests to itself. */
  readonly correlationId?: number | undefined
  readonly session: Session
  readonly listener: string
  readonly remote: Address
  /**
   * Registers `abandon`, which is called if the client disconnects before the response, so that the handler can stop
   * waiting. Absent for a node's requests to itself.
   */
  readonly whenGone?: ((abandon: () => void) => void) | undefined
  /** Absent for a node's requests to itself. */
  readonly pipeline?: Pipeline | undefined
  /** For a Produce, the decompression that began while it waited behind another request. */
  readonly decompression?: Decompression | undefined
  /** Identifies the connection. Absent for a node's requests to itself. */
  readonly connection?: object | undefined
  /** For a Fetch or ShareFetch under a quota, the most bytes of records that it may return. 0 means none, and without waiting. */
  readonly fetchBytesMax?: number | undefined
}
