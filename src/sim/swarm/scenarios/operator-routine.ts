/**
 * An operator works on the topic `empty` throughout a run, whatever faults the run has. This takes the controller through the
 * elections and reassignments that the durability contract forbids for topics with records.
 */

import type { Chooser } from '../../draws/chooser.ts'
import { drawOfKind } from '../../faults/kinds/table.ts'
import { EMPTY_TOPIC } from '../../faults/target.ts'
import { shareOperationsOf } from '../draft.ts'
import { afterMs, type Chain } from '../faults/chain.ts'
import { drawStrike, type FaultScope } from '../faults/scope.ts'
import { drawStartMs } from '../faults/times.ts'

/** The chains for two of three plans with several brokers. */
export function operatorRoutine(choose: Chooser, scope: FaultScope): readonly Chain[] {
  if (scope.brokers.length < 2 || choose.oneIn('none', 3)) return []
  const topic = drawOfKind('empty-topic', choose.within('topic'), scope)
  const tasks = choose.several('tasks', 3, 8, (each) => drawTask(each, scope, topic.partitions))
  return [[{ trigger: afterMs(0), strike: topic }], ...tasks]
}

function drawTask(choose: Chooser, scope: FaultScope, partitions: number): Chain {
  const { brokers, draft, sessionMs } = scope
  // Half of the tasks meet a broker that is away, because only then does a reassignment last or a partition lack a leader.
  const trigger = choose.oneIn('at-any-time', 2)
    ? afterMs(drawStartMs(choose, scope))
    : ({
        on: 'state',
        state: choose.pick('state', ['fencing', 'controlled-shutdown', 'under-min-isr']),
        nth: choose.between('nth', 1, 3),
      } as const)
  const soon = afterMs(choose.upTo('soon', sessionMs))
  const cancel = {
    kind: 'reassignment',
    topic: EMPTY_TOPIC,
    partition: choose.between('partition', 0, partitions - 1),
  } as const
  const move = (name: string) => {
    const count = choose.between(`${name}-replicas`, 1, Math.min(3, brokers.length))
    return { ...cancel, nodes: choose.shuffled(name, brokers).slice(0, count) }
  }
  const election = drawStrike(choose.within('election'), scope, ['unclean-election', 'preferred-election'])
  const tasks: Chain[] = [
    [
      { trigger, strike: move('target') },
      { trigger: soon, strike: cancel },
    ],
    [
      { trigger, strike: move('target') },
      { trigger: soon, strike: move('other') },
      { trigger: soon, strike: choose.pick('last', [cancel, election]) },
    ],
    [
      { trigger, strike: election },
      { trigger: soon, strike: election },
    ],
    [{ trigger, strike: drawStrike(choose, scope, ['empty-topic']) }],
  ]
  // Both tasks take replicas out of the ELR, so together with a power loss they may lose records, including those of groups.
  if (!draft.workload.writesRecords && scope.members.length + shareOperationsOf(draft).length === 0) {
    const [disable, enable] = [false, true].map((isEnabled) => ({ kind: 'elr-switch', isEnabled }) as const)
    tasks.push([
      { trigger, strike: disable! },
      { trigger: soon, strike: enable! },
    ])
    tasks.push([{ trigger, node: choose.pick('broker', brokers), strike: { kind: 'unregistration' } }])
  }
  return choose.pick('task', tasks)
}
