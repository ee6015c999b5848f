/** The assignors that `group.consumer.assignors` can name. */

import type { BrokerSettings } from '../../../config/broker-settings.ts'
import type { Assignor } from './assignor.ts'
import { assignRange } from './range.ts'
import { assignUniform } from './uniform.ts'

export const assignors: ReadonlyMap<string, Assignor> = new Map([
  ['uniform', assignUniform],
  ['range', assignRange],
])

/** The assignors that members may request. The first is the default. */
export function servedAssignors(settings: BrokerSettings): readonly string[] {
  return settings.value('group.consumer.assignors').split(',')
}
