/** Logs the finalized features of the cluster that this node does not implement. */

import type { Observer } from '../observe/observer.ts'
import { SERVED_FEATURES } from './features.ts'
import type { MetadataImage } from './image.ts'

/** Logs them now, if there are any, and again whenever features change. Call it once the image has caught up. */
export function nameUnservedFeatures(image: MetadataImage, observer: Observer): void {
  const look = (): void => {
    const names = [...image.features()].filter(([name]) => !SERVED_FEATURES.some((served) => served.name === name))
    if (names.length === 0) return
    const list = names.map(([name, level]) => `${name}=${level}`).join(', ')
    observer.info(`this cluster has features that this node does not implement; their levels are preserved: ${list}`)
  }
  image.onPublished(({ changedFeatures }) => {
    if (changedFeatures.length > 0) look()
  })
  look()
}
