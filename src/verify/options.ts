/** The options of `samsa verify`. Times without a unit in their name are in seconds. */

import type { ClientSecurity } from '../wire/client-security.ts'
import type { Address } from '../world/network.ts'

export interface VerifyOptions {
  readonly bootstrap: readonly Address[]
  /** The path of a client.properties file, and what it says. */
  readonly commandConfig?: string
  readonly security?: ClientSecurity
  readonly clientId?: string | undefined
  readonly during?: string
  readonly duration: number
  readonly warmUp: number
  readonly coolDown: number
  readonly rate: number
  readonly partitions?: number
  readonly replicas?: number
  readonly minInsyncReplicas?: number
  readonly set?: Readonly<Record<string, string>>
  readonly acks: '1' | 'all'
  readonly idempotence: boolean
  readonly group: boolean
  readonly transactions?: boolean
  readonly allowRemoval?: readonly number[]
  readonly prefix: string
  readonly minGapMs: number
  readonly maxGapMs?: number
  readonly requestTimeoutMs: number
  readonly timeout: number
  readonly report?: string
  readonly json?: string
}

export const PARTITIONS_MAX = 256
