/** What a node decides about configs without the controller: its log levels, and whether a setting fits its current ones. */

import { catalogSetting } from '../../../broker/config/setting-catalog.ts'
import { THREAD_COUNTS } from '../../../broker/config/update-modes.ts'
import { apis } from '../../../protocol/apis.ts'
import { joined } from '../../../protocol/bytes.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { decodeResponse } from '../../../protocol/headers.ts'
import type { DescribeConfigsResponse } from '../../../protocol/messages/32-describe-configs.ts'
import type { IncrementalAlterConfigsRequest } from '../../../protocol/messages/44-incremental-alter-configs.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { checkCode } from './codes.ts'

type Resource = IncrementalAlterConfigsRequest['resources'][number]
type Levels = Map<string, string>

const LENGTH_BYTES = 4

export const logLevels = protocolRule<Levels>('S32 log levels', {
  statement:
    "A node's log levels change exactly if the request is valid, and all at once. A logger without a level has that of its nearest ancestor, and a restart resets all to INFO.",
  source: 'KIP-412',
  scope: 'process',
  initial: () => new Map(),
  RequestAnswered(levels, { node, api, request, response }) {
    const isDescription = api === apis.describeConfigs.key
    if ((!isDescription && api !== apis.incrementalAlterConfigs.key) || !request || !response) return undefined
    const { resources, validateOnly } = request.body as IncrementalAlterConfigsRequest
    const resource = resources[0]
    if (resources.length !== 1 || resource?.resourceType !== CONFIG_RESOURCE.brokerLogger) return undefined
    const frame = joined(response as readonly Uint8Array[]).subarray(LENGTH_BYTES)
    if (isDescription) return checkLevels(levels, decodeResponse(apis.describeConfigs, request.version, frame).body)
    const code = decodeResponse(apis.incrementalAlterConfigs, request.version, frame).body.responses[0]?.errorCode ?? -1
    for (const { name, value, configOperation } of code === errorCode.NONE && !validateOnly ? resource.configs : []) {
      if (configOperation === CONFIG_OPERATION.set) levels.set(name, value!)
      else levels.delete(name)
    }
    return checkCode(`the change ${JSON.stringify(resource.configs)} of log levels`, code, errorsOf(node, resource))
  },
})

function errorsOf(node: number, { resourceName, configs }: Resource): readonly number[] {
  const set = configs.filter(({ configOperation }) => configOperation === CONFIG_OPERATION.set)
  const deleted = configs.filter(
    ({ name, configOperation }) => configOperation === CONFIG_OPERATION.delete && name !== 'root',
  )
  const names = new Set([...set, ...deleted].map(({ name }) => name))
  return codesIf({
    INVALID_REQUEST: resourceName !== String(node) || names.size < configs.length,
    INVALID_CONFIG:
      set.some(({ value }) => !/^(FATAL|ERROR|WARN|INFO|DEBUG|TRACE)$/.test(value ?? '')) ||
      [...names].some((name) => !/^(root|kafka|org\.apache\.kafka)\b/.test(name)),
  })
}

function checkLevels(levels: Levels, { results }: DescribeConfigsResponse): Outcome {
  return checkEach(results[0]?.configs ?? [], ({ name, value }) => {
    const nearest = [...levels.keys()]
      .filter((each) => `${name}.`.startsWith(`${each}.`))
      .sort()
      .at(-1)
    const expected = levels.get(nearest ?? 'root') ?? 'INFO'
    return value === expected || `DescribeConfigs reports the level ${value} for ${name}; expected ${expected}`
  })
}

/** For each request: whether it fits each image with which the node may validate it. The first is that at its arrival. */
type Expected = WeakMap<object, () => readonly boolean[]>

export const threadCounts = protocolRule<Expected>('S32 a broker validates its own settings', {
  statement:
    'A broker refuses a new number of threads exactly if it is less than half or more than twice the number in its image.',
  source: 'KIP-226',
  scope: 'node',
  initial: () => new WeakMap(),
  RequestStarted(expected, { node, api, request }, model) {
    if (api !== apis.incrementalAlterConfigs.key || !request) return
    const [resource] = (request.body as IncrementalAlterConfigsRequest).resources
    const { name = '', value, configOperation } = resource?.configs[0] ?? {}
    const isOwn = resource?.resourceType === CONFIG_RESOURCE.broker && resource.resourceName === String(node)
    if (!isOwn || !THREAD_COUNTS.includes(name)) return
    const isDeletion = configOperation === CONFIG_OPERATION.delete
    if (!isDeletion && configOperation !== CONFIG_OPERATION.set) return
    const { imageEnd, options } = model.node(node)
    const fits = (state: PastState): boolean => {
      const [own, ofCluster] = [String(node), ''].map((each) => state.configsOf(each, CONFIG_RESOURCE.broker).get(name))
      const inherited = ofCluster ?? options.settings[name] ?? catalogSetting(name)!.default
      const from = Number(own ?? inherited)
      const to = Number(isDeletion ? inherited : value)
      return to >= Math.max(1, from >> 1) && to <= 2 * from
    }
    const epoch = model.quorum.partOf(node)?.epoch ?? 0
    expected.set(request, () => {
      const states = model.metadataHistory.since(imageEnd)
      // A node that becomes the active controller validates the request again when it forwards it to itself.
      return states.slice(0, model.quorum.hasLedSince(node, epoch) ? undefined : 1).map(fits)
    })
  },
  RequestAnswered(expected, { request, response }) {
    if (!request || !response || !expected.has(request)) return undefined
    const frame = joined(response as readonly Uint8Array[]).subarray(LENGTH_BYTES)
    const code = decodeResponse(apis.incrementalAlterConfigs, request.version, frame).body.responses[0]?.errorCode
    if (code !== errorCode.NONE && code !== errorCode.INVALID_REQUEST) return undefined
    const [fitsAtArrival, ...later] = expected.get(request)!()
    if (code === errorCode.INVALID_REQUEST && later.includes(false)) return true
    return checkCode(`the change ${JSON.stringify(request.body)}`, code, codesIf({ INVALID_REQUEST: !fitsAtArrival }))
  },
})
