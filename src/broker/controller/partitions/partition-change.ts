/**
 * Computes every change of a partition's leader, ISR and eligible leader replicas (ELR).
 *
 * The caller states a `PartitionGoal`: another ISR, other replicas or an election. These steps follow, in order:
 *
 *   1. If the ISR completes a reassignment, the old replicas are removed.
 *   2. If the ISR is below `min.insync.replicas`, replicas that leave it join the ELR, because nothing can be
 *      committed without them (KIP-966). Otherwise the ELR is empty.
 *   3. A leader is elected from the ISR, else from the ELR. If both are empty, the last known leader is elected or,
 *      if unclean elections are allowed, any live replica. Such a leader is alone in the ISR and is recovering.
 *      Of the ISR or the ELR, a replica on a full disk leads only if no other can.
 *   4. The leader epoch rises if the leader changes, or if a replica is removed whose fetches must stop counting.
 *
 * Without the ELR feature, the last member of an ISR stays in it, because an empty ISR would let any replica lead. A
 * partition whose ISR is already empty follows the ELR rules until it has a leader, even if the feature has been
 * disabled. Otherwise it could never get a leader without data loss.
 *
 * The functions are pure. Source: Kafka's `PartitionChangeBuilder` and `PartitionReassignmentReplicas`; KIP-455,
 * KIP-841, KIP-858, KIP-966.
 */

import { NO_LEADER } from '../../../protocol/constants.ts'
import { FULL_DIRECTORY, type Uuid } from '../../../protocol/uuid.ts'
import { assert } from '../../../world/assert.ts'
import { isSameList } from '../../../world/same-list.ts'
import { directoryIn, type PartitionImage } from '../../metadata/partition-image.ts'
import { type PartitionChange, partitionChange } from '../records.ts'
import type { ControllerRules, Vacancy } from '../rules.ts'

/** Values of `leaderRecoveryState`. A recovering leader may be missing committed records. */
export const RECOVERED = 0
export const RECOVERING = 1

/**
 * `online` replaces the leader only if it cannot stay. `preferred` picks the first replica even if the leader could
 * stay. `unclean` falls back to any live replica, even one that is missing records.
 */
export type Election = 'online' | 'preferred' | 'unclean'

/** The desired state of a partition. Omitted fields stay unchanged where possible. */
export interface PartitionGoal {
  readonly isr?: readonly number[]
  /** All replicas, including those being added or removed. */
  readonly replicas?: readonly number[]
  readonly addingReplicas?: readonly number[]
  readonly removingReplicas?: readonly number[]
  readonly leaderRecoveryState?: number
  /** The log directories of some replicas, by broker. */
  readonly directories?: ReadonlyMap<number, Uuid>
  /** Default: `online`. */
  readonly election?: Election
  /** Replicas that may have lost records. They are removed from the ELR. */
  readonly unsafeReplicas?: readonly number[]
}

/** The inputs of a change besides the partition. */
export interface PartitionSurroundings {
  readonly rules: Pick<ControllerRules, 'mayEmptyIsr' | 'mayElectUncleanly'>
  /** Whether the replica's broker and log directory are both available. */
  readonly mayLead: (replica: number) => boolean
  /** The log directory for a new replica on this broker. */
  readonly directoryOf: (brokerId: number) => Uuid
  /** The topic's `min.insync.replicas`. */
  readonly minInSync: number
  /** Whether the cluster tracks eligible leader replicas (`eligible.leader.replicas.version`). */
  readonly tracksEligible: boolean
  /** Returns the leader to take in place of the elected one. Default: every election stands. */
  readonly overrule?: ((vacancy: Vacancy, elected: number) => number) | undefined
}

type Assignment = Pick<PartitionImage, 'replicas' | 'addingReplicas' | 'removingReplicas' | 'isr'>

interface Elected {
  readonly leader: number
  /** Whether the leader may be missing committed records. */
  readonly isUnclean: boolean
}

