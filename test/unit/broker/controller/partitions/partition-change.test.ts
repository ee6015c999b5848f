import { describe, expect, it } from 'vitest'
import {
  changeTowards,
  type PartitionGoal,
  type PartitionSurroundings,
} from '../../../../../src/broker/controller/partitions/partition-change.ts'
import { controllerRules } from '../../../../../src/broker/controller/rules.ts'
import {
  changedPartition,
  type PartitionImage,
  partitionOf,
} from '../../../../../src/broker/metadata/partition-image.ts'
import { directoryOf, partitionRecord, topicIdOf } from '../../../../../src/properties/fixtures/metadata-records.ts'
import type { MetadataRecord } from '../../../../../src/protocol/metadata-records/table.ts'

interface Given extends Partial<PartitionImage> {
  /** Brokers that cannot lead. */
  readonly down?: readonly number[]
  readonly minInSync?: number
  /** Default: true. */
  readonly tracksEligible?: boolean
}

/** What becomes of a partition on the brokers 1, 2 and 3, led by 1, with two that must be in sync; undefined: nothing. */
function become({ down = [], minInSync = 2, tracksEligible = true, ...state }: Given, goal: PartitionGoal) {
  const record = partitionRecord(topicIdOf(1), 0, [1, 2, 3]) as Extract<MetadataRecord, { type: 'PartitionRecord' }>
  const partition: PartitionImage = { ...partitionOf(record), ...state }
  const around: PartitionSurroundings = {
    rules: controllerRules,
    minInSync,
    tracksEligible,
    directoryOf,
    mayLead: (id) => !down.includes(id),
  }
  const change = changeTowards(partition, goal, around)
  return change === undefined ? undefined : changedPartition(partition, change)
}

describe('a partition whose ISR shrinks', () => {
  it('keeps its leader and its leader epoch if the leader stays', () => {
    expect(become({}, { isr: [1, 2] })).toMatchObject({ leader: 1, isr: [1, 2], leaderEpoch: 0, partitionEpoch: 1 })
  })

  it('records eligible leader replicas once too few are in sync to commit', () => {
    expect(become({}, { isr: [1, 2] })).toMatchObject({ eligibleLeaderReplicas: [] })
    expect(become({}, { isr: [1] })).toMatchObject({ isr: [1], eligibleLeaderReplicas: [2, 3] })
    expect(become({ isr: [1], eligibleLeaderReplicas: [2] }, { isr: [1, 3] })).toMatchObject({
      eligibleLeaderReplicas: [],
    })
  })

  it('caps min.insync.replicas at its number of replicas', () => {
    expect(become({ minInSync: 5 }, { isr: [1, 2] })).toMatchObject({ eligibleLeaderReplicas: [3] })
    expect(become({ minInSync: 5, isr: [1] }, { isr: [1, 2, 3] })).toMatchObject({ eligibleLeaderReplicas: [] })
  })
})

describe('a partition that loses its leader', () => {
  it('is led by its first replica that is alive and in sync', () => {
    expect(become({ down: [1, 2] }, { isr: [2, 3] })).toMatchObject({ leader: 3, isr: [2, 3], leaderEpoch: 1 })
  })

  it('has no leader if all in-sync replicas are down, and they all stay eligible', () => {
    const gone = become({ isr: [1], eligibleLeaderReplicas: [2], down: [1, 2] }, { isr: [] })!
    expect(gone).toMatchObject({ leader: -1, isr: [], eligibleLeaderReplicas: [1, 2], lastKnownElr: [1] })
    const back = become({ ...gone, down: [1] }, {})
    expect(back).toMatchObject({ leader: 2, isr: [2], eligibleLeaderReplicas: [1], lastKnownElr: [] })
    expect(back).toMatchObject({ leaderRecoveryState: 0, leaderEpoch: 2 })
  })

  it('keeps its last in-sync replica in the ISR if ELR is disabled', () => {
    const gone = { tracksEligible: false, isr: [1], down: [1] }
    expect(become(gone, { isr: [] })).toMatchObject({ leader: -1, isr: [1], eligibleLeaderReplicas: [] })
  })

  it('does not make a replica eligible that may have lost records', () => {
    const goal = { isr: [], unsafeReplicas: [1] }
    expect(become({ isr: [1], eligibleLeaderReplicas: [2], down: [1, 2] }, goal)).toMatchObject({
      leader: -1,
      isr: [],
      eligibleLeaderReplicas: [2],
      lastKnownElr: [1],
    })
  })
})

