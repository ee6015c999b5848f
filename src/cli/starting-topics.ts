/** Topics that `samsa up --topic` has there when it says that it is ready. Those that exist are left as they are. */

import { setTimeout } from 'node:timers/promises'
import type { Broker } from '../broker/broker.ts'
import { isEveryAddress } from '../broker/config/node-listeners.ts'
import type { Client } from '../client/client.ts'
import { ClusterError } from '../cluster/cluster-error.ts'
import { createTopics, type TopicOptions } from '../cluster/create-topics.ts'
import type { Address } from '../world/network.ts'
import { operatingFailure } from './command-error.ts'
import { type BootstrapOptions, withClient } from './kafka/connection.ts'
import { say } from './log-lines.ts'

/** By name. */
export type StartingTopics = Readonly<Record<string, TopicOptions>>

/** Also how brokers of the cluster are reached from here. */
export interface TopicsStart extends BootstrapOptions {
  readonly topics: StartingTopics
  /** Whether brokers may still be starting that the topics need. */
  readonly areBrokersToCome: boolean
  /** Ends the wait for all of it. */
  readonly asked: Promise<string>
}

/**
 * Creates those that are missing; resolves when they can be used, or with whoever asked for the end before.
 * @throws {CommandError} with what the broker says.
 */
export async function createStartingTopics(start: TopicsStart): Promise<string | undefined> {
  const { topics, asked } = start
  if (Object.keys(topics).length === 0) return undefined
  try {
    return await withClient(start, (client) => Promise.race([create(client, start), asked]))
  } catch (error) {
    if (error instanceof ClusterError) throw operatingFailure(error.message, error)
    throw error
  }
}

/** How often it is looked whether there are enough brokers, and how long between two looks, in ms. */
const ROUNDS_MAX = 120
const ROUND_MS = 500

async function create(client: Client, { topics, areBrokersToCome }: TopicsStart): Promise<undefined> {
  for (let round = 0; areBrokersToCome && round < ROUNDS_MAX; round++) {
    const lack = await createWherePossible(client, topics)
    if (lack === undefined) break
    if (round === 0) say(`waiting for more brokers: ${lack}`)
    await pause(ROUND_MS)
  }
  await createTopics(client, topics, pause)
}

/** What one of them lacks, if that is brokers. */
async function createWherePossible(client: Client, topics: StartingTopics): Promise<string | undefined> {
  const wanted = Object.entries(topics).map(([name, { partitions = -1, replicationFactor = -1, configs = {} }]) => ({
    name,
    numPartitions: partitions,
    replicationFactor,
    configs,
  }))
  const outcomes = await client.createTopics(wanted)
  return outcomes.flatMap((outcome) =>
    outcome.kind === 'failed' && outcome.error === 'INVALID_REPLICATION_FACTOR' ? [outcome.message] : [],
  )[0]
}

/** A pause that does not keep the process. */
function pause(ms: number): Promise<void> {
  return setTimeout(ms, undefined, { ref: false })
}

/** The way to a broker of this process, which may tell its clients addresses that mean nothing here. */
export function reachedHere({ listeners }: Pick<Broker, 'listeners'>): BootstrapOptions {
  const placeOf = (told: Address): Address => {
    const listener = listeners.find(({ advertised }) => advertised?.host === told.host && advertised.port === told.port)
    return listener === undefined ? told : reachableHere(listener.bound)
  }
  return { bootstrap: listeners.flatMap(({ advertised }) => advertised ?? []), placeOf }
}

/** Where this machine connects to a broker that listens there. */
function reachableHere({ host, port }: Address): Address {
  return { host: isEveryAddress(host) ? '127.0.0.1' : host, port }
}
