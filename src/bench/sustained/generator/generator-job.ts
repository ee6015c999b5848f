/** What a sustained run asks of one generator. It is a plain value, because the generator is a separate process. */

import type { ClientSecurity } from '../../../wire/client-security.ts'
import type { Address } from '../../../world/network.ts'
import type { Scenario } from '../scenario.ts'
import type { Share } from '../shares.ts'

export interface GeneratorJob extends Scenario {
  readonly share: Share
  readonly access: {
    readonly bootstrap: readonly Address[]
    readonly security: ClientSecurity
    readonly clientId?: string
  }
  readonly values: readonly Uint8Array[]
}
