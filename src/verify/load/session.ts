/** What the parts of a verification share: the settings, the clock of the run, and the state of each partition. */

import { Client } from '../../client/client.ts'
import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { GroupProtocol } from '../../client/group/group-options.ts'
import type { PartitionObserver, Services } from '../../client/services.ts'
import { decodeContent, partsOf } from '../../workloads/actor/record-content.ts'
import { sleep } from '../../world/sleep.ts'
import type { World } from '../../world/world.ts'
import { Availability } from './availability.ts'
import { FOREIGN, Ledger } from './ledger.ts'

export interface VerificationSettings {
  /** An empty topic that nobody else uses. */
  readonly topic: string
  readonly partitions: number
  /** A group that nobody else uses, or null to commit no offsets. */
  readonly group: string | null
  /** Further such groups, which get members. Absent if groups are not to be judged. */
  readonly memberGroups?: readonly { readonly name: string; readonly protocol: GroupProtocol }[]
  /** A second empty topic, for transactions. Absent if none are to be run. */
  readonly transactionTopic?: string
  /** The brokers that may be gone or out of sync at the end. Default: none. */
  readonly removableBrokers?: readonly number[]
  /** Records per second, over all partitions. */
  readonly rate: number
  readonly acks: 1 | 'all'
  readonly idempotent: boolean
  /** The shortest wait that counts as a gap. */
  readonly gapMsMin: number
}

export interface PartitionState {
  readonly partition: number
  readonly ledger: Ledger
  readonly writes: Availability
  readonly reads: Availability
}

const CHECK_EVERY_MS = 20

export class Session {
  readonly world: World
  readonly client: Client
  readonly settings: VerificationSettings
  readonly partitions: readonly PartitionState[]
  readonly #startUs: number

  constructor(world: World, client: Client, settings: VerificationSettings) {
    this.world = world
    this.client = client
    this.settings = settings
    this.#startUs = world.clock.monotonicUs()
    this.partitions = Array.from({ length: settings.partitions }, (_, partition) => ({
      partition,
      ledger: new Ledger(),
      writes: new Availability(settings.gapMsMin),
      reads: new Availability(settings.gapMsMin),
    }))
  }

  /** Milliseconds since the start of the run. */
  nowMs(): number {
    return Math.floor((this.world.clock.monotonicUs() - this.#startUs) / 1000)
  }

  /** New connections, which the caller closes. */
  connect(observer?: PartitionObserver): Services {
    return { ...Client.openServices(this.client), ...(observer === undefined ? {} : { observer }) }
  }

  pause(ms: number): Promise<void> {
    return sleep(this.world, ms)
  }

  async until(isDone: () => boolean): Promise<void> {
    while (!isDone()) await this.pause(CHECK_EVERY_MS)
  }

  /** Runs a loop in the background. An exception in it is an error of the process. */
  spawn(loop: Promise<void>): void {
    const rethrow = (error: unknown): never => {
      throw error
    }
    this.world.promises.whenSettled(loop, () => undefined, rethrow)
  }
}

/** The number of a record that was read, after a check of all its bytes. */
export function numberOf(record: ConsumedRecord): number {
  const parts = partsOf(decodeContent(record))
  return parts?.index === record.partition ? parts.operationId : FOREIGN + record.offset
}
