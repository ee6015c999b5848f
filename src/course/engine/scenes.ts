/** The clusters of the course. They are the lab's, with shorter timeouts, a steady network, and clients that a script drives. */

import { oneBroker, threeBrokers } from '../../lab/scenes/clusters.ts'
import type { Scene } from '../../lab/scenes/scene.ts'

export const SHOP = 'shop'
export const READER = 'billing'

/** The `settings` of `changes` are added to the usual ones, and its other fields replace them. */
export function sceneOf(brokers: 1 | 3, changes: Partial<Scene> = {}): Scene {
  const usual = brokers === 1 ? oneBroker(1, { everyMs: 30_000 }) : threeBrokers(1)
  return {
    ...usual,
    endMs: 300_000,
    network: steadyNetwork(5),
    producers: [{ name: SHOP, settings: {}, sends: [] }],
    consumers: [{ name: READER, settings: {}, workMs: 0, commits: 'by-hand' }],
    ...changes,
    settings: {
      ...usual.settings,
      'broker.session.timeout.ms': '1500',
      'metadata.max.idle.interval.ms': '0',
      ...changes.settings,
    },
  }
}

export function steadyNetwork(latencyMs: number): Scene['network'] {
  return { latencyMinUs: latencyMs * 1000, latencyMeanUs: latencyMs * 1000 + 100 }
}
