/** What a fault did, as a clause of a run's timeline. */

import { apiByKey } from '../../protocol/apis.ts'
import type { Fault, Strike } from '../plan/plan.ts'

/** `the power of node-2 fails (at sync 3 of .log)`; `victim` is `the broker` where there is one only. */
export function faultWords({ trigger, strike }: Fault, victim: string): string {
  return `${strikeWords(strike, victim, victim === 'the broker' ? '' : ` of ${victim}`)}${whenWords(trigger)}`
}

function whenWords(trigger: Fault['trigger']): string {
  if (trigger.on === 'time') return ''
  if (trigger.on === 'event') return ` (at ${trigger.type} ${trigger.nth})`
  if (trigger.on === 'state') return ` (in the state ${trigger.state})`
  if (trigger.on !== 'disk') return ` (at ${apiByKey(trigger.api)?.name ?? trigger.api} ${trigger.on} ${trigger.nth})`
  return ` (at ${trigger.operation} ${trigger.nth}${trigger.path === undefined ? '' : ` of ${trigger.path}`})`
}

/** `whose` is ` of node-2`, or nothing where there is one broker only. */
function strikeWords(strike: Strike, victim: string, whose: string): string {
  switch (strike.kind) {
    case 'process-kill':
      return `${victim} is killed`
    case 'power-loss':
      return `the power${whose} fails`
    case 'clean-restart':
      return `${victim} is restarted cleanly`
    case 'pause':
      return `${victim} is paused for ${strike.forMs} ms`
    case 'reset-connections':
      return `every connection${whose} is reset`
    case 'stall':
      return `traffic ${strike.direction === 'requests' ? 'to' : 'from'} ${victim} is held back for ${strike.forMs} ms`
    case 'partition':
      if (strike.direction === 'both') return `${victim} is cut off for ${strike.forMs} ms`
      return `traffic ${strike.direction === 'requests' ? 'to' : 'from'} ${victim} is blocked for ${strike.forMs} ms`
    case 'refuse-connections':
      return `${victim} refuses connections for ${strike.forMs} ms`
    case 'slow-disk':
      return `the disk${whose} is ${strike.byMs} ms slower for ${strike.forMs} ms`
    case 'full-disk':
      return `the disk${whose} has only ${strike.leftBytes} bytes free`
    case 'disk-error':
      return `a disk operation${whose} fails`
    case 'torn-append':
      return `an append${whose} fails after a partial write`
    case 'stalled-append':
      return `an append blocks ${victim} for ${strike.forMs} ms`
    case 'slow-operation':
      return `a disk operation${whose} takes ${strike.byMs} ms longer`
    case 'late-message':
      return `a message on a connection${whose} arrives ${strike.byMs} ms late${strike.resetsSender === true ? ', and its sender sees a reset' : ''}`
    case 'clock-jump':
      return `the wall clock${whose} jumps by ${strike.byMs} ms`
    case 'failed-apply':
      return `${victim} cannot apply a metadata record`
    case 'rot':
      return `a bit flips in ${strike.path}${whose}`
    case 'reassignment': {
      const partition = `${strike.topic}-${strike.partition}`
      return `an operator ${strike.nodes ? `moves ${partition} to nodes ${strike.nodes.join(', ')}` : `cancels the move of ${partition}`}`
    }
    case 'preferred-election':
      return 'an operator elects the preferred leaders'
    case 'cluster-cut':
      return `the two clusters cannot reach each other for ${strike.forMs} ms`
    default:
      return clusterStrikeWords(strike, victim, whose)
  }
}

type Others = Extract<
  Strike,
  {
    kind:
      | 'wiped-disk'
      | 'replaced-disk'
      | 'network-split'
      | 'deaf'
      | 'mute'
      | 'held-messages'
      | 'power-outage'
      | 'lost-disk'
  }
>

function clusterStrikeWords(strike: Others, victim: string, whose: string): string {
  switch (strike.kind) {
    case 'wiped-disk':
    case 'replaced-disk':
      return `the disk${whose} is replaced by an empty one`
    case 'lost-disk':
      return `the disk${whose} is lost permanently`
    case 'deaf':
      return `${victim} receives nothing from other nodes for ${strike.forMs} ms`
    case 'mute':
      return `other nodes receive nothing from ${victim} for ${strike.forMs} ms`
    case 'power-outage':
      return `the power of nodes ${strike.nodes.join(', ')} fails`
    case 'network-split': {
      const [a, b] = [strike.a.join(', '), strike.b.join(', ')]
      return strike.direction === 'both'
        ? `nodes ${a} and nodes ${b} cannot reach each other for ${strike.forMs} ms`
        : `traffic from nodes ${a} to nodes ${b} is blocked for ${strike.forMs} ms`
    }
    case 'held-messages':
      return `traffic from nodes ${strike.a.join(', ')} to nodes ${strike.b.join(', ')} is held back for ${strike.forMs} ms`
  }
}
