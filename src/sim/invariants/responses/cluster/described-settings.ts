import type { BrokerSettingName } from '../../../../broker/config/broker-setting-table.ts'
import { brokerSetting } from '../../../../broker/config/broker-settings.ts'
import { topicSetting } from '../../../../broker/config/topic-settings.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { FactOf } from '../../../model/facts.ts'
import { RESOURCE_BROKER, RESOURCE_TOPIC } from '../../../model/metadata/cluster-state.ts'
import type { PastState } from '../../../model/metadata/metadata-history.ts'
import type { Model } from '../../../model/model.ts'
import { checkEach, type Outcome, protocolRule } from '../../invariant.ts'
import { checkCode, checkEquals, isValidTopicName } from '../codes.ts'
import { Intervals } from '../intervals.ts'

type Response = FactOf<'DescribeConfigsResponse'>
type Result = Response['body']['results'][number]

/** Kafka's other resource types. */
const [LOGGER, CLIENT_METRICS, GROUP] = [8, 16, 32]
const resourceTypes: readonly number[] = [RESOURCE_TOPIC, RESOURCE_BROKER, LOGGER, CLIENT_METRICS, GROUP]

/** Kafka's `ConfigSource`. Static values and defaults both have 4 or more. */
const [OF_TOPIC, OF_BROKER, OF_CLUSTER, NOT_DYNAMIC] = [1, 2, 3, 4]

export const describedSettings = protocolRule<Intervals>('S31 described settings', {
  statement:
    "DescribeConfigs reports the effective value of each setting in the node's image and where it comes from. ListConfigResources lists the topics and live brokers.",
  source: 'KIP-226; KIP-1142',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    DescribeConfigsRequest: (intervals, fact, model) => intervals.begin(model, fact),
    DescribeConfigsResponse(intervals, fact, model) {
      const states = intervals.states(model, fact)
      if (states === undefined) return undefined
      return checkEach(fact.request.body.resources.keys(), (at) => {
        const outcomes = states.map((state) => checkResource(model, state, fact, at))
        return outcomes.includes(true) || outcomes.at(-1)
      })
    },
    ListConfigResourcesRequest: (intervals, fact, model) => intervals.begin(model, fact),
    ListConfigResourcesResponse(intervals, fact, model) {
      const { request, body } = fact
      const types =
        request.version === 0
          ? []
          : request.body.resourceTypes.length === 0
            ? resourceTypes
            : request.body.resourceTypes
      const refusals = codesIf({ UNSUPPORTED_VERSION: !types.every((type) => resourceTypes.includes(type)) })
      if (refusals.length > 0 || body.errorCode !== errorCode.NONE)
        return checkCode('ListConfigResources', body.errorCode, refusals)
      const listed = body.configResources.filter(({ resourceType }) => resourceType !== GROUP)
      const expected = intervals.states(model, fact)?.map((state) => resourcesOf(state, types))
      return (
        expected &&
        checkEquals(
          'ListConfigResources',
          listed.map((one) => `${one.resourceType}/${one.resourceName}`).sort(),
          expected,
        )
      )
    },
  },
})

function resourcesOf({ topics, brokers }: PastState, types: readonly number[]): readonly string[] {
  const live = [...brokers].flatMap(([id, { isFenced }]) => (isFenced ? [] : [id]))
  const namesOf = (type: number): readonly unknown[] =>
    type === RESOURCE_TOPIC ? [...topics.values()] : type === RESOURCE_BROKER || type === LOGGER ? live : []
  return [...new Set(types)].flatMap((type) => namesOf(type).map((name) => `${type}/${name}`)).sort()
}

function checkResource(model: Model, state: PastState, { node, request, body }: Response, at: number): Outcome {
  const { resourceType: type, resourceName: name, configurationKeys: keys } = request.body.resources[at]!
  const result = body.results[at]
  if (type !== RESOURCE_TOPIC && type !== RESOURCE_BROKER && resourceTypes.includes(type)) return undefined
  const what = `DescribeConfigs for ${type === RESOURCE_TOPIC ? 'topic' : 'broker'} "${name}"`
  const refusals = codesIf({
    INVALID_REQUEST:
      request.body.resources.some(({ resourceType }) => !resourceTypes.includes(resourceType)) ||
      (type === RESOURCE_BROKER && name !== '' && name !== String(node)),
    INVALID_TOPIC_EXCEPTION: type === RESOURCE_TOPIC && !isValidTopicName(name),
    UNKNOWN_TOPIC_OR_PARTITION: type === RESOURCE_TOPIC && state.topicId(name) === undefined,
  })
  if (refusals.length > 0 || result?.errorCode !== errorCode.NONE)
    return checkCode(what, result?.errorCode ?? -1, refusals)
  const dynamic = [...state.configsOf(name, type).keys()].filter((key) => !keys?.length || keys.includes(key))
  const missing = dynamic.find((key) => !result.configs.some((config) => config.name === key))
  if (missing !== undefined) return `${what} omits ${missing}`
  return checkEach(result.configs, (config) => checkConfig({ model, state, node, what }, result, config)) ?? true
}

interface Context {
  readonly model: Model
  readonly state: PastState
  readonly node: number
  readonly what: string
}

function checkConfig(
  { model, state, node, what }: Context,
  result: Result,
  { name, value, configSource }: Result['configs'][number],
): Outcome {
  const isOfTopic = result.resourceType === RESOURCE_TOPIC
  const synonym = isOfTopic ? topicSetting(name)?.synonym : name
  const layers = [
    { source: OF_TOPIC, text: isOfTopic ? state.configsOf(result.resourceName).get(name) : undefined },
    {
      source: OF_BROKER,
      text: result.resourceName === '' ? undefined : state.configsOf(String(node), RESOURCE_BROKER).get(synonym ?? ''),
    },
    { source: OF_CLUSTER, text: state.configsOf('', RESOURCE_BROKER).get(synonym ?? '') },
  ]
  const { source = NOT_DYNAMIC, text } = layers.find((layer) => layer.text !== undefined) ?? {}
  if (Math.min(configSource, NOT_DYNAMIC) !== source)
    return `${what} reports ${name} from source ${configSource}; expected ${source}`
  const isKnown = synonym !== undefined && brokerSetting(synonym) !== undefined
  const expected = text ?? (isKnown ? model.settings.brokerValue(node, synonym as BrokerSettingName, 0) : undefined)
  // Kafka reports no default for some settings.
  if (expected === undefined || (text === undefined && value === null)) return undefined
  const canonical = (given: string | null) =>
    given === '' || Number.isNaN(Number(given)) ? given : Math.min(Number(given), Number.MAX_SAFE_INTEGER)
  return canonical(value) === canonical(expected) || `${what} reports ${name}=${value}; expected ${expected}`
}
