/**
 * The snapshots that replicas are downloading, which retention must keep. Otherwise a download that takes longer than the time
 * between two snapshots would start over forever.
 */

import type { Clock } from '../../../world/clock.ts'
import type { SnapshotId } from './snapshot-id.ts'

/** The longest time for which downloads delay the deletion of one snapshot. Kafka applies its retention at this interval. */
const DELAY_MS_MAX = 60_000

interface Lease {
  untilUs: number
  /** When retention first wanted to delete the snapshot. */
  dueUs?: number
}

export class SnapshotLeases {
  readonly #clock: Pick<Clock, 'monotonicUs'>
  readonly #leaseUs: number
  readonly #delayUsMax: number
  /** By the object that the metadata log has for the snapshot. */
  readonly #leases = new WeakMap<SnapshotId, Lease>()

  /** A download counts as ended `leaseMs` after its last request. */
  constructor(clock: Pick<Clock, 'monotonicUs'>, leaseMs: number, delayMsMax = DELAY_MS_MAX) {
    this.#clock = clock
    this.#leaseUs = leaseMs * 1000
    this.#delayUsMax = delayMsMax * 1000
  }

  renew(id: SnapshotId): void {
    this.#leases.set(id, { ...this.#leases.get(id), untilUs: this.#clock.monotonicUs() + this.#leaseUs })
  }

  /** Called when the snapshot is due for deletion. */
  delaysDeletion(id: SnapshotId): boolean {
    const lease = this.#leases.get(id)
    if (lease === undefined) return false
    const nowUs = this.#clock.monotonicUs()
    lease.dueUs ??= nowUs
    return nowUs < Math.min(lease.untilUs, lease.dueUs + this.#delayUsMax)
  }
}
