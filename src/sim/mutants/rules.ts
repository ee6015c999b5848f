/** Everything that a mutant can replace: the rules of the brokers and those of their clients. */

import { type Rules as BrokerRules, correctRules } from '../../broker/rules.ts'
import { type ClientRules, clientRules } from '../../client/rules.ts'
import { type MirrorRules, mirrorRules } from '../../mirror/rules.ts'
import { type RegistryRules, registryRules } from '../../registry/rules.ts'
import { type StreamRules, streamRules } from '../../streams/rules.ts'

export interface Rules extends BrokerRules {
  readonly client: ClientRules
  readonly registry: RegistryRules
  readonly mirror: MirrorRules
  readonly streams: StreamRules
}

/** The correct rules. */
export const allRules: Rules = {
  ...correctRules,
  client: clientRules,
  registry: registryRules,
  mirror: mirrorRules,
  streams: streamRules,
}
