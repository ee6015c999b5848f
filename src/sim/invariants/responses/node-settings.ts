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
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { checkCode } from './codes.ts'
import { Intervals, ofImages } from './intervals.ts'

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

export const threadCounts = protocolRule<Intervals>('S32 a broker validates its own settings', {
  statement:
    'A broker refuses a new number of threads exactly if it is less than half or more than twice the number in its image.',
  source: 'KIP-226',
  scope: 'node',
  initial: () => new Intervals(),
  ...ofImages('IncrementalAlterConfigs', ({ node, request, body }, states, model) =>
    checkEach(request.body.resources.entries(), ([at, { resourceType, resourceName, configs }]) => {
      const { name = '', value, configOperation } = configs[0] ?? {}
      const code = body.responses[at]?.errorCode
      const isOwn = resourceType === CONFIG_RESOURCE.broker && resourceName === String(node)
      if (!isOwn || !THREAD_COUNTS.includes(name) || configOperation !== CONFIG_OPERATION.set) return undefined
      if (code !== errorCode.NONE && code !== errorCode.INVALID_REQUEST) return undefined
      const refusals = states.map((state) => {
        const [own, ofCluster] = [resourceName, ''].map((each) => state.configsOf(each, resourceType).get(name))
        const count = Number(
          own ?? ofCluster ?? model.node(node).options.settings[name] ?? catalogSetting(name)!.default,
        )
        return codesIf({ INVALID_REQUEST: !(Number(value) >= Math.max(1, count >> 1) && Number(value) <= 2 * count) })
      })
      return checkCode(`the change of ${name} to ${value}`, code, ...refusals)
    }),
  ),
})
