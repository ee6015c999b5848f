/** A scene whose shop has customers that take turns, so that a class can follow a record by its colour. */

import { oneBroker, type Traffic } from '../../scenes/clusters.ts'
import type { Scene } from '../../scenes/scene.ts'

/** `turns` has one letter for each send, and repeats. */
export function shopWithCustomers(seed: number, traffic: Traffic, turns: string): Scene {
  const scene = oneBroker(seed, traffic)
  const producers = scene.producers.map((shop) => ({
    ...shop,
    sends: shop.sends.map((send, index) => ({ ...send, key: turns[(seed + index) % turns.length]! })),
  }))
  return { ...scene, producers }
}
