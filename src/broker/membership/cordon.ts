/**
 * Whether this broker's log directory is cordoned. The broker reports that in its heartbeats, and the controller then gives it no
 * new replicas. KIP-1066.
 */

import type { BrokerSettings } from '../config/broker-settings.ts'
import { LEVEL_OF, missingUpgrade } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'

export interface CordonOptions {
  readonly settings: BrokerSettings
  readonly observer: Observer
  readonly logDirectoryPath: string
  readonly image: Pick<MetadataImage, 'features'>
}

/**
 * Returns a function that reads the current state, which is undefined below the necessary metadata.version. It warns once if
 * `cordoned.log.dirs` has no effect.
 */
export function cordonOf({ settings, observer, logDirectoryPath, image }: CordonOptions): () => boolean | undefined {
  const levels = { featureLevel: (name: string) => image.features().get(name) ?? 0 }
  let previous = ''
  return () => {
    const value = settings.value('cordoned.log.dirs')
    const upgrade = missingUpgrade(levels, LEVEL_OF.cordonedDirectories)
    const isNamed = value.split(',').some((path) => ['*', logDirectoryPath].includes(path.trim()))
    const missing = isNamed ? upgrade : `the value ${logDirectoryPath} or *`
    if (missing !== undefined && value !== '' && value !== previous)
      observer.warn(`cordoned.log.dirs has no effect: it needs ${missing}`)
    previous = value
    return upgrade === undefined ? isNamed : undefined
  }
}
