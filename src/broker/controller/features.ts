/**
 * Upgrades and downgrades finalized feature levels, atomically for each request. samsa, every registered broker and
 * every controller must support the level, and all controllers must have registered. KIP-584, KIP-1022.
 *
 * A level that samsa does not implement can be left but not entered. kraft.version cannot be downgraded. Its
 * upgrade is a voter set in a batch of its own, which may be committed without the rest of the request, as in Kafka.
 */

import { UPGRADE_TYPE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { BrokerImage } from '../metadata/broker-image.ts'
import { ELIGIBLE_LEADER_REPLICAS, LEVEL_OF, METADATA_VERSION, SUPPORTED_FEATURES } from '../metadata/features.ts'
import { KRAFT_VERSION } from '../quorum/kraft-version.ts'
import { kraftVersionOf, type Voter } from '../quorum/voters/voter-set.ts'
import type { ClusterState } from './cluster-state.ts'
import type { Controller } from './controller.ts'
import { beforeTracking } from './eligible-replicas-settings.ts'
import { type Decided, notController, Refusal } from './refusal.ts'
import { upgradedVoters } from './voter-changes.ts'

export interface FeatureUpdate {
  readonly feature: string
  readonly maxVersionLevel: number
  /** 1 upgrade, 2 safe downgrade, 3 unsafe downgrade. */
  readonly upgradeType: number
}

/** Finalizes the requested levels. A refusal describes the first invalid update. */
export function updateFeatures(
  controller: Controller,
  updates: readonly FeatureUpdate[],
  validateOnly: boolean,
  done: Decided,
): void {
  controller.perform(() => updateNow(controller, updates, validateOnly, done))
}

function updateNow(
  controller: Controller,
  updates: readonly FeatureUpdate[],
  validateOnly: boolean,
  done: Decided,
): void {
  if (!controller.isActive) return done(notController())
  const records: MetadataRecord[] = []
  let voters: readonly Voter[] | undefined
  // If a feature is listed twice, the last entry wins, as in Kafka.
  for (const update of new Map(updates.map((each) => [each.feature, each])).values()) {
    const problem = updateProblem(controller, update)
    if (problem !== undefined) return done(invalidUpdate(update, problem))
    if (update.feature === KRAFT_VERSION) {
      if (update.maxVersionLevel === kraftVersionOf(controller.options.quorum.voterSet)) continue
      const upgraded = upgradedVoters(controller)
      if (typeof upgraded === 'string') return done(invalidUpdate(update, upgraded))
      voters = upgraded
      continue
    }
    records.push({
      type: 'FeatureLevelRecord',
      version: 0,
      name: update.feature,
      featureLevel: update.maxVersionLevel,
    })
  }
  const isTracked = records.some((record) => record.type === 'FeatureLevelRecord' && begins(record))
  const all = isTracked ? [...beforeTracking(controller), ...records] : records
  const refusal = validateOnly || voters === undefined ? undefined : controller.appendVoters(voters)
  if (refusal !== undefined) return done(refusal)
  controller.decide(validateOnly ? [] : all, done)
}

function invalidUpdate({ feature, maxVersionLevel }: FeatureUpdate, problem: string): Refusal {
  const begin = 'The update failed for all features since the following feature had an error:'
  const why = `${begin} Invalid update version ${maxVersionLevel} for feature ${feature}. ${problem}`
  return new Refusal(errorCode.INVALID_UPDATE_VERSION, why)
}

/** Whether this record enables eligible leader replicas. */
function begins({ name, featureLevel }: { readonly name: string; readonly featureLevel: number }): boolean {
  return name === ELIGIBLE_LEADER_REPLICAS && featureLevel > 0
}

function updateProblem({ state, options }: Controller, update: FeatureUpdate): string | undefined {
  const { feature, maxVersionLevel: level, upgradeType } = update
  if (upgradeType < UPGRADE_TYPE.upgrade || upgradeType > UPGRADE_TYPE.unsafeDowngrade) {
    return 'The controller does not support the given upgrade type.'
  }
  const now = feature === KRAFT_VERSION ? kraftVersionOf(options.quorum.voterSet) : state.featureLevel(feature)
  if (feature === KRAFT_VERSION && level === 0) return now === 0 ? undefined : 'A dynamic quorum cannot become static.'
  if (level < 0) return 'A feature version cannot be less than 0.'
  const own = SUPPORTED_FEATURES.find(({ name }) => name === feature)
  if (own === undefined) return 'This controller does not support this feature.'
  const unsupported =
    supportProblem(level, 'This controller', { min: own.min, max: Math.max(own.servedMax ?? own.max, now) }) ??
    firstProblem(level, feature, registeredBrokers(state)) ??
    firstProblem(level, feature, registeredControllers(state)) ??
    silentProblem(state, options.otherVoters?.() ?? [])
  if (unsupported !== undefined) return unsupported
  if (level < now && upgradeType === UPGRADE_TYPE.upgrade) {
    return "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade."
  }
  if (feature === METADATA_VERSION && Object.values(LEVEL_OF).some((since) => level < since && since <= now)) {
    return `A downgrade from level ${now} is not supported, because it might delete metadata.`
  }
  return level > now && upgradeType !== UPGRADE_TYPE.upgrade ? "Can't downgrade to a newer version." : undefined
}

type Supporter = readonly [who: string, features: BrokerImage['features']]

function registeredBrokers(state: ClusterState): readonly Supporter[] {
  return [...state.brokers()].map(({ brokerId, features }) => [`Broker ${brokerId}`, features])
}

function registeredControllers(state: ClusterState): readonly Supporter[] {
  return [...state.controllers()].map(({ controllerId, features }) => [`Controller ${controllerId}`, features])
}

/** The features of an unregistered controller are unknown. */
function silentProblem(state: ClusterState, voters: readonly number[]): string | undefined {
  const registered = new Set(Array.from(state.controllers(), ({ controllerId }) => controllerId))
  const silent = voters.find((id) => !registered.has(id))
  return silent === undefined ? undefined : `controller ${silent} has not registered, and may not support this feature`
}

function firstProblem(level: number, feature: string, supporters: readonly Supporter[]): string | undefined {
  for (const [who, features] of supporters) {
    const range = features.find(({ name }) => name === feature)
    const min = range?.minSupportedVersion ?? 0
    const max = range?.maxSupportedVersion ?? 0
    const problem = supportProblem(level, who, { min, max })
    if (problem !== undefined) return problem
  }
  return undefined
}

function supportProblem(
  level: number,
  who: string,
  { min, max }: { readonly min: number; readonly max: number },
): string | undefined {
  if (level >= min && level <= max) return undefined
  if (max === 0) return `${who} does not support this feature.`
  return `${who} only supports versions ${min === max ? min : `${min}-${max}`}`
}
