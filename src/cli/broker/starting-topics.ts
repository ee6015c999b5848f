/** Creates the topics of `samsa up --topic` before the broker reports that it is ready. Existing topics are not changed. */

import { setTimeout } from 'node:timers/promises'
import type { Broker } from '../../broker/broker.ts'
import type { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { type ClusterPlace, isOnlyController } from '../../broker/config/cluster-settings.ts'
import { isEveryAddress } from '../../broker/config/node-listeners.ts'
import { nodeSasl } from '../../broker/config/sasl/node-sasl.ts'
import type { Client } from '../../client/client.ts'
import { ClusterError } from '../../cluster/cluster-error.ts'
import { createTopics, type TopicOptions } from '../../cluster/topics/create-topics.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import type { Address } from '../../world/network.ts'
import { operatingFailure } from '../command-error.ts'
import { type BootstrapOptions, withClient } from '../kafka/connection.ts'
import { say } from '../process/log-lines.ts'

/** By name. */
export type StartingTopics = Readonly<Record<string, TopicOptions>>

/** The topics to create, and how to reach the cluster from this process. */
export interface TopicsStart extends BootstrapOptions {
  readonly topics: StartingTopics
  /** Whether other brokers, which the replicas may need, could still be starting. */
  readonly areBrokersToCome: boolean
  /** Resolves when a stop is requested, which ends the wait. */
  readonly asked: Promise<string>
}

/**
 * Creates the missing topics. Resolves with undefined when they are usable, or with the source of a stop request that
 * came first.
 * @throws {CommandError} with the broker's error.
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

/** The number of attempts while there are too few brokers, and the pause between them. */
const ROUNDS_MAX = 120
const ROUND_MS = 500
/** Other failures may pass too, because the controller can change while the cluster starts. */
const OTHER_FAILURES_MAX = 2

async function create(client: Client, { topics, areBrokersToCome }: TopicsStart): Promise<undefined> {
  for (let rounds = 0, others = 0; ; await pause(ROUND_MS)) {
    try {
      return void (await createTopics(client, topics, pause))
    } catch (error) {
      if (!areBrokersToCome || !(error instanceof ClusterError)) throw error
      const { error: code, message } = Object(error.cause)
      const isShortage = code === 'INVALID_REPLICATION_FACTOR'
      if (isShortage ? ++rounds > ROUNDS_MAX : ++others > OTHER_FAILURES_MAX) throw error
      if (isShortage && rounds === 1) say(`waiting for more brokers: ${message}`)
    }
  }
}

/** A pause that does not keep the process alive. */
function pause(ms: number): Promise<void> {
  return setTimeout(ms, undefined, { ref: false })
}

/**
 * Client options for a broker in this process. Its advertised addresses may not work from here, so they are mapped to
 * the bound ones. The client connects as the other brokers do, if that takes TLS or SASL.
 */
export function reachedHere(
  { listeners }: Pick<Broker, 'listeners'>,
  { interBroker, security }: { readonly interBroker: string; readonly security: ClientSecurity },
): BootstrapOptions {
  const placeOf = (address: Address): Address => {
    const listener = listeners.find(
      ({ advertised }) => advertised?.host === address.host && advertised.port === address.port,
    )
    return listener === undefined ? address : reachableHere(listener.bound)
  }
  const isPlain = listeners.every(({ protocol }) => protocol === 'PLAINTEXT')
  const usable = listeners.filter(({ name }) => isPlain || name === interBroker)
  return { bootstrap: usable.flatMap(({ advertised }) => advertised ?? []), placeOf, security }
}

/**
 * The node's credentials toward brokers. Its certificate is not for the address that it is bound to. A single node reaches only
 * itself, and need not have a trust store.
 */
export function ownSecurity(settings: BrokerSettings, place: ClusterPlace): ClientSecurity {
  const { tls } = place.listeners.security.toBrokers
  const sasl = nodeSasl(settings, place).toBrokers
  const verifiesCertificate = !isOnlyController(place)
  return { ...(tls && { tls: { ...tls, verifiesHostName: false, verifiesCertificate } }), ...(sasl && { sasl }) }
}

/** Replaces a wildcard address with the loopback address. */
function reachableHere({ host, port }: Address): Address {
  return { host: isEveryAddress(host) ? '127.0.0.1' : host, port }
}
