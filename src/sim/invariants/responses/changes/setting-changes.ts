import { brokerSetting } from '../../../../broker/config/broker-settings.ts'
import { isDynamic } from '../../../../broker/config/describe-settings.ts'
import { topicSetting } from '../../../../broker/config/topic-settings.ts'
import { apis } from '../../../../protocol/apis.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import { exchangeOf } from '../../../model/controller/controllers.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { FactOf } from '../../../model/facts.ts'
import { MIN_IN_SYNC, RESOURCE_BROKER, RESOURCE_TOPIC } from '../../../model/metadata/cluster-state.ts'
import type { PastState } from '../../../model/metadata/metadata-history.ts'
import type { Model } from '../../../model/model.ts'
import { checkEach, protocolRule } from '../../invariant.ts'
import { isValidTopicName } from '../codes.ts'
import { checkChange, haveSameEntries } from './decisions.ts'
import { areLagsContradictory, isValidTopicValue, isValidValue } from './setting-values.ts'

/** A resource of either API. AlterConfigs has no operations, and replaces all settings. */
interface Alteration extends Omit<FactOf<'AlterConfigsRequest'>['body']['resources'][number], 'configs'> {
  readonly configs: readonly {
    readonly name: string
    readonly value: string | null
    readonly configOperation?: number
  }[]
  readonly replacesAll: boolean
}

const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3]
const RESOURCE_GROUP = 32

export const settingChanges = protocolRule('S32 setting changes', {
  statement:
    'The settings of a topic or broker change exactly if the request is valid, all at once, and exactly as it says.',
  source: 'KIP-133; KIP-226; KIP-339',
  on: {
    ControllerResponded(_, fact, model) {
      const replacement = exchangeOf(fact, apis.alterConfigs)
      const exchange = replacement ?? exchangeOf(fact, apis.incrementalAlterConfigs)
      if (exchange === undefined) return undefined
      const { resources, validateOnly } = exchange.asked
      return checkEach(resources, (resource) => {
        const { resourceType: type, resourceName: name } = resource
        const isSame = (other: Pick<Alteration, 'resourceType' | 'resourceName'>) =>
          other.resourceType === type && other.resourceName === name
        const code = exchange.answer.responses.find(isSame)?.errorCode
        // A broker refuses the settings of another broker, and a controller cannot see whether the request was forwarded.
        const isOfOtherBroker = type === RESOURCE_BROKER && name !== '' && name !== String(fact.node)
        if (type === RESOURCE_GROUP || (isOfOtherBroker && code === errorCode.INVALID_REQUEST)) return undefined
        const alteration = { ...resource, replacesAll: replacement !== undefined }
        const isRepeated = [...resources].filter(isSame).length > 1
        return checkChange(fact, {
          what: `the change ${JSON.stringify(resource.configs)} of resource "${name}" of type ${type}`,
          code,
          validateOnly,
          refusals: (state) =>
            isRepeated ? [errorCode.INVALID_REQUEST] : errorsOf(model, fact.node, state, alteration),
          isDone: (after, before) => haveSameEntries(after.configsOf(name, type), altered(before, alteration)),
        })
      })
    },
  },
})

function settingOf({ resourceType }: Alteration, name: string) {
  return resourceType === RESOURCE_TOPIC ? topicSetting(name) : brokerSetting(name)
}

/** The dynamic settings of the resource after the alteration. */
function altered(state: PastState, alteration: Alteration): ReadonlyMap<string, string> {
  const settings = new Map(
    alteration.replacesAll ? [] : state.configsOf(alteration.resourceName, alteration.resourceType),
  )
  const wordsOf = (text: unknown) =>
    String(text ?? '')
      .split(',')
      .filter((word) => word !== '')
  for (const { name, value, configOperation = SET } of alteration.configs) {
    const words = wordsOf(settings.get(name) ?? settingOf(alteration, name)?.default)
    if (configOperation === DELETE) settings.delete(name)
    else if (configOperation === APPEND) settings.set(name, [...new Set([...words, ...wordsOf(value)])].join())
    else if (configOperation === SUBTRACT)
      settings.set(name, words.filter((word) => !wordsOf(value).includes(word)).join())
    else settings.set(name, value ?? '')
  }
  return settings
}

function errorsOf(model: Model, node: number, state: PastState, alteration: Alteration): readonly number[] {
  const { resourceType: type, resourceName: resource, configs } = alteration
  const isMalformed =
    (type !== RESOURCE_TOPIC && type !== RESOURCE_BROKER) ||
    new Set(configs.map(({ name }) => name)).size < configs.length ||
    configs.some(
      ({ value, configOperation = SET }) =>
        configOperation < SET || configOperation > SUBTRACT || (value === null && configOperation !== DELETE),
    )
  if (isMalformed) return [errorCode.INVALID_REQUEST]
  const settings = altered(state, alteration)
  const written = configs.flatMap(({ name }) => (settings.has(name) ? [[name, settings.get(name)!] as const] : []))
  const isNoList = configs.some(
    ({ name, configOperation = SET }) => configOperation >= APPEND && settingOf(alteration, name)?.type !== 'list',
  )
  if (type === RESOURCE_TOPIC) {
    return codesIf({
      INVALID_REQUEST: resource === '',
      INVALID_TOPIC_EXCEPTION: !isValidTopicName(resource),
      UNKNOWN_TOPIC_OR_PARTITION: state.topicId(resource) === undefined,
      INVALID_CONFIG:
        isNoList ||
        written.some(([name, text]) => !isValidTopicValue(name, text)) ||
        areLagsContradictory(model, node, settings),
    })
  }
  // Eligible leader replicas need one value of min.insync.replicas for the whole cluster (KIP-966).
  const breaksMinInSync =
    resource === '' ? !settings.has(MIN_IN_SYNC) : configs.some(({ name }) => name === MIN_IN_SYNC)
  return codesIf({
    BROKER_ID_NOT_REGISTERED:
      resource !== '' && !state.brokers.has(Number(resource)) && !model.voters.includes(Number(resource)),
    INVALID_CONFIG:
      isNoList || written.some(([name]) => !brokerSetting(name)) || (state.tracksEligibleLeaders && breaksMinInSync),
    INVALID_REQUEST: written.some(
      ([name, text]) => brokerSetting(name) && !(isDynamic(name) && isValidValue(brokerSetting(name)!, text)),
    ),
  })
}