/** The record that moves the partition towards the goal, or undefined if nothing can or needs to change. */
export function changeTowards(
  partition: PartitionImage,
  goal: PartitionGoal,
  surroundings: PartitionSurroundings,
): PartitionChange | undefined {
  const around =
    partition.isr.length === 0 && !surroundings.tracksEligible
      ? { ...surroundings, tracksEligible: true }
      : surroundings
  const assignment = completed(
    {
      replicas: goal.replicas ?? partition.replicas,
      addingReplicas: goal.addingReplicas ?? partition.addingReplicas,
      removingReplicas: goal.removingReplicas ?? partition.removingReplicas,
      isr: goal.isr ?? partition.isr,
    },
    around,
  )
  const { replicas, isr } = assignment
  const eligible = eligibleReplicas(partition, assignment, goal, around)
  const directories = replicas.map(
    (id) => goal.directories?.get(id) ?? directoryIn(partition, id) ?? around.directoryOf(id),
  )
  const placed = { directories, ...assignment }
  const elected = elect(partition, placed, eligible, goal.election ?? 'online', around)
  const { leader, isUnclean } = overruled(elected, partition, assignment, around)
  const isAlone = isUnclean || (leader !== NO_LEADER && !isr.includes(leader))
  const isKept = isr.length === 0 && !isAlone && !around.rules.mayEmptyIsr(around.tracksEligible)
  const inSync = isAlone ? [leader] : isKept ? partition.isr : isr
  const next: PartitionImage = {
    ...partition,
    ...assignment,
    leader,
    isr: inSync,
    leaderRecoveryState: isUnclean ? RECOVERING : (goal.leaderRecoveryState ?? partition.leaderRecoveryState),
    directories,
    eligibleLeaderReplicas:
      isUnclean || isKept || isEnough(inSync, replicas, around) ? [] : eligible.filter((id) => id !== leader),
    lastKnownElr: lastKnownLeader(partition, { leader, isr: inSync }, around),
  }
  assert(leader === NO_LEADER || next.isr.includes(leader), 'the leader is in the ISR')
  assert(
    next.isr.every((id) => replicas.includes(id)),
    'the ISR is a subset of the replicas',
  )
  const losesReplica = partition.replicas.some((id) => !replicas.includes(id))
  return difference(partition, next, isUnclean || losesReplica || leader !== partition.leader)
}

/**
 * Completes the reassignment if its new replicas are in the ISR. Other target replicas may be out of sync, so that dead brokers can be
 * replaced one by one, unless the partition would get fewer replicas, or too small an ISR to commit.
 */
function completed(assignment: Assignment, around: PartitionSurroundings): Assignment {
  const { replicas, addingReplicas, removingReplicas, isr } = assignment
  if (addingReplicas.length + removingReplicas.length === 0) return assignment
  const stay = (id: number): boolean => !removingReplicas.includes(id)
  const staying = replicas.filter(stay)
  const inSync = isr.filter(stay)
  const awaited = addingReplicas.length < removingReplicas.length ? staying : addingReplicas.filter(stay)
  const isReady = awaited.every((id) => inSync.includes(id)) && isEnough(inSync, staying, around)
  if (inSync.length === 0 || !isReady) return assignment
  return { replicas: staying, addingReplicas: [], removingReplicas: [], isr: inSync }
}

/** The replicas outside the ISR that have every record that can have been committed. */
function eligibleReplicas(
  { isr: before, eligibleLeaderReplicas }: PartitionImage,
  { replicas, isr }: Assignment,
  { unsafeReplicas = [] }: PartitionGoal,
  around: PartitionSurroundings,
): readonly number[] {
  if (!around.tracksEligible || isEnough(isr, replicas, around)) return []
  return replicas.filter(
    (id) =>
      (before.includes(id) || eligibleLeaderReplicas.includes(id)) && !isr.includes(id) && !unsafeReplicas.includes(id),
  )
}

/** Whether this ISR is large enough to commit records, which other replicas would then be missing. */
function isEnough(isr: readonly number[], replicas: readonly number[], { minInSync }: PartitionSurroundings): boolean {
  return isr.length >= Math.min(minInSync, replicas.length)
}

