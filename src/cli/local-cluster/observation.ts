/** Polls a cluster, and updates the display after each poll and whenever the state of a broker changes. */

import type { Audience } from './audience.ts'
import type { ClusterPicture } from './cluster-picture.ts'
import { type ClusterView, viewOf } from './cluster-view.ts'
import { ClusterWatch } from './cluster-watch.ts'
import type { LocalBroker } from './local-cluster.ts'

/** The pause between polls. It grows with the duration of a poll, which is long if there are many partitions. */
const PAUSE_MS = 500
const PAUSE_FOR_EACH_MS = 10
/** A poll that waited for an unresponsive broker must not freeze the view. */
const PAUSE_MS_MAX = 3_000

export class Observation {
  readonly #brokers: readonly LocalBroker[]
  readonly #audience: Audience
  readonly #watch: ClusterWatch
  #view: ClusterView
  #timer: NodeJS.Timeout | undefined
  #isOver = false

  /** Shows the current state and starts polling. */
  constructor(brokers: readonly LocalBroker[], audience: Audience) {
    this.#brokers = brokers
    this.#audience = audience
    this.#watch = new ClusterWatch(brokers)
    this.#view = viewOf(brokers, { controller: undefined, partitions: [] })
    audience.show(this.#view, this.#view)
    void this.#look()
  }

  /** Call this when the state of a broker changes. */
  brokerChanged(): void {
    if (!this.#isOver) this.#show(this.#view.picture)
  }

  end(): void {
    this.#isOver = true
    clearTimeout(this.#timer)
    this.#watch.close()
  }

  async #look(): Promise<void> {
    const from = performance.now()
    const picture = await this.#watch.look()
    if (this.#isOver) return
    this.#show(picture)
    const tookMs = performance.now() - from
    this.#timer = setTimeout(
      () => void this.#look(),
      Math.max(PAUSE_MS, Math.min(tookMs * PAUSE_FOR_EACH_MS, PAUSE_MS_MAX)),
    )
  }

  #show(picture: ClusterPicture): void {
    const before = this.#view
    this.#view = viewOf(this.#brokers, picture)
    this.#audience.show(this.#view, before)
  }
}
