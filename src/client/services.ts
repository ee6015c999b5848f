/**
 * The connections and metadata of one producer, one consumer or the admin calls. Each has its own set, because a broker
 * responds in order on a connection, and a long-polling fetch must not delay the requests of others.
 */

import type { World } from '../world/world.ts'
import { Connections } from './connections.ts'
import { Metadata } from './metadata.ts'
import { MetadataRefresher } from './metadata-refresh.ts'
import type { ClientSettings } from './options.ts'
import type { ClientRules } from './rules.ts'
import type { TopicPartition } from './topic-partition.ts'
import { ClientTrace } from './trace.ts'
import { TracedConnections } from './traced-connections.ts'

/** Receives what a producer or a consumer otherwise handles silently. It must not call the client. */
export interface PartitionObserver {
  /** The partition cannot be written or read now, and the client will try again. `error` is Kafka's name for the cause. */
  retrying(partition: TopicPartition, error: string): void
  /** A broker served a fetch of the partition, and had no new records. */
  fetchedNothing?(partition: TopicPartition): void
}

export interface Services {
  readonly world: World
  readonly settings: ClientSettings
  readonly connections: Connections
  readonly metadata: Metadata
  readonly refresher: MetadataRefresher
  readonly rules: ClientRules
  readonly observer?: PartitionObserver
  /** Undefined unless the world's trace has a listener. */
  readonly trace?: ClientTrace | undefined
  /** Whether the owner has closed them. Nothing may be started after that. */
  isClosed(): boolean
}

/** Until when a topic that is used now stays in metadata requests. Both times are monotonic microseconds. */
export function wantedUntilUs({ settings }: Services, nowUs: number): number {
  return nowUs + settings.metadataMaxIdleMs * 1000
}

/**
 * Creates the services. Connections are opened on demand. `connections.close()` shuts the services down. An owner of two sets gives
 * the second the `trace` of the first.
 */
export function openServices(
  world: World,
  settings: ClientSettings,
  rules: ClientRules,
  trace = world.trace.listening ? new ClientTrace(world.trace, settings) : undefined,
): Services {
  const metadata = new Metadata(trace && ((topic) => trace.emit({ type: 'TopicDropped', topic })))
  const connections = trace
    ? new TracedConnections(world, settings, metadata, trace)
    : new Connections(world, settings, metadata)
  const refresher = new MetadataRefresher(world, settings, connections, metadata)
  return { world, settings, connections, metadata, refresher, rules, trace, isClosed: () => connections.isClosed }
}
