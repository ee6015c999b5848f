/** A run of the simulator, as the subject of the picture: one partition, some others of its topic, and their clients. */

import { kindOf } from '../../../sim/faults/kinds/table.ts'
import type { Step } from '../../recording/change.ts'
import type { RecordedRun } from '../../recording/plans/record-run.ts'
import { clamp } from '../shape.ts'
import { type Machine, type Subject, type Trouble, topicOf } from './subject.ts'

/** More would make the picture too small to read. */
const REPLICAS_MAX = 6
const PARTITIONS_MAX = 4
const CLIENTS_PER_SIDE_MAX = 4

export function subjectOfRun(run: RecordedRun, partition: string): Subject {
  const { plan, endUs, ownerships } = run
  const recording = run.recordingOf(partition)
  const { steps, messages } = recording
  const othersMax = Math.floor(REPLICAS_MAX / Math.max(1, recording.pictureAt(endUs).replicas.size)) - 1
  const used = new Set([...messages.flatMap(({ cargo = [] }) => cargo), ...ownerships].map((each) => each.partition))
  const others = run.partitions.filter(
    (name) => name !== partition && topicOf(name) === topicOf(partition) && used.has(name),
  )
  const names = [partition, ...others.slice(0, clamp(othersMax, 0, PARTITIONS_MAX - 1))].sort()
  const nodes = plan.nodes.map(({ id, roles }): Machine => {
    return { id, name: String(id), role: roles.includes('broker') ? 'broker' : 'controller', cluster: '' }
  })
  const carrying = messages.filter(({ cargo }) => cargo?.some((each) => names.includes(each.partition)))
  const writers = new Set(carrying.flatMap(({ from, isResponse }) => (isResponse ? [] : from)))
  const readers = new Set(carrying.flatMap(({ to, api }) => (api === 'Fetch' ? to : [])))
  const clients = [...run.clients].flatMap(([id, name]): Machine[] => {
    const reads = readers.has(id) || ownerships.some((each) => each.client === name && names.includes(each.partition))
    if (!reads) return writers.has(id) ? [{ id, name, role: 'producer', cluster: '' }] : []
    return [{ id, name, role: writers.has(id) ? 'processor' : 'consumer', cluster: '' }]
  })
  const producers = clients.filter(({ role }) => role === 'producer').slice(0, CLIENTS_PER_SIDE_MAX)
  const consumers = clients.filter(({ role }) => role !== 'producer').slice(0, CLIENTS_PER_SIDE_MAX)
  return {
    machines: [...nodes, ...producers, ...consumers],
    partitions: new Map(names.map((name) => [name, name === partition ? recording : run.recordingOf(name)])),
    steps,
    messages,
    sends: [],
    ownerships: ownerships.filter((each) => names.includes(each.partition)),
    troubles: steps.flatMap(troublesOf),
    endUs,
    keys: [],
    hasContent: false,
    removesRecords: false,
    groupOf: ({ name }) => run.groups.get(name) ?? '',
    sessionUs: () => undefined,
  }
}

/** Faults that end a process are left out, because the node's own steps show them. */
function troublesOf({ atUs, change }: Step): readonly Trouble[] {
  if (change.kind !== 'fault' || change.isDeclined) return []
  const disturbance = kindOf(change.strike).disturbs?.(change.strike, change.node)
  if (disturbance === undefined || disturbance.process === 'down') return []
  const kind = disturbance.process === 'running' ? 'other' : 'pause'
  return disturbance.nodes.map((node) => ({
    name: String(node),
    kind,
    fromUs: atUs,
    untilUs: atUs + disturbance.forMs * 1000,
  }))
}
