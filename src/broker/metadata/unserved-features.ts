/** Logs the finalized features of the cluster that this node does not implement. */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import type { Observer } from '../observe/observer.ts'
import { levelProblem, SERVED_FEATURES, SHARE_VERSION } from './features.ts'
import type { MetadataImage } from './image.ts'

const DEAD_LETTER_TOPIC = 'errors.deadletterqueue.topic.name'

/** What is missing at the levels that are not served. */
const MISSING: Readonly<Record<string, string>> = {
  [SHARE_VERSION]: 'dead-letter queues of share groups',
  'streams.version': 'streams groups',
}

/** Logs them now, if there are any, and again whenever they change. Call it once the image has caught up. */
export function nameUnservedFeatures(image: MetadataImage, observer: Observer): void {
  const look = (): void => {
    const names = [...image.features()].filter(
      ([name, level]) => levelProblem(SERVED_FEATURES, name, level) !== undefined,
    )
    if (names.length === 0) return
    const list = names.map(([name, level]) => `${name}=${level} (${MISSING[name]})`).join(', ')
    observer.info(`this cluster has features that this node does not implement; their levels are preserved: ${list}`)
    for (const group of image.resourcesWithSettings(CONFIG_RESOURCE.group)) warnOfDeadLetters(image, observer, group)
  }
  image.onPublished(({ changedFeatures, changedConfigs }) => {
    if (changedFeatures.length > 0) return look()
    for (const { type, name } of changedConfigs) {
      if (type === CONFIG_RESOURCE.group) warnOfDeadLetters(image, observer, name)
    }
  })
  look()
}

/** Only a controller of Apache Kafka accepts the setting. */
function warnOfDeadLetters(image: MetadataImage, observer: Observer, group: string): void {
  const topic = image.settings(CONFIG_RESOURCE.group, group).get(DEAD_LETTER_TOPIC)
  if (!topic) return
  observer.warn(
    `share group ${group} has ${DEAD_LETTER_TOPIC}=${topic}, but dead-letter queues are not supported: records that are rejected ` +
      'or reach the delivery limit on this node are not written to that topic. Run this group on Apache Kafka, or delete the setting',
  )
}
