/** What several forms of files do not say about a cluster. */

import { gap } from '../gap.ts'
import { SIMULATED_VERSION } from '../settings/versions.ts'
import type { Unknown } from './description.ts'

/** Eligible leader replicas matter only from two failures on. */
export function unknownVersion(why: string): Unknown {
  const reason = `Not read: the version of Kafka (${why}). The defaults of ${SIMULATED_VERSION} are used; add --kafka-version.`
  return { ...gap(reason, { level: 'two' }), about: 'version' }
}

export function unknownControllers(why: string): Unknown {
  const reason = `Not read: the controllers (${why}). Give --controllers, and --combined if they run on brokers.`
  return { ...gap(reason, { level: 'routine' }), about: 'controllers' }
}

/** `source` names what has them. */
export function unknownBrokerSettings(source: string): Unknown {
  const reason = `Not read: the settings of the brokers. Defaults are used; add ${source} with --config, or describe them with --brokers and --set.`
  return { ...gap(reason), about: 'settings' }
}

/** `clause` follows "the topics that". */
export function unknownTopics(clause: string): Unknown {
  const reason = `Not read: the topics that ${clause}. A new one with the defaults is used; give --replicas and --topic-set.`
  return { ...gap(reason), about: 'topics' }
}