describe('an election', () => {
  const orphan = { isr: [], leader: -1, leaderEpoch: 5 }

  it('chooses the last known leader if no replica is in sync or eligible, and marks it as recovering', () => {
    expect(become({ ...orphan, lastKnownElr: [2] }, {})).toMatchObject({
      leader: 2,
      isr: [2],
      leaderRecoveryState: 1,
      lastKnownElr: [],
      leaderEpoch: 6,
    })
    expect(become({ ...orphan, lastKnownElr: [2], down: [2] }, {})).toBeUndefined()
    expect(become({ ...orphan, lastKnownElr: [2], eligibleLeaderReplicas: [3], down: [3] }, {})).toBeUndefined()
  })

  it('that may be unclean chooses the first live replica, but only if there is no clean candidate', () => {
    const goal: PartitionGoal = { election: 'unclean' }
    const lost = { leader: -1, isr: [1], eligibleLeaderReplicas: [2], down: [1, 2] }
    expect(become(lost, goal)).toMatchObject({
      leader: 3,
      isr: [3],
      leaderRecoveryState: 1,
      eligibleLeaderReplicas: [],
    })
    expect(become(lost, {})).toBeUndefined()
    expect(become({ ...lost, down: [2] }, goal)).toMatchObject({ leader: 1, isr: [1], leaderRecoveryState: 0 })
  })

  it('of the preferred leader chooses the first replica, if that is in sync and alive', () => {
    const led = { leader: 2, isr: [1, 2] }
    expect(become(led, { election: 'preferred' })).toMatchObject({ leader: 1, isr: [1, 2], leaderEpoch: 1 })
    expect(become(led, {})).toBeUndefined()
    expect(become({ ...led, down: [1] }, { election: 'preferred' })).toBeUndefined()
    expect(become({ ...led, isr: [2, 3] }, { election: 'preferred' })).toBeUndefined()
  })
})

describe('a reassignment', () => {
  const replicas = [4, 2, 1, 3]
  const moving = { replicas, directories: replicas.map(directoryOf), addingReplicas: [4], removingReplicas: [1, 3] }

  it('continues until all target replicas are in sync', () => {
    expect(become(moving, { isr: [1, 2] })).toMatchObject({ replicas: [4, 2, 1, 3], removingReplicas: [1, 3] })
  })

  it('ends with the ISR that completes it, drops the removed replicas, and raises the leader epoch', () => {
    expect(become(moving, { isr: [1, 2, 3, 4] })).toMatchObject({
      replicas: [4, 2],
      addingReplicas: [],
      removingReplicas: [],
      isr: [2, 4],
      leader: 4,
      leaderEpoch: 1,
      directories: [4, 2].map(directoryOf),
    })
    const led = { ...moving, leader: 2 }
    expect(become(led, { isr: [1, 2, 3, 4] })).toMatchObject({ leader: 2, leaderEpoch: 1 })
  })

  it('that only changes the order completes at once, and the leader stays', () => {
    const change = become({}, { replicas: [3, 2, 1] })
    expect(change).toMatchObject({ replicas: [3, 2, 1], leader: 1, leaderEpoch: 0, partitionEpoch: 1 })
    expect(change!.directories).toEqual([3, 2, 1].map(directoryOf))
  })

  it('leaves no removed replica eligible', () => {
    const led = { replicas: [4, 1, 2], addingReplicas: [4], removingReplicas: [1, 2], isr: [1, 2], minInSync: 3 }
    expect(become(led, { isr: [1, 2, 4] })).toMatchObject({ replicas: [4], isr: [4], eligibleLeaderReplicas: [] })
  })
})

it('the new directory of a replica that moved within its broker is recorded', () => {
  const directories = new Map([[2, directoryOf(99)]])
  expect(become({}, { directories })!.directories).toEqual([directoryOf(1), directoryOf(99), directoryOf(3)])
  expect(become({}, { directories: new Map([[2, directoryOf(2)]]) })).toBeUndefined()
})
