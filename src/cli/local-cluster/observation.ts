/** A cluster under observation: looked at again and again, and shown then, and whenever a broker is in another state. */

import type { Audience } from './audience.ts'
import type { ClusterPicture } from './cluster-picture.ts'
import { type ClusterView, viewOf } from './cluster-view.ts'
import { ClusterWatch } from './cluster-watch.ts'
import type { LocalBroker } from './local-cluster.ts'

/** The pause between two looks; many partitions take long to look at, and get a longer one. */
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

  /** Begins with the brokers as they are. */
  constructor(brokers: readonly LocalBroker[], audience: Audience) {
    this.#brokers = brokers
    this.#audience = audience
    this.#watch = new ClusterWatch(brokers)
    this.#view = viewOf(brokers, { controller: undefined, partitions: [] })
    audience.show(this.#view, this.#view)
    void this.#look()
  }

  /** A broker is in another state. */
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
