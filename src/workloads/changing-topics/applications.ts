/** Ordinary applications. Each one creates a topic, writes to it and administers it, one step after another. */

import type { Draft } from '../choices/operation-order.ts'

/** The topic of an application. */
const applicationTopic = 'app'

type Step = Pick<Draft, 'kind' | 'count' | 'settings'> & { readonly thenWaitsMs?: number }

const small = { 'internal.segment.bytes': '2500' }
const shortRetention = { 'retention.ms': '1000' }
const compacted = { 'cleanup.policy': 'compact' }

function create(settings: Readonly<Record<string, string>> = {}): Step {
  return { kind: 'create-topic', count: 1, settings: { ...small, ...settings }, thenWaitsMs: 500 }
}

function write(count: number): Step {
  return { kind: 'send-idempotent', count, thenWaitsMs: 200 }
}

function alter(settings: Readonly<Record<string, string>>): Step {
  return { kind: 'alter-topic', count: 1, settings, thenWaitsMs: 500 }
}

const drop: Step = { kind: 'delete-topic', count: 1, thenWaitsMs: 2000 }
const deleteTwenty: Step = { kind: 'delete-records', count: 20 }

/** The steps of each application, by what it does. */
const applications: Readonly<Record<string, readonly Step[]>> = {
  'writes records': [create(), write(40)],
  'creates a topic with a short retention': [create(shortRetention), write(40)],
  'creates a compacted topic': [create(compacted), write(40)],
  'deletes records': [create(), write(40), deleteTwenty],
  'lowers retention.ms': [create(), write(40), alter(shortRetention)],
  'raises retention.ms': [create({ 'retention.ms': '5000' }), alter({ 'retention.ms': '-1' }), write(40)],
  'turns compaction on': [create(), write(40), alter(compacted), write(40)],
  'recreates a topic with the same settings': [create(), write(40), drop, create(), write(5)],
  'recreates a topic with other settings': [create(), write(5), drop, create(shortRetention), write(40)],
  'deletes records and later recreates the topic': [create(), write(40), deleteTwenty, drop, create(), write(5)],
}

export const applicationNames: readonly string[] = Object.keys(applications)

/** The operations of an application, which take less than 4 s. It reads its topic back at `endMs`, or when it is done. */
export function applicationOperations(name: string, startMs: number, endMs: number): readonly Draft[] {
  const common = { actor: 'application', topic: applicationTopic, partition: 0 }
  let nextMs = startMs
  const drafts = applications[name]!.map(({ thenWaitsMs = 0, ...step }): Draft => {
    const atMs = nextMs
    nextMs += thenWaitsMs
    return { atMs, ...common, ...step }
  })
  return [...drafts, { atMs: Math.max(nextMs, endMs), ...common, kind: 'load', count: 2 }]
}
