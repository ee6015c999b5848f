/** Finds the settings of a target that a reader needs to judge its figures. It reads only these, so it stores no secret. */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { procText } from '../../real/processes/proc-files.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSetup } from '../cluster/cluster-benchmark.ts'
import { askBroker } from './cluster-layout.ts'
import { listenerOf } from './process-usage.ts'
import type { Target } from './target.ts'

const SETTINGS = [
  'num.network.threads',
  'num.io.threads',
  'num.replica.fetchers',
  'log.segment.bytes',
  'log.flush.interval.messages',
  'log.flush.interval.ms',
  'compression.type',
]
/** Kafka's config source for a value that nobody has set. */
const DEFAULT_SOURCE = 5

/** It has only the settings that the broker overrides, and none if the broker does not tell them. */
export async function brokerSetupOf(world: World, target: Target): Promise<BrokerSetup> {
  const pid = target.usage() === undefined ? undefined : listenerOf(target.address.port)
  const heapOptions = pid === undefined ? undefined : heapOptionsIn(procText(`${pid}/cmdline`)?.split('\0') ?? [])
  const settings = await settingsOf(world, target).catch(() => [])
  return { target: target.name, brokers: target.brokers, heapOptions, settings }
}

/** Undefined if the command is not Java's. */
export function heapOptionsIn([command = '', ...args]: readonly string[]): readonly string[] | undefined {
  if (!/(^|\/)java$/.test(command)) return undefined
  return args.filter((arg) => /^-(Xm[sx]\d+[a-z]?|XX:(Max|Initial)RAMPercentage=[\d.]+)$/i.test(arg))
}

async function settingsOf(world: World, target: Target): Promise<readonly string[]> {
  const [broker] = (await askBroker(world, target, apis.metadata, { topics: [] })).brokers
  if (broker === undefined) return []
  const { nodeId, host, port } = broker
  const resources = [
    { resourceType: CONFIG_RESOURCE.broker, resourceName: String(nodeId), configurationKeys: SETTINGS },
  ]
  const address = target.brokers === 1 ? target.address : { host, port }
  const { results } = await askBroker(world, { ...target, address }, apis.describeConfigs, { resources })
  const known = (results[0]?.configs ?? []).filter(
    ({ name, configSource }) => SETTINGS.includes(name) && configSource !== DEFAULT_SOURCE,
  )
  return known.map(({ name, value }) => `${name}=${value}`).sort()
}
