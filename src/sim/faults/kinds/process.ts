/** Simulates the faults of processes, their machines and their clocks. */

import type { processEntries } from '../../../faults/entries/process.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { DrawScope, Injectors } from '../fault-kind.ts'
import { drawDownMs, drawForMs, drawLongMs, whileFrozen } from './durations.ts'
import { drawSides } from './node-sets.ts'

/** Without a type, the next record is usually about a broker. */
const recordTypes: readonly (MetadataRecord['type'] | undefined)[] = [
  ...([
    'TopicRecord',
    'RemoveTopicRecord',
    'PartitionRecord',
    'PartitionChangeRecord',
    'PartitionChangeRecord',
  ] as const),
  ...(['ConfigRecord', 'RegisterBrokerRecord', 'ProducerIdsRecord', undefined, undefined] as const),
]

function drawCrash(choose: Chooser, scope: DrawScope) {
  return { downMs: drawDownMs(choose, scope), when: choose.pick('when', ['before', 'during', 'after']) }
}

export const processInjectors: Injectors<typeof processEntries> = {
  'process-kill': {
    restarts: true,
    draw: drawCrash,
    isAllowed: (_strike, budget, node) => budget.allowsCrash(node),
    inject: ({ downMs }, target) => {
      const service = target.services?.processOn(target.node)
      if (service === undefined) target.victim().crash('process-kill', downMs, target.faultId)
      else service.kill(downMs)
    },
    onDisk: ({ downMs, when = 'after' }, target) => {
      target.victim().crashing(downMs)
      return { kind: 'crash', when, how: 'kill' }
    },
    describe: (_strike, victim) => `${victim.name} is killed`,
  },
  'power-loss': {
    restarts: true,
    draw: drawCrash,
    isAllowed: (_strike, budget, node) => budget.allowsPowerLoss([node]),
    inject: ({ downMs }, target) => target.victim().crash('power-loss', downMs, target.faultId),
    onDisk: ({ downMs, when = 'after' }, target) => {
      target.victim().crashing(downMs)
      return { kind: 'crash', when, how: 'powerLoss' }
    },
    describe: (_strike, victim) => `the power${victim.of} fails`,
  },
  'power-outage': {
    needs: 'several-nodes',
    restarts: true,
    draw: (choose, scope) => {
      const { a, b } = drawSides(choose, scope.nodes)
      return { nodes: choose.pick('nodes', [scope.nodes, a, b]), downMs: drawDownMs(choose, scope) }
    },
    isAllowed: ({ nodes }, budget) => budget.allowsPowerLoss(nodes),
    inject: ({ nodes, downMs }, target) => {
      for (const node of nodes) target.victim(node).crash('power-loss', downMs, target.faultId)
    },
    disturbs: ({ nodes, downMs }) => ({ nodes, forMs: downMs, process: 'down' }),
    describe: ({ nodes }) => `the power of nodes ${nodes.join(', ')} fails`,
  },
  'clean-restart': {
    restarts: true,
    draw: (choose, scope) => ({ downMs: drawDownMs(choose, scope) }),
    inject: ({ downMs }, target) => {
      const service = target.services?.processOn(target.node)
      if (service === undefined) target.victim().restartCleanly(downMs)
      else service.terminate(downMs)
    },
    describe: (_strike, victim) => `${victim.name} is restarted cleanly`,
  },
  pause: {
    draw: (choose, scope) => ({ forMs: drawForMs(choose, scope) }),
    inject: ({ forMs }, { machines, node, after }) => machines.node(node).pause(after(forMs)),
    disturbs: whileFrozen,
    describe: ({ forMs }, victim) => `${victim.name} is paused for ${forMs} ms`,
  },
  'second-instance': {
    needs: 'application',
    draw: (choose, scope) => ({ forMs: drawLongMs(choose, scope) }),
    inject: ({ forMs }, { services, node }) => services?.processOn(node)?.double(forMs),
    describe: ({ forMs }, victim) => `another instance runs beside ${victim.name} for ${forMs} ms`,
  },
  'clock-jump': {
    draw: (choose) => ({ byMs: choose.pick('by', [-7_200_000, -1500, 900, 3_600_000]) }),
    inject({ byMs }, { machines, node }) {
      machines.node(node).clock.jump(byMs)
      machines.loop.onDisturbance?.({ node, resource: 'clock', untilUs: machines.loop.nowUs })
    },
    describe: ({ byMs }, victim) => `the wall clock${victim.of} jumps by ${byMs} ms`,
  },
  'failed-apply': {
    needs: 'several-nodes',
    draw: (choose) => {
      const of = choose.pick('of', recordTypes)
      return { to: choose.pick('to', ['controller', 'image']), ...(of === undefined ? {} : { of }) }
    },
    isAllowed: (_strike, budget, node) => budget.allowsCrash(node),
    inject: ({ to, of }, target) => target.victim().failApply(to, of),
    describe: (_strike, victim) => `${victim.name} cannot apply a metadata record`,
  },
}
