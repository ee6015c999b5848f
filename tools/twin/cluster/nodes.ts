/** A cluster of the twin test: three brokers, a fourth that is registered but down, and a separate controller. */

import { SETTINGS } from '../broker.ts'

export const BROKER_IDS: readonly number[] = [1, 2, 3]
export const DOWN_BROKER_ID = 4
export const CONTROLLER_ID = 9

/** `first` is the port of broker 1. */
export function portOf(first: number, node: number): number {
  return node === CONTROLLER_ID ? first + 1000 : first + node - 1
}

/** The defaults of topics differ between the nodes, so that a response shows whose were used. */
const OWN_SETTINGS: Readonly<Record<number, Readonly<Record<string, string>>>> = {
  2: { 'num.partitions': '3', 'message.max.bytes': '2000000' },
  [CONTROLLER_ID]: { 'num.partitions': '2', 'default.replication.factor': '2', 'message.max.bytes': '3000000' },
}

export function settingsOf(first: number, node: number): Readonly<Record<string, string>> {
  const isController = node === CONTROLLER_ID
  const listeners = `${isController ? 'CONTROLLER' : 'PLAINTEXT'}://127.0.0.1:${portOf(first, node)}`
  return {
    ...SETTINGS,
    'node.id': String(node),
    'process.roles': isController ? 'controller' : 'broker',
    listeners,
    'advertised.listeners': listeners,
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'controller.quorum.voters': `${CONTROLLER_ID}@127.0.0.1:${portOf(first, CONTROLLER_ID)}`,
    'auto.leader.rebalance.enable': 'false',
    'controlled.shutdown.enable': 'false',
    'metadata.max.idle.interval.ms': '100',
    'replica.lag.time.max.ms': '600000',
    // A follower adds a new partition to its fetches only when the current one has returned.
    'replica.fetch.wait.max.ms': '100',
    'replica.fetch.backoff.ms': '50',
    ...OWN_SETTINGS[node],
  }
}
