/** Validates config changes: the resource must exist, the setting must be supported, and the value must be valid. */

import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { subscriptionSettings } from '../config/client-metrics-settings.ts'
import { dynamicValueProblem } from '../config/dynamic-problems.ts'
import { groupResourceConflict, groupResourceSetting } from '../config/group-resource-settings.ts'
import { parseAsked, type Setting } from '../config/setting.ts'
import { catalogSetting } from '../config/setting-catalog.ts'
import { topicConflict, topicSetting } from '../config/topic-settings.ts'
import { LEVEL_OF, missingUpgrade } from '../metadata/features.ts'
import type { ClusterState } from './cluster-state.ts'
import type { ConfigChange, ConfigResource } from './config-change.ts'
import { invalid, Refusal } from './refusal.ts'
import { topicNameProblem } from './topic-name.ts'

/** These exist as soon as they have configs. */
export const FREELY_NAMED: readonly number[] = [CONFIG_RESOURCE.group, CONFIG_RESOURCE.clientMetrics]

/** Validates the resource type. This is the first check. */
export function problemOfType({ resourceType, resourceName }: ConfigResource): Refusal | undefined {
  if (resourceType === CONFIG_RESOURCE.topic || FREELY_NAMED.includes(resourceType)) return undefined
  if (resourceType === CONFIG_RESOURCE.broker) return problemOfBrokerName(resourceName)
  // Each node changes its own log levels.
  if (resourceType === CONFIG_RESOURCE.brokerLogger) return invalid('Unexpected resource type BROKER_LOGGER.')
  return invalid(`Unknown resource type ${resourceType}.`)
}

/** Validates the name of a topic, group or subscription. Kafka checks it after the operations. */
export function problemOfName({ resourceType, resourceName }: ConfigResource): Refusal | undefined {
  if (resourceType === CONFIG_RESOURCE.group && resourceName === '')
    return invalid('Default group resources are not allowed.')
  if (resourceType === CONFIG_RESOURCE.clientMetrics && resourceName === '')
    return invalid('A subscription needs a name.')
  return resourceType === CONFIG_RESOURCE.topic ? problemOfTopicName(resourceName) : undefined
}

/** Checks that the resource exists. Kafka checks this after the values. */
export function problemOfAbsence(state: ClusterState, resource: ConfigResource): Refusal | undefined {
  const { resourceType, resourceName: name } = resource
  if (FREELY_NAMED.includes(resourceType)) return undefined
  if (resourceType === CONFIG_RESOURCE.topic) {
    if (state.topicNamed(name) !== undefined) return undefined
    return new Refusal(errorCode.UNKNOWN_TOPIC_OR_PARTITION, `The topic '${name}' does not exist.`)
  }
  if (name === '') return undefined
  const isController = [...state.controllers()].some(({ controllerId }) => controllerId === Number(name))
  if (state.broker(Number(name)) !== undefined || isController) return undefined
  return new Refusal(errorCode.BROKER_ID_NOT_REGISTERED, `No broker with id ${name} found.`)
}

/** Validates the config names and operations. */
export function problemOfNames(changes: readonly ConfigChange[]): Refusal | undefined {
  const names = new Set(changes.map(({ name }) => name))
  if (names.size !== changes.length) return invalid('Error due to duplicate config keys')
  const empty = changes.find(({ operation, value }) => value === null && operation !== CONFIG_OPERATION.delete)
  if (empty !== undefined) return invalid(`Null value not supported for : ${empty.name}`)
  const strange = changes.find(({ operation }) => operation < 0 || operation > 3)
  return strange === undefined ? undefined : invalid(`Unknown operation type ${strange.operation}.`)
}

/** Kafka's message for an unknown config, by resource type. */
const UNKNOWN: Readonly<Record<number, string>> = {
  [CONFIG_RESOURCE.topic]: 'Unknown topic config name',
  [CONFIG_RESOURCE.group]: 'Unknown group config name',
}

/** Validates a new value. Deleting a value is always valid. */
export function problemOfValue(
  { resourceType, resourceName }: ConfigResource,
  name: string,
  value: string | null,
): Refusal | undefined {
  if (value === null) return undefined
  if (resourceType === CONFIG_RESOURCE.broker) {
    const problem = dynamicValueProblem(name, value, resourceName === '')
    return problem === undefined ? undefined : invalid(problem)
  }
  const bad = (why: string): Refusal => new Refusal(errorCode.INVALID_CONFIG, why)
  const setting = settingOf(resourceType, name)
  if (setting === undefined && resourceType === CONFIG_RESOURCE.clientMetrics)
    return invalid(`A subscription has only the settings ${subscriptionSettings.map((each) => each.name).join(', ')}.`)
  if (setting === undefined) return bad(`${UNKNOWN[resourceType]}: ${name}`)
  const parsed = parseAsked(setting, value)
  return parsed.ok ? undefined : bad(parsed.problem)
}

/** Validates a new value of `cordoned.log.dirs`. Only the broker knows its path. KIP-1066. */
export function problemOfCordon(state: ClusterState, name: string, value: string | null): Refusal | undefined {
  if (name !== 'cordoned.log.dirs' || value === null) return undefined
  const upgrade = missingUpgrade(state, LEVEL_OF.cordonedDirectories)
  return upgrade === undefined ? undefined : new Refusal(errorCode.INVALID_CONFIG, `${name} needs ${upgrade}`)
}

/** Checks that the resulting settings are consistent with each other. */
export function problemOfConflict(
  broker: BrokerSettings,
  resourceType: number,
  settings: ReadonlyMap<string, string>,
): Refusal | undefined {
  const conflict = conflictOf(broker, resourceType, settings)
  return conflict === undefined ? undefined : new Refusal(errorCode.INVALID_CONFIG, conflict)
}

function conflictOf(broker: BrokerSettings, resourceType: number, settings: ReadonlyMap<string, string>) {
  if (resourceType === CONFIG_RESOURCE.group) return groupResourceConflict(broker, settings)
  return resourceType === CONFIG_RESOURCE.topic ? topicConflict(broker, settings) : undefined
}

/** Looks up a setting by resource type and name. */
export function settingOf(resourceType: number, name: string): Setting | undefined {
  if (resourceType === CONFIG_RESOURCE.group) return groupResourceSetting(name)
  if (resourceType === CONFIG_RESOURCE.clientMetrics) return subscriptionSettings.find((each) => each.name === name)
  return resourceType === CONFIG_RESOURCE.topic ? topicSetting(name) : catalogSetting(name)
}

function problemOfTopicName(name: string): Refusal | undefined {
  if (name === '') return invalid('Default topic resources are not allowed.')
  const problem = topicNameProblem(name)
  if (problem === undefined) return undefined
  return new Refusal(errorCode.INVALID_TOPIC_EXCEPTION, `Topic name is invalid: ${problem}`)
}

function problemOfBrokerName(name: string): Refusal | undefined {
  if (name === '') return undefined
  if (!/^-?\d{1,10}$/.test(name)) return invalid('Unable to parse broker name as a base 10 number.')
  return Number(name) < 0 ? invalid('Unable to use a negative broker ID.') : undefined
}
