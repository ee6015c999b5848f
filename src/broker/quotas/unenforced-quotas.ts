/** Warns about quotas in the metadata that this broker does not enforce. Only Apache Kafka can have written them. */

import { CONNECTION_RATE, MUTATION_RATE } from '../config/quota-settings.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'

/** Call it once the image has caught up. */
export function warnOfUnenforcedQuotas(image: MetadataImage, observer: Observer): void {
  const entities = [...image.quotas.values()]
  const keys = [MUTATION_RATE, CONNECTION_RATE].filter((key) => entities.some(({ values }) => values.has(key)))
  if (keys.length === 0) return
  observer.warn(`this cluster has quotas that this node does not enforce; they are preserved: ${keys.join(', ')}`)
}
