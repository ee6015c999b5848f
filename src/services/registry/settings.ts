/** The options of a registry instance. */

import type { Outcome } from '../../client/outcomes.ts'
import type { Address } from '../../world/network.ts'
import type { SchemaFormats } from './formats/format.ts'
import type { Answer, RegistryIdentity, TimeLimit } from './requests/answers.ts'
import type { RegistryRequest } from './requests/dispatch.ts'
import { type RegistryRules, registryRules } from './rules.ts'

/** Sends a request to another instance. A failure is definite only if the request cannot have arrived. Never rejects. */
export type Forward = (to: Address, request: RegistryRequest, timeoutMs: number) => Promise<Outcome<Answer>>

export interface RegistryOptions {
  /** Where the other instances reach this one. */
  readonly address: Address
  readonly forward: Forward
  readonly formats: SchemaFormats
  /** Default `_schemas`, as in Confluent's registry. */
  readonly topic?: string
  /** The group that elects the writer. Default `schema-registry`, followed by `-TOPIC` unless the topic is the default. */
  readonly group?: string
  /** A writer that sends no heartbeat for this long is replaced. Default 10000. */
  readonly sessionTimeoutMs?: number
  /** How long a change may take, including the wait for a writer. Default 30000. */
  readonly changeTimeoutMs?: number
  /** Receives elections (`info`), ignored records and problems with the cluster (`warn`). Default: discards them. */
  readonly log?: (level: 'info' | 'warn', message: string) => void
  /** Bounds the time of each request that parses schemas. Default: no limit. */
  readonly timeLimit?: TimeLimit
  /** Reported at `/v1/metadata`. Default: both `unknown`. */
  readonly identity?: RegistryIdentity
  readonly rules?: RegistryRules
}

export type RegistrySettings = Required<RegistryOptions>

const DEFAULT_TOPIC = '_schemas'

/** Fills in the defaults. */
export function registrySettings(options: RegistryOptions): RegistrySettings {
  const { topic = DEFAULT_TOPIC } = options
  return {
    topic,
    group: topic === DEFAULT_TOPIC ? 'schema-registry' : `schema-registry-${topic}`,
    sessionTimeoutMs: 10_000,
    changeTimeoutMs: 30_000,
    log: () => undefined,
    timeLimit: (work) => work(),
    identity: { kafkaClusterId: 'unknown', version: 'unknown' },
    rules: registryRules,
    ...options,
  }
}
