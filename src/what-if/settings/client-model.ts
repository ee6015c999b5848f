/** The contract of a client's model: it turns the client's own settings into those of the simulated producer and consumers. */

import type { AssignorName } from '../../client/group/assignors.ts'
import type { PlannedClient } from '../../sim/plan/plan.ts'
import type { PlannedConsumer, PlannedProducer } from '../../sim/plan/what-if.ts'
import { OF_GROUP } from '../gap.ts'
import type { Given } from './given.ts'
import type { Names } from './names.ts'
import type { Premises } from './premises.ts'

type Connection = {
  readonly timeouts: NonNullable<PlannedClient['timeouts']> & {
    readonly requestTimeoutMs: number
    readonly metadataMaxAgeMs: number
  }
}

export interface ModelledProducer {
  readonly planned: PlannedProducer
  readonly connection: Connection
  /** What the client changes without an error, as a sentence. */
  readonly changed?: string | undefined
}

export interface ModelledConsumer {
  readonly planned: PlannedConsumer
  readonly connection: Connection
  /** What the application must do with these settings, as a sentence. */
  readonly assumed?: string | undefined
}

/** What a client's behaviour depends on besides its settings. */
export interface Load {
  readonly brokers: number
  readonly partitions: number
  readonly workMs: number
}

/** Both functions throw a `WhatIfError` for an invalid value, and for a combination that the client refuses. */
export interface ClientModel {
  producer(given: Given): ModelledProducer
  consumer(given: Given, load: Load): ModelledConsumer
  /** The settings that cannot change an answer. */
  readonly irrelevant: Names
  /** Those that can only if they break a premise of the search. */
  readonly premises: Premises
  /** The other settings that the client has. */
  readonly notModelled: Names
  /** The values with which some of those are irrelevant: their default, or a number from `min` up and the one that turns it `off`. */
  readonly harmless: Readonly<Record<string, string | { readonly min: number; readonly off?: number }>>
  /** How the simulated client differs from the real one, as sentences. */
  readonly differences: readonly string[]
}

export const UNLIMITED = 2 ** 31 - 1
export const ACKS = { all: 'all', '-1': 'all', 1: 1, 0: 0 } as const
export const ISOLATION = { read_uncommitted: 'read_uncommitted', read_committed: 'read_committed' } as const
const PROTOCOLS = { classic: 'classic', consumer: 'consumer' } as const

/** Reads the settings of a group's member that Java and librdkafka share. @throws {WhatIfError} */
export function membershipIn(given: Given, assignorOf: (name: string) => AssignorName | undefined) {
  const protocol = given.choice('group.protocol', PROTOCOLS) ?? 'classic'
  const ofClassic = ['session.timeout.ms', 'heartbeat.interval.ms', 'partition.assignment.strategy']
  const refused = ofClassic.find((name) => protocol === 'consumer' && given.peek(name) !== undefined)
  if (refused !== undefined)
    throw given.refusal(refused, `the client refuses ${refused} with group.protocol=consumer; remove one of them`)
  const names = given.take('partition.assignment.strategy')?.value.split(',') ?? []
  const assignors = names.flatMap((name) => assignorOf(name.trim()) ?? [])
  if (assignors.length < names.length)
    given.leaveOut('partition.assignment.strategy', 'only range, round-robin and cooperative assignors exist', OF_GROUP)
  return {
    protocol,
    assignors: assignors.length === 0 ? ['range' as const] : [...new Set(assignors)],
    sessionTimeoutMs: given.integer('session.timeout.ms', 1) ?? 45_000,
    heartbeatIntervalMs: given.integer('heartbeat.interval.ms', 1) ?? 3000,
    maxPollIntervalMs: given.integer('max.poll.interval.ms', 1) ?? 300_000,
    commitIntervalMs: given.integer('auto.commit.interval.ms', 0) ?? 5000,
    isStatic: given.isSet('group.instance.id'),
  }
}
