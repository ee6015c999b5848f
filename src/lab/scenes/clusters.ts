/**
 * The clusters and clients that lessons build their scenes from. The seed determines the record counts and network
 * delays.
 */

import { partitionOfKey } from '../../client/partitioner.ts'
import { encodeUtf8 } from '../../protocol/utf8.ts'
import { KeyedDraws } from '../../sim/draws/keyed-draws.ts'
import type { Scene, SceneConsumer, Send, Settings } from './scene.ts'

const END_MS = 30_000

/** Kafka's timeouts, shortened so that a class does not wait 9 s for a leader or 45 s for a rebalance. */
const shortTimeouts = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'replica.lag.time.max.ms': '5000',
  'log.retention.check.interval.ms': '500',
  'group.initial.rebalance.delay.ms': '300',
  'group.min.session.timeout.ms': '1000',
  'group.consumer.min.session.timeout.ms': '1000',
  'group.consumer.session.timeout.ms': '3000',
  'group.consumer.min.heartbeat.interval.ms': '500',
  'group.consumer.heartbeat.interval.ms': '500',
}

export interface Traffic {
  readonly everyMs: number
  /** Records per send, both inclusive. Default: one. */
  readonly counts?: readonly [min: number, max: number]
  /** Each send picks one of these at random. Default: no key. */
  readonly keys?: readonly string[]
  /** Exclusive. Default: 30 s. */
  readonly untilMs?: number
}

export function sendsOf(seed: number, traffic: Traffic): readonly Send[] {
  const { everyMs, counts: [min, max] = [1, 1], keys, untilMs = END_MS } = traffic
  const draws = new KeyedDraws(seed)
  const counts = draws.of('lab.records', 0, everyMs)
  const choices = draws.of('lab.keys', 0, everyMs)
  return Array.from({ length: Math.ceil(untilMs / everyMs) }, (_, index) => ({
    atMs: index * everyMs,
    count: counts.between(min, max, index),
    ...(keys === undefined ? {} : { key: keys[choices.below(keys.length, index)]! }),
  }))
}

/** `count` single records at a steady pace, which take the keys in turn. The first leaves time for the clients to connect. */
export function steadySends(count: number, everyMs: number, keys: readonly string[] = []): readonly Send[] {
  return Array.from({ length: count }, (_, index) => ({
    atMs: 1000 + index * everyMs,
    count: 1,
    ...(keys.length > 0 && { key: keys[index % keys.length]! }),
  }))
}

/** `count` rounds of one record for each key at once, which the picture shows fanning out. */
export function roundsOf(count: number, everyMs: number, keys: readonly string[]): readonly Send[] {
  return steadySends(count, everyMs).flatMap((send) => keys.map((key) => ({ ...send, key })))
}

/** Single letters that spread evenly over that many partitions, ordered by partition. */
export function balancedKeys(partitions: number, keysEach = 1): readonly string[] {
  const letters = [...'ABCDEFGHJKLMNPQRSTUVWXYZ']
  return Array.from({ length: partitions }, (_, partition) =>
    letters.filter((key) => partitionOfKey(encodeUtf8(key), partitions) === partition).slice(0, keysEach),
  ).flat()
}

/** Kafka's default is `latest`, with which a consumer would miss the records that are sent while it starts. */
const fromEarliest: Settings = { 'auto.offset.reset': 'earliest' }

export function memberOf(group: string, name: string): SceneConsumer {
  return { name, settings: { ...fromEarliest, 'group.id': group }, workMs: 50, commits: 'after' }
}

/** One node, one partition and a producer. */
export function oneBroker(seed: number, traffic: Traffic): Scene {
  return {
    seed,
    endMs: END_MS,
    nodes: [{ id: 1, roles: ['broker', 'controller'] }],
    settings: { ...shortTimeouts, 'offsets.topic.num.partitions': '1', 'offsets.topic.replication.factor': '1' },
    network: { latencyMinUs: 10_000, latencyMeanUs: 12_000 },
    // Most power losses discard everything that was not flushed.
    disk: { pageKeptPerMillion: 0, pageTornPerMillion: 0 },
    mutants: [],
    partitions: 1,
    topicSettings: {},
    producers: [{ name: 'shop', settings: {}, sends: sendsOf(seed, traffic) }],
    consumers: [],
    view: { kind: 'replicas' },
    switches: [],
    knobs: [],
  }
}

/** One node, and one group member that is slow enough to be killed while it processes records. */
export function oneConsumer(seed: number): Scene {
  const settings = { ...fromEarliest, 'group.id': 'billing', 'session.timeout.ms': '2000' }
  return {
    ...oneBroker(seed, { everyMs: 1000, counts: [2, 4] }),
    consumers: [{ name: 'billing', settings, workMs: 600, commits: 'after' }],
  }
}

/** Brokers 1 to 3 with one replica each, dedicated controllers, a producer with acks=all and a consumer. */
export function threeBrokers(seed: number, controllers: readonly number[] = [4]): Scene {
  const scene = oneBroker(seed, { everyMs: 500, counts: [1, 3] })
  return {
    ...scene,
    nodes: [
      ...[1, 2, 3].map((id) => ({ id, roles: ['broker'] as const })),
      ...controllers.map((id) => ({ id, roles: ['controller'] as const })),
    ],
    settings: {
      ...scene.settings,
      'default.replication.factor': '3',
      'offsets.topic.replication.factor': '3',
      'min.insync.replicas': '2',
    },
    // Slow enough to see the followers fetch.
    network: { latencyMinUs: 20_000, latencyMeanUs: 30_000 },
    consumers: [{ name: 'billing', settings: fromEarliest, workMs: 0, commits: 'by-hand' }],
  }
}
