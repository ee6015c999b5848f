/** The facts about samsa's clients. */

import type { ClientEvent, TracedAttempt } from '../../../client/trace.ts'
import type { Attempt } from './attempt.ts'
import type { Client } from './client.ts'

export type AttemptEvent = Extract<ClientEvent, { readonly attempt: TracedAttempt }>

export type ClientFact = { readonly client: Client } & (
  | Exclude<ClientEvent, AttemptEvent>
  | { readonly type: 'AttemptStarted'; readonly attempt: Attempt }
  /** The attempt already has its request. */
  | { readonly type: 'AttemptSent'; readonly attempt: Attempt }
  /** The attempt already has its outcome. */
  | { readonly type: 'AttemptEnded'; readonly attempt: Attempt }
  /** With every `Tick`, for each client that has a pending call or is a member of a group. */
  | { readonly type: 'ClientTick' }
)
