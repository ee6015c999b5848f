/** Takes a scratch topic through its life, and changes settings of the workload's topics that cannot cost it a record. */

import { apis } from '../../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import type { Inspection } from '../inspection.ts'

const timeoutMs = 1000

/** Each has the name of its default for all brokers, and values with which it matters in a small log. */
const layoutSettings = [
  { name: 'index.interval.bytes', synonym: 'log.index.interval.bytes', values: ['1', '150'] },
  { name: 'segment.ms', synonym: 'log.roll.ms', values: ['300', '1000'] },
] as const

export async function replaceTopic(at: Inspection): Promise<void> {
  const { dice } = at
  const name = `scratch-administered-${dice.below(1000)}`
  const configs = [{ name: 'retention.ms', value: '60000' }]
  const topics = [{ name, numPartitions: 1, replicationFactor: -1, configs }]
  const [created] = (await at.send(apis.createTopics, () => ({ topics, timeoutMs })))?.topics ?? []
  if (created?.errorCode !== errorCode.NONE) return
  const resource = { resourceType: CONFIG_RESOURCE.topic, resourceName: name }
  const replaced = [{ ...resource, configs: [{ name: 'cleanup.policy', value: 'compact' }] }]
  await at.send(apis.alterConfigs, () => ({ resources: replaced, validateOnly: false }))
  const operation = dice.pick([CONFIG_OPERATION.append, CONFIG_OPERATION.subtract, CONFIG_OPERATION.delete])
  await configure(at, resource, { name: 'cleanup.policy', value: 'delete', configOperation: operation })
  const grown = [{ name, count: 2, assignments: null }]
  await at.send(apis.createPartitions, () => ({ topics: grown, timeoutMs, validateOnly: false }))
  const { topicId } = created
  const entry = topicId === ZERO_UUID || dice.oneIn(2) ? { name, topicId: ZERO_UUID } : { name: null, topicId }
  await at.send(apis.deleteTopics, (version) => ({
    topics: version >= 6 ? [entry] : [],
    topicNames: version >= 6 ? [] : [name],
    timeoutMs,
  }))
}

/** Sets a value for one topic, for one broker or for all. */
export async function configureWorkload(at: Inspection): Promise<void> {
  const { dice, workloadTopics } = at
  const { name, synonym, values } = dice.pick(layoutSettings)
  const node = at.broker()
  const isOfTopic = workloadTopics.length > 0 && !dice.oneIn(3)
  const resource = isOfTopic
    ? { resourceType: CONFIG_RESOURCE.topic, resourceName: dice.pick(workloadTopics).name ?? '' }
    : { resourceType: CONFIG_RESOURCE.broker, resourceName: dice.pick(['', String(node)]) }
  const config = { name: isOfTopic ? name : synonym, value: dice.pick(values), configOperation: CONFIG_OPERATION.set }
  await configure(at, resource, config, node)
}

/** Changes one setting, and describes the resource. */
export async function configure(
  at: Inspection,
  resource: { readonly resourceType: number; readonly resourceName: string },
  config: { readonly name: string; readonly value: string; readonly configOperation: number },
  node = at.broker(),
): Promise<void> {
  const resources = [{ ...resource, configs: [config] }]
  await at.send(apis.incrementalAlterConfigs, () => ({ resources, validateOnly: false }), node)
  // A broker has hundreds of settings.
  const configurationKeys = resource.resourceType === CONFIG_RESOURCE.broker || at.dice.oneIn(2) ? [config.name] : null
  await at.send(apis.describeConfigs, () => ({ resources: [{ ...resource, configurationKeys }] }), node)
}
