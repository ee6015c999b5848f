/** A requested change to the settings of a topic, a broker or a group. */

import type { Refusal } from './refusal.ts'

/** A resource, with Kafka's type number. An empty broker name means all brokers. */
export interface ConfigResource {
  readonly resourceType: number
  readonly resourceName: string
}

/** A change of one setting. `operation` is 0 to set, 1 to delete, 2 to append to a list and 3 to subtract from one. */
export interface ConfigChange {
  readonly name: string
  readonly operation: number
  readonly value: string | null
}

/** A resource of a request, with its changes. */
export interface Alteration extends ConfigResource {
  readonly changes: readonly ConfigChange[]
  /** Whether the settings that it does not list are deleted, as in AlterConfigs. */
  readonly replacesAll?: boolean
  /** Set if the sender may not alter it. */
  readonly denial?: Pick<Refusal, 'errorCode' | 'errorMessage'> | undefined
}
