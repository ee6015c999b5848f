/** A run with everything that the picture looks up in it. It is computed once, so that any frame is cheap. */

import type { Step } from '../../recording/change.ts'
import { lettersOf } from '../keys.ts'
import { type Flight, flightsOf, usualUsOf } from './flights.ts'
import { HOP_US, Pace } from './pace.ts'
import { PartitionHistory } from './partition-history.ts'
import { type Reading, readingsOf } from './readings.ts'
import { type Machine, type Subject, topicOf } from './subject.ts'

/** The requests that keep a session alive. */
const HEARTBEATS = new Set([
  'BrokerRegistration',
  'BrokerHeartbeat',
  'Heartbeat',
  'SyncGroup',
  'ConsumerGroupHeartbeat',
])
const OF_MACHINES = new Set(['node', 'controller', 'fenced', 'member', 'app'])

export interface MachineHistory {
  /** The steps that change how it looks. */
  readonly steps: readonly Step[]
  /** When its heartbeats arrived, in time order. */
  readonly heartbeatsUs: readonly number[]
  /** When it sent its first message. */
  readonly firstUs: number
  /** When it first wrote to each topic, and first received records of each partition. */
  readonly writes: ReadonlyMap<string, number>
  readonly reads: ReadonlyMap<string, number>
}

export interface Film extends Subject {
  readonly topics: readonly string[]
  readonly histories: ReadonlyMap<string, PartitionHistory>
  readonly machineHistories: ReadonlyMap<Machine, MachineHistory>
  readonly flights: readonly Flight[]
  /** The time that a message usually takes. */
  readonly usualUs: number
  readonly pace: Pace
  readonly readings: readonly Reading[]
  /** What the dot of each key says. */
  readonly letters: ReadonlyMap<string, string>
  /** The name of the producer that sent each value. */
  readonly authors: ReadonlyMap<string, string>
}

export function filmOf(subject: Subject): Film {
  const flights = flightsOf(subject)
  const usualUs = usualUsOf(flights) ?? HOP_US
  const histories = [...subject.partitions].map(([name, recording]) => new PartitionHistory(name, recording, flights))
  const votes = subject.messages.filter(({ vote, sentUs }) => vote !== undefined && sentUs >= 0)
  const authors = new Map<string, string>()
  for (const { message, cargo } of flights) {
    const { name } = subject.machines.find(({ id }) => id === message.from)!
    for (const { value } of cargo?.records ?? []) if (!authors.has(value)) authors.set(value, name)
  }
  return {
    ...subject,
    topics: [...new Set(histories.map(({ name }) => topicOf(name)))],
    histories: new Map(histories.map((history) => [history.name, history])),
    machineHistories: new Map(subject.machines.map((machine) => [machine, historyOf(machine, subject, flights)])),
    flights,
    usualUs,
    pace: new Pace(
      [...flights, ...votes.map((message) => ({ kind: 'call' as const, message }))],
      usualUs,
      subject.endUs,
    ),
    readings: readingsOf(subject, histories, flights),
    // The list of keys may have gaps.
    letters: lettersOf(subject.keys.flat()),
    authors,
  }
}

function historyOf({ id, name }: Machine, { steps, messages }: Subject, flights: readonly Flight[]): MachineHistory {
  const requests = messages.filter(({ from, isResponse }) => from === id && !isResponse)
  const writes = new Map<string, number>()
  const reads = new Map<string, number>()
  for (const { kind, message, cargo } of flights.toReversed()) {
    if (kind === 'produce' && message.from === id) writes.set(topicOf(cargo.partition), message.sentUs)
    if (kind === 'fetch' && message.to === id) reads.set(cargo.partition, message.sentUs)
  }
  return {
    steps: steps.filter(({ change }) => {
      return (
        OF_MACHINES.has(change.kind) &&
        ('node' in change ? change.node === id : 'client' in change && change.client === name)
      )
    }),
    heartbeatsUs: requests
      .flatMap(({ api, arrivedUs }) => (HEARTBEATS.has(api) ? (arrivedUs ?? []) : []))
      .sort((one, other) => one - other),
    firstUs: requests[0]?.sentUs ?? Number.POSITIVE_INFINITY,
    writes,
    reads,
  }
}
