/** Simulates the faults of links and connections. */

import type { networkEntries } from '../../../faults/entries/network.ts'
import { BROKER_PORT, CONTROLLER_PORT } from '../../devices/ports.ts'
import { NO_NODE } from '../../loop/event-queue.ts'
import type { Injector, Injectors } from '../fault-kind.ts'
import { drawForMs, drawLongMs } from './durations.ts'
import { disturbsSmallerSide, drawSides, pairsOf } from './node-sets.ts'

export const networkInjectors: Injectors<typeof networkEntries> = {
  partition: {
    draw: (choose, scope) => ({
      direction: choose.pick('direction', ['requests', 'responses', 'both']),
      forMs: drawForMs(choose, scope),
    }),
    inject: ({ direction, forMs }, { machines, node, after }) => {
      const way = ({ requests: 'aToB', responses: 'bToA', both: 'both' } as const)[direction]
      for (const { id } of machines.nodes) {
        if (id !== node && id !== NO_NODE) machines.network.partition(id, node, way, after(forMs))
      }
    },
    describe: ({ direction, forMs }, victim) => {
      if (direction === 'both') return `${victim.name} is cut off for ${forMs} ms`
      return `traffic ${direction === 'requests' ? 'to' : 'from'} ${victim.name} is blocked for ${forMs} ms`
    },
  },
  stall: {
    draw: (choose, scope) => ({
      direction: choose.pick('direction', ['requests', 'responses']),
      forMs: drawForMs(choose, scope),
    }),
    inject: ({ direction, forMs }, { machines, node, after }) => {
      machines.network.stall(direction === 'requests' ? { to: node } : { from: node }, after(forMs))
    },
    describe: ({ direction, forMs }, victim) =>
      `traffic ${direction === 'requests' ? 'to' : 'from'} ${victim.name} is held back for ${forMs} ms`,
  },
  'broker-cut': {
    needs: 'application',
    draw: (choose, scope) => ({ nodes: [choose.pick('broker', scope.brokers)], forMs: drawLongMs(choose, scope) }),
    inject: ({ nodes, forMs }, { machines, node, after }) => {
      for (const other of nodes) if (other !== node) machines.network.partition(other, node, 'both', after(forMs))
    },
    describe: ({ nodes, forMs }, victim) => `${victim.name} cannot reach broker ${nodes.join(', ')} for ${forMs} ms`,
  },
  'reset-connections': {
    inject: (_strike, { machines, node }) => void machines.network.resetConnections({ to: node }),
    describe: (_strike, victim) => `every connection${victim.of} is reset`,
  },
  'refuse-connections': {
    draw: (choose, scope) => ({ forMs: drawForMs(choose, scope) }),
    inject: ({ forMs }, target) => target.refuseConnections(target.after(forMs)),
    describe: ({ forMs }, victim) => `${victim.name} refuses connections for ${forMs} ms`,
  },
  'cut-off': separation('both', (name) => `${name} is cut off from the other nodes`),
  deaf: separation('aToB', (name) => `${name} receives nothing from other nodes`),
  mute: separation('bToA', (name) => `other nodes receive nothing from ${name}`),
  'network-split': {
    needs: 'several-nodes',
    draw: (choose, scope) => ({
      ...drawSides(choose, scope.nodes),
      direction: choose.pick('direction', ['both', 'both', 'aToB']),
      forMs: drawLongMs(choose, scope),
    }),
    inject: (strike, { machines, after }) => {
      for (const [a, b] of pairsOf(strike)) machines.network.partition(a, b, strike.direction, after(strike.forMs))
    },
    disturbs: disturbsSmallerSide,
    describe: ({ a, b, direction, forMs }) =>
      direction === 'both'
        ? `${named(a)} and ${named(b)} cannot reach each other for ${forMs} ms`
        : `traffic from ${named(a)} to ${named(b)} is blocked for ${forMs} ms`,
  },
  'held-messages': {
    needs: 'several-nodes',
    draw: (choose, scope) => ({ ...drawSides(choose, scope.nodes), forMs: drawLongMs(choose, scope) }),
    inject: (strike, { machines, after }) => {
      for (const [from, to] of pairsOf(strike)) machines.network.stall({ from, to }, after(strike.forMs))
    },
    disturbs: disturbsSmallerSide,
    describe: ({ a, b, forMs }) =>
      `traffic from nodes ${a.join(', ')} to nodes ${b.join(', ')} is held back for ${forMs} ms`,
  },
  'blocked-port': {
    needs: 'several-nodes',
    draw: (choose, scope) => ({
      ...drawSides(choose, scope.nodes),
      listener: scope.replicationFactor > 1 ? choose.pick('listener', ['broker', 'controller']) : 'controller',
      forMs: drawLongMs(choose, scope),
    }),
    inject: (strike, { machines, after }) => {
      const port = strike.listener === 'broker' ? BROKER_PORT : CONTROLLER_PORT
      for (const [a, b] of pairsOf(strike)) machines.network.blockPort(a, b, port, after(strike.forMs))
    },
    disturbs: disturbsSmallerSide,
    describe: ({ a, b, listener, forMs }) =>
      `the ${listener} port is blocked between nodes ${a.join(', ')} and nodes ${b.join(', ')} for ${forMs} ms`,
  },
  'cluster-cut': {
    needs: 'second-cluster',
    draw: (choose, scope) => ({ forMs: drawForMs(choose, scope) }),
    inject: ({ forMs }, { machines, services, after }) => {
      const all = machines.nodes.map(({ id }) => id)
      const b = all.filter((id) => services?.isAtSecondCluster(id))
      const a = all.filter((id) => !b.includes(id))
      for (const [first, second] of pairsOf({ a, b })) machines.network.partition(first, second, 'both', after(forMs))
    },
    describe: ({ forMs }) => `the two clusters cannot reach each other for ${forMs} ms`,
  },
}

/** Blocks the traffic between the other nodes (a) and the target (b). */
function separation(way: 'both' | 'aToB' | 'bToA', words: (name: string) => string): Injector<{ forMs: number }> {
  return {
    needs: 'several-nodes',
    draw: (choose, scope) => ({ forMs: drawLongMs(choose, scope) }),
    inject: ({ forMs }, { machines, victims, node, after }) => {
      for (const other of victims.keys()) if (other !== node) machines.network.partition(other, node, way, after(forMs))
    },
    describe: ({ forMs }, { name }) => `${words(name)} for ${forMs} ms`,
  }
}

function named(nodes: readonly number[]): string {
  return `${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')}`
}
