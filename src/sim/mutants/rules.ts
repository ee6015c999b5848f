/** Everything that a mutant can replace: the rules of the brokers and those of their clients. */

import { type Rules as BrokerRules, correctRules } from '../../broker/rules.ts'
import { type ClientRules, clientRules } from '../../client/rules.ts'
import { type MirrorRules, mirrorRules } from '../../services/mirror/rules.ts'
import { type RegistryRules, registryRules } from '../../services/registry/rules.ts'
import { type StreamRules, streamRules } from '../../services/streams/rules.ts'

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
