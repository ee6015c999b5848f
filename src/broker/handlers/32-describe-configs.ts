/**
 * DescribeConfigs (key 32), versions 1 to 4: describes the configs of topics, groups, client metrics, loggers and this broker, and the
 * cluster-wide broker defaults.
 *
 * Version 3 adds types and documentation (KIP-569).
 */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type {
  DescribeConfigsRequest,
  DescribeConfigsResponseInput,
} from '../../protocol/messages/32-describe-configs.ts'
import {
  type DescribedSetting,
  describeAllBrokers,
  describeBroker,
  describeGroupResource,
  describeLogger,
  describeSubscription,
  describeTopic,
} from '../config/describe-settings.ts'
import { FREELY_NAMED } from '../controller/config-validation.ts'
import { topicNameProblem } from '../controller/topic-name.ts'
import { configDenial } from './config-permissions.ts'
import { settingsInEffect } from './node-resources.ts'
import { limitRepeats } from './repeats.ts'
import { handler, type Services } from './services.ts'

type Resource = DescribeConfigsRequest['resources'][number]
type Result = DescribeConfigsResponseInput['results'][number]
type Described = readonly DescribedSetting[] | { readonly code: ErrorCode; readonly message: string }

/** Topics, brokers, broker loggers, client metrics and groups. Any other type fails the whole request. */
const RESOURCE_TYPES: readonly number[] = [CONFIG_RESOURCE.topic, CONFIG_RESOURCE.broker, 8, 16, CONFIG_RESOURCE.group]

/** Every name is a group or a subscription with all the settings, so the cluster's size does not bound their descriptions. */
const GROUPS_MAX = 10_000
const TOO_MANY_GROUPS: Described = {
  code: errorCode.INVALID_REQUEST,
  message: `One request can describe at most ${GROUPS_MAX} groups and subscriptions.`,
}

const needs = { perResource: ['Topic:DescribeConfigs', 'Group:DescribeConfigs', 'Cluster:DescribeConfigs'] } as const

export const handleDescribeConfigs = handler(apis.describeConfigs, needs, (services, { access }, request, answer) => {
  const strange = request.resources.find(({ resourceType }) => !RESOURCE_TYPES.includes(resourceType))
  const problem: Described | undefined = strange && {
    code: errorCode.INVALID_REQUEST,
    message: `Unexpected resource type ${strange.resourceType} for resource ${strange.resourceName}`,
  }
  let groups = 0
  const describeIfAllowed = (resource: Resource): Described => {
    if (FREELY_NAMED.includes(resource.resourceType) && ++groups > GROUPS_MAX) return TOO_MANY_GROUPS
    const denial = configDenial(access, 'DescribeConfigs', resource)
    return denial === undefined
      ? describeResource(services, resource)
      : { code: denial.errorCode, message: denial.errorMessage }
  }
  const accepts = limitRepeats()
  const resources = request.resources.filter((resource) => accepts(resourceKey(resource)))
  answer({
    results: resources.map((resource) => resultOf(request, resource, problem ?? describeIfAllowed(resource))),
  })
})

/** A broker's id can be written in several ways, such as `1` and `+01`. */
function resourceKey({ resourceType, resourceName: name }: Resource): string {
  const isOfNode = resourceType === CONFIG_RESOURCE.broker || resourceType === CONFIG_RESOURCE.brokerLogger
  return `${resourceType} ${isOfNode && /^[+-]?\d+$/.test(name) ? Number(name) : name}`
}

function describeResource(services: Services, resource: Resource): Described {
  const { settings, nodeId, image, observer, logDirectoryPath } = services
  const { resourceType, resourceName: name } = resource
  const invalid = (message: string): Described => ({ code: errorCode.INVALID_REQUEST, message })
  if (resourceType === CONFIG_RESOURCE.topic) {
    const problem = topicNameProblem(name)
    if (problem !== undefined) return { code: errorCode.INVALID_TOPIC_EXCEPTION, message: problem }
    if (image.topic(name) !== undefined) return describeTopic(settings, image.topicSettings(name))
    return { code: errorCode.UNKNOWN_TOPIC_OR_PARTITION, message: '' }
  }
  if (resourceType === CONFIG_RESOURCE.group) {
    return name === ''
      ? invalid('Group name must not be empty')
      : describeGroupResource(settings, image.settings(resourceType, name))
  }
  const isOwn = /^[+-]?\d{1,10}$/.test(name) && Number(name) === nodeId
  if (resourceType === CONFIG_RESOURCE.brokerLogger) {
    if (!isOwn) return invalid(`Unexpected broker id, expected ${nodeId} but received ${name}`)
    return observer.levels.names().map((logger) => describeLogger(logger, observer.levels.levelOf(logger)))
  }
  if (resourceType === CONFIG_RESOURCE.clientMetrics)
    return name === ''
      ? invalid('A subscription needs a name.')
      : describeSubscription(image.settings(resourceType, name))
  if (name === '') return describeAllBrokers(image.settings(CONFIG_RESOURCE.broker, ''))
  if (isOwn) return describeBroker(settingsInEffect(services), logDirectoryPath, resource.configurationKeys ?? [])
  return invalid(`Unexpected broker id, expected ${nodeId} or empty string, but received ${name}`)
}

function resultOf(request: DescribeConfigsRequest, resource: Resource, described: Described): Result {
  const { resourceType, resourceName, configurationKeys: keys } = resource
  const named = { resourceType, resourceName }
  if (!isListed(described)) return { ...named, errorCode: described.code, errorMessage: described.message, configs: [] }
  const wanted = new Set(keys)
  const asked = wanted.size === 0 ? described : described.filter(({ name }) => wanted.has(name))
  return {
    ...named,
    errorCode: errorCode.NONE,
    errorMessage: '',
    configs: asked.map(({ name, value, source, isReadOnly, isSensitive, synonyms, type, doc }) => ({
      name,
      value,
      configSource: source,
      readOnly: isReadOnly,
      isSensitive,
      configType: type,
      synonyms: request.includeSynonyms ? synonyms : [],
      documentation: request.includeDocumentation ? doc : null,
    })),
  }
}

function isListed(described: Described): described is readonly DescribedSetting[] {
  return Array.isArray(described)
}
