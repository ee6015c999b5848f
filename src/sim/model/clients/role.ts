/** What the models of a producer, a consumer and a member read of their client. */

import type { ClientEvent } from '../../../client/trace.ts'
import type { KnownLeaders } from './known-leaders.ts'

export interface RoleClient {
  readonly nowUs: number
  readonly leaders: KnownLeaders
}

export type EventOf<Type extends ClientEvent['type']> = ClientEvent & { readonly type: Type }
