/** Describes a fault as a clause for a timeline. */

import { apiByKey } from '../../protocol/apis.ts'
import type { Fault, Trigger } from './fault.ts'
import { kindOf } from './kinds/table.ts'

/** For example `the power of node-2 fails (at sync 3 of .log)`. `victim` is `the broker` if there is only one. */
export function describeFault({ trigger, strike }: Fault, victim: string): string {
  const effect = kindOf(strike).describe(strike, { name: victim, of: victim === 'the broker' ? '' : ` of ${victim}` })
  return trigger.on === 'time' ? effect : `${effect} (${describeTrigger(trigger)})`
}

function describeTrigger(trigger: Exclude<Trigger, { on: 'time' }>): string {
  switch (trigger.on) {
    case 'event':
      return `at ${trigger.type} ${trigger.nth}`
    case 'state':
      return `in the state ${trigger.state}`
    case 'disk': {
      const { operation, nth, path, afterState } = trigger
      const state = afterState === undefined ? '' : ` after the state ${afterState} began`
      return `at ${operation} ${nth}${path === undefined ? '' : ` of ${path}`}${state}`
    }
    case 'step': {
      const { when, step, name, nth } = trigger
      return `just ${when} ${name ?? step} no. ${nth}`
    }
    default:
      return `at ${apiByKey(trigger.api)?.name ?? trigger.api} ${trigger.on} ${trigger.nth}`
  }
}
