/** The facts about samsa's clients. `ClientTick` comes with every `Tick`, for each client that has a pending call, owes an outcome, or is in a group. */

import type { RoleEvent } from './attempt.ts'
import type { Client } from './client.ts'

export type ClientFact = { readonly client: Client } & (RoleEvent | { readonly type: 'ClientTick' })
