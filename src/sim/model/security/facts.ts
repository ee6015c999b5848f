/** The facts about the sessions and tenants of a secured cluster. */

import type { AtNode, OnWire } from '../../facts/facts.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { SecurityState } from './security-state.ts'

export interface Session {
  readonly user: string
  /** The virtual time by which the broker's own clock has passed the session's end. Infinite if it has none. */
  readonly expiredUs: number
}

export type SecurityFact =
  /** An authentication has ended. */
  | (OnWire & {
      readonly type: 'LoginEnded'
      readonly mechanism: string
      readonly user: string
      readonly isAccepted: boolean
      /** For each state that the node has had since the login began, whether the credentials were right. */
      readonly verdicts: readonly boolean[]
      /** The session that is being renewed, if any. */
      readonly previous: Session | undefined
    })
  /** A node has refused a request because its session has expired. `mayBeDue` says whether the node's clock can show that. */
  | (AtNode & { readonly type: 'SessionEnded'; readonly request: SeenRequest; readonly mayBeDue: boolean })
  /** A node of a secured cluster has responded to a request that is not part of an authentication. */
  | (OnWire & {
      readonly type: 'Served'
      readonly body: unknown
      /** Undefined if the connection has not authenticated. */
      readonly session: Session | undefined
      /** The states that the node has had since the request was sent, oldest first. */
      readonly states: readonly SecurityState[]
      /** The same for all controllers, which may have handled the request in its place. */
      statesOfControllers(): readonly SecurityState[]
      /** The end of the node's image when the request was sent. */
      readonly imageEnd: number
    })

/** The greedy tenant has opened a connection, and has had a response on it or seen it closed. */
export interface TenantConnected extends AtNode {
  readonly type: 'TenantConnected'
  /** The tenant's machine. */
  readonly client: number
  /** When it began to connect, and the end of the node's image then. */
  readonly sinceUs: number
  readonly imageEnd: number
  readonly isServed: boolean
}

/** A tenant has had no response for a while, although its connection is open and its throttle time is over. */
export interface TenantWaited extends AtNode {
  readonly type: 'TenantWaited'
  readonly tenant: string
  /** When it sent the request that was throttled. */
  readonly sinceUs: number
  readonly throttleMs: number
  /** How much longer than the throttle time it has waited. */
  readonly overdueMs: number
}
