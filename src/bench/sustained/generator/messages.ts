/** The messages between a sustained run and the processes of its generators. */

import type { ClientSecurity } from '../../../wire/client-security.ts'
import type { Address } from '../../../world/network.ts'
import type { Recording } from '../recording.ts'
import type { Scenario } from '../scenario.ts'
import type { Share } from '../shares.ts'

export interface GeneratorJob extends Scenario {
  readonly share: Share
  readonly access: { readonly bootstrap: readonly Address[]; readonly security: ClientSecurity }
  readonly values: readonly Uint8Array[]
}

/** Each request but `stop` gets one response. `stop` makes the current request, and all later ones, end early. */
export type GeneratorRequest =
  | { readonly kind: 'prepare'; readonly job: GeneratorJob }
  /** `originMs` is the wall time at which the warm-up ends. */
  | { readonly kind: 'measure'; readonly originMs: number }
  | { readonly kind: 'check' | 'close' | 'stop' }

export interface GeneratorResponse {
  /** For `measure` and `check`. */
  readonly recording?: Recording
  readonly failure?: string
}
