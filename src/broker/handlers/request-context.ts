/** What a handler knows about a request. It has a principal and a listener although there is no authentication. */

import type { Pipeline } from '../../wire/exchange.ts'
import type { Address } from '../../world/network.ts'

/** Who sent a request, and how. */
export interface RequestContext {
  readonly apiVersion: number
  readonly clientId: string | null
  /** Always anonymous, because there is no authentication. */
  readonly principal: string
  readonly listener: string
  readonly remote: Address
  /**
   * Registers `abandon`, which is called if the client disconnects before the response, so that the handler can stop
   * waiting. Absent for a node's requests to itself.
   */
  readonly whenGone?: (abandon: () => void) => void
  /** Absent for a node's requests to itself. */
  readonly pipeline?: Pipeline
}
