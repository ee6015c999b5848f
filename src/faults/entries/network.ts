/** The faults of links and connections. */

import { oneOf } from '../../world/checks.ts'
import { atBroker, atProcess, type Entries, simulated } from '../entry.ts'
import { duration, nodeIds } from '../field.ts'

export const networkEntries = {
  partition: {
    summary: 'a machine is cut off from all others',
    details: '`requests` is the traffic to it, and `responses` the traffic from it.',
    targets: ['node', 'client'],
    fields: { direction: oneOf('requests', 'responses', 'both'), forMs: duration },
    modes: simulated,
  },
  stall: {
    summary: 'traffic on open connections is held back',
    details: 'New connections are not affected.',
    targets: ['node', 'client'],
    fields: { direction: oneOf('requests', 'responses'), forMs: duration },
    modes: simulated,
  },
  'broker-cut': {
    summary: 'a process cannot reach one broker',
    details: '`nodes` may name several. In real time, the connections close at the end.',
    targets: ['process', 'client'],
    fields: { nodes: nodeIds, forMs: duration },
    modes: { ...simulated, command: atProcess },
  },
  'reset-connections': {
    summary: 'every connection is reset',
    details: 'In real time, each closes at its next request.',
    targets: ['node', 'process', 'client'],
    fields: {},
    modes: { ...simulated, command: atProcess },
  },
  'refuse-connections': {
    summary: 'new connections are refused',
    details: 'Open ones keep working.',
    targets: ['node'],
    fields: { forMs: duration },
    modes: simulated,
  },
  'cut-off': {
    summary: 'a node is cut off from the other nodes',
    details: 'Clients still reach it.',
    targets: ['node'],
    fields: { forMs: duration },
    modes: { ...simulated, cluster: atBroker },
    brokersMin: 2,
  },
  deaf: {
    summary: 'a node receives nothing from other nodes',
    targets: ['node'],
    fields: { forMs: duration },
    modes: simulated,
  },
  mute: {
    summary: 'other nodes receive nothing from a node',
    targets: ['node'],
    fields: { forMs: duration },
    modes: simulated,
  },
  'network-split': {
    summary: 'two sets of nodes cannot reach each other',
    details: 'Clients reach both.',
    targets: ['cluster'],
    fields: {
      a: nodeIds,
      b: nodeIds,
      direction: { ...oneOf('both', 'aToB'), default: 'both', simulatedOnly: ['aToB'] },
      forMs: duration,
    },
    modes: { ...simulated, cluster: {} },
    brokersMin: 2,
  },
  'held-messages': {
    summary: 'messages between nodes are held back',
    details: 'This affects the open connections, from `a` to `b`.',
    targets: ['cluster'],
    fields: { a: nodeIds, b: nodeIds, forMs: duration },
    modes: simulated,
  },
  'blocked-port': {
    summary: 'a port is blocked between nodes',
    details: 'Replication stops while the quorum continues, or the reverse.',
    targets: ['cluster'],
    fields: { a: nodeIds, b: nodeIds, listener: oneOf('broker', 'controller'), forMs: duration },
    modes: simulated,
  },
  'cluster-cut': {
    summary: 'two clusters cannot reach each other',
    details: 'Needs `secondCluster`. Clients and services stay with their own cluster.',
    targets: ['cluster'],
    fields: { forMs: duration },
    modes: { plan: {} },
  },
} as const satisfies Entries
