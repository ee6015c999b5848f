/** Work in progress may still use a setting that was replaced a moment ago (KIP-226). */

import type { LogConfig } from '../../broker/config/topic-settings.ts'
import type { Model } from '../model/model.ts'
import type { Replica } from '../model/nodes/node.ts'

/** Whether a configuration that the replica may be using allows something. */
export function isAllowedBySettings(model: Model, replica: Replica, allows: (config: LogConfig) => boolean): boolean {
  if (replica.node.logConfigs(replica, 'current').some(allows)) return true
  return model.isExcused('the use of a replaced setting', replica.recentConfigs.some(allows))
}
