/**
 * What an obligation is: something that a broker must do within a bound, however long nobody notices that it does not. A
 * judge of what may not be never misses what does not come.
 *
 * Time is that of the run, which no clock jump moves, and counts only while nothing is in the broker's way.
 */

import type { LogConfig } from '../../../broker/config/topic-settings.ts'
import type { BrokerEvent } from '../../../broker/observe/events.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import type { SeenRequest, SeenResponse } from '../../facts/wire-tap.ts'
import type { Ghost } from '../ghost.ts'

/** What an obligation may look at, and whom it tells. */
export interface Obliged {
  readonly ghost: Ghost
  nowUs(): number
  /** Wall time of the broker's machine, in milliseconds. */
  wallMs(): number
  /** Since when nothing has been in the broker's way: it runs, is not held up, and its disk is as usual. */
  quietSinceUs(): number
  /** When a file of some partition was last begun to be synced: work on logs that takes long is no idleness. */
  logsSyncedUs(): number
  /** What a few reads and timers that come late may take: far less than anybody waits. */
  readonly momentUs: number
  /** What one sync takes on average. */
  readonly syncUs: number
  /** What some dozens of syncs may take, one after the other. */
  readonly slackUs: number
  /** A setting of the broker, by Kafka's name. */
  setting(name: string): number
  /** How the plan has a partition's log kept. */
  configOf(partition: string): LogConfig
  disk(): DiskView
  /** Says that it was not done in time. */
  broken(message: string, where?: { readonly partition?: string; readonly offset?: number }): void
}

export interface Obligation {
  /** `L7 expired records go`: the code of the catalogue and a name. */
  readonly name: string
  /** Where it comes from. */
  readonly source: string
  /** Whether it holds on a full disk too. Default: there it is excused. */
  readonly needsNoRoom?: boolean
  /** The ghost state has taken note. */
  onEvent?(obliged: Obliged, event: BrokerEvent): void
  /** Somebody asks something of this broker or of another one. */
  onRequest?(obliged: Obliged, request: SeenRequest): void
  /** The broker has answered a client or another node. */
  onResponse?(obliged: Obliged, response: SeenResponse): void
  /** From time to time, while the broker serves. */
  check?(obliged: Obliged): void
}