function elect(
  partition: PartitionImage,
  { replicas, isr, directories }: Assignment & Pick<PartitionImage, 'directories'>,
  eligible: readonly number[],
  election: Election,
  { mayLead, rules, tracksEligible }: PartitionSurroundings,
): Elected {
  const candidates = isr.length > 0 ? isr : eligible
  const valid = replicas.filter((id) => candidates.includes(id) && mayLead(id))
  const withRoom = valid.filter((id) => directories[replicas.indexOf(id)] !== FULL_DIRECTORY)
  const [preferred] = replicas
  if (election === 'preferred' && preferred !== undefined && withRoom.includes(preferred)) {
    return { leader: preferred, isUnclean: false }
  }
  const best = withRoom.length > 0 ? withRoom : valid
  const clean = best.includes(partition.leader) ? partition.leader : best[0]
  if (clean !== undefined) return { leader: clean, isUnclean: false }
  const [lastKnown, ...others] = partition.lastKnownElr
  if (tracksEligible && candidates.length === 0 && lastKnown !== undefined && others.length === 0) {
    if (replicas.includes(lastKnown) && mayLead(lastKnown)) return { leader: lastKnown, isUnclean: true }
  }
  const unclean = rules.mayElectUncleanly(election === 'unclean') ? replicas.find(mayLead) : undefined
  return unclean === undefined ? { leader: NO_LEADER, isUnclean: false } : { leader: unclean, isUnclean: true }
}

/** A leader that stays was not elected, so it cannot be overruled. */
function overruled(
  elected: Elected,
  partition: PartitionImage,
  { replicas, isr }: Assignment,
  { overrule, mayLead }: PartitionSurroundings,
): Elected {
  if (overrule === undefined || (elected.leader === partition.leader && elected.leader !== NO_LEADER)) return elected
  const leader = overrule({ partition, replicas, isr, available: replicas.filter(mayLead) }, elected.leader)
  return leader === elected.leader ? elected : { leader, isUnclean: false }
}

/** Kept from when the partition loses its leader until it has one again. */
function lastKnownLeader(
  { leader: before, isr, lastKnownElr }: PartitionImage,
  { leader, isr: inSync }: Pick<PartitionImage, 'leader' | 'isr'>,
  { tracksEligible }: PartitionSurroundings,
): readonly number[] {
  if (!tracksEligible || leader !== NO_LEADER) return []
  if (before !== NO_LEADER) return [before]
  // If the partition lost its leader before the ELR was enabled, that leader has stayed in the ISR until now.
  return lastKnownElr.length === 0 && inSync.length === 0 ? isr : lastKnownElr
}

/** The record that turns the partition into the next state, or undefined if they are equal. */
function difference(
  partition: PartitionImage,
  next: PartitionImage,
  namesLeader: boolean,
): PartitionChange | undefined {
  const change = {
    ...(namesLeader ? { leader: next.leader } : {}),
    ...(hasSame(partition.isr, next.isr) ? {} : { isr: next.isr }),
    ...(isSameList(partition.replicas, next.replicas) ? {} : { replicas: next.replicas }),
    ...(hasSame(partition.addingReplicas, next.addingReplicas) ? {} : { addingReplicas: next.addingReplicas }),
    ...(hasSame(partition.removingReplicas, next.removingReplicas) ? {} : { removingReplicas: next.removingReplicas }),
    ...(isSameList(partition.directories, next.directories) ? {} : { directories: next.directories }),
    ...(partition.leaderRecoveryState === next.leaderRecoveryState
      ? {}
      : { leaderRecoveryState: next.leaderRecoveryState }),
    ...(hasSame(partition.eligibleLeaderReplicas, next.eligibleLeaderReplicas)
      ? {}
      : { eligibleLeaderReplicas: next.eligibleLeaderReplicas }),
    ...(hasSame(partition.lastKnownElr, next.lastKnownElr) ? {} : { lastKnownElr: next.lastKnownElr }),
  }
  return Object.keys(change).length === 0 ? undefined : partitionChange(partition, change)
}

/** Whether two lists without duplicates have the same members. */
function hasSame(a: readonly number[], b: readonly number[]): boolean {
  return a === b || (a.length === b.length && a.every((id) => b.includes(id)))
}
