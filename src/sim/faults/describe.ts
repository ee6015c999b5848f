/** Describes a fault as a clause for a timeline. */

import { apiByKey } from '../../protocol/apis.ts'
import type { Fault, Trigger } from './fault.ts'
import { kindOf } from './kinds/table.ts'
import { RESPOND } from './step.ts'

/** For example `the power of node-2 fails (triggered by disk sync no. 3 on .log)`. `victim` is `the broker` if there is only one. */
export function describeFault({ trigger, strike }: Fault, victim: string): string {
  const effect = kindOf(strike).describe(strike, { name: victim, of: victim === 'the broker' ? '' : ` of ${victim}` })
  return trigger.on === 'time' ? effect : `${effect} (${describeTrigger(trigger)})`
}

function describeTrigger(trigger: Exclude<Trigger, { on: 'time' }>): string {
  switch (trigger.on) {
    case 'event':
      return `triggered by the event ${trigger.type} no. ${trigger.nth}`
    case 'state':
      return `in the state ${trigger.state}`
    case 'disk': {
      const { operation, nth, path, afterState } = trigger
      const state = afterState === undefined ? '' : ` after the state ${afterState} began`
      return `triggered by disk ${operation} no. ${nth}${path === undefined ? '' : ` on ${path}`}${state}`
    }
    case 'step': {
      const { when, step, name, nth } = trigger
      // The name of a statement has several words.
      if (name !== undefined && name !== RESPOND && !name.includes(' '))
        return `just ${when} call no. ${nth} to ${name}`
      return `just ${when} ${name ?? step} no. ${nth}`
    }
    default:
      return `at ${apiByKey(trigger.api)?.name ?? trigger.api} ${trigger.on} ${trigger.nth}`
  }
}
