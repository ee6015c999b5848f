/** The nodes that Strimzi starts: those of the node pools, or in older versions those of the `Kafka` resource itself. */

import type { Disk, NodeDescription, Remarks, Role } from '../../../what-if/described/description.ts'
import { unknownControllers } from '../../../what-if/described/unknowns.ts'
import { gap } from '../../../what-if/gap.ts'
import { optionsMax } from '../../../what-if/options.ts'
import { isObject, type Json } from '../../../world/checks.ts'
import { bytesIn } from '../../option-values.ts'
import { refusal } from './refusal.ts'
import { checkFields, countAt, fieldAt, markOf, placeAt, textAt } from './resource-fields.ts'
import type { Resource } from './resources.ts'

const NO_POOLS =
  'Not read: the node pools. Add the KafkaNodePool resources with --config, or give --brokers, --controllers and --combined.'
const ZONE_LABEL = 'topology.kubernetes.io/zone'
const TERMS = 'template.pod.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms'

/** @throws {CommandError} */
export function nodesOf(
  kafka: Resource | undefined,
  pools: readonly Resource[],
): Remarks & { readonly nodes: readonly NodeDescription[] } {
  const none = { nodes: [], caveats: [], unknowns: [] }
  if (kafka === undefined) return none
  const isOn = (feature: string) => markOf(kafka, 'annotations', `strimzi.io/${feature}`) === 'enabled'
  const hasZooKeeper = fieldAt(kafka, 'spec.zookeeper') !== undefined && !isOn('kraft')
  if (hasZooKeeper && !isOn('node-pools') && fieldAt(kafka, 'spec.kafka.replicas') !== undefined) {
    const ignored =
      'The node pools have no effect, because the Kafka resource lacks the annotation strimzi.io/node-pools.'
    return { ...none, nodes: poolOf(kafka, 'spec.kafka', ['broker']), caveats: pools.length > 0 ? [ignored] : [] }
  }
  if (pools.length === 0 && !isOn('node-pools') && fieldAt(kafka, 'spec.kafka.replicas') !== undefined) {
    const unknowns = [unknownControllers('the Kafka resource has neither ZooKeeper nor node pools')]
    return { ...none, nodes: poolOf(kafka, 'spec.kafka', ['broker']), unknowns }
  }
  if (pools.length === 0) return { ...none, unknowns: [{ ...gap(NO_POOLS), about: 'brokers' }] }
  const key = textAt(kafka, 'spec.kafka.rack.topologyKey')?.value
  const nodes = pools.flatMap((pool) => {
    checkFields(pool, 'spec', (name) => /^(config|role|replica)$|\./.test(name))
    const roles = rolesOf(pool)
    // Without spec.kafka.rack, Kafka knows no rack of a broker. A controller fails with its zone in any case.
    const rack = key === undefined && roles.includes('broker') ? undefined : zoneOf(pool, key ?? ZONE_LABEL)
    return poolOf(pool, 'spec', roles).map((node) => ({ ...node, rack }))
  })
  const missing = (hasZooKeeper ? (['broker'] as const) : (['broker', 'controller'] as const)).find(
    (role) => !nodes.some(({ roles }) => roles.includes(role)),
  )
  if (missing !== undefined)
    throw refusal(
      kafka.at(),
      `no node pool of this cluster has a ${missing}; add the others with --config, and check their label strimzi.io/cluster`,
    )
  const isPlaced = nodes.every(({ roles, rack }) => rack !== undefined || !roles.includes('broker'))
  return {
    ...none,
    nodes: nodes.map((node) => (isPlaced || !node.roles.includes('broker') ? node : { ...node, rack: undefined })),
  }
}

function rolesOf(pool: Resource): readonly Role[] {
  const written = [fieldAt(pool, 'spec.roles') ?? []].flat()
  const roles = (['broker', 'controller'] as const).filter((role) => written.includes(role))
  if (roles.length > 0 && roles.length === new Set(written).size) return roles
  throw refusal(placeAt(pool, 'spec.roles'), 'spec.roles must be a list with broker, controller or both')
}

function poolOf(resource: Resource, path: string, roles: readonly Role[]): readonly NodeDescription[] {
  const count = countAt(resource, `${path}.replicas`, [path === 'spec' ? 0 : 1, optionsMax.brokers])
  if (count === undefined)
    throw refusal(placeAt(resource, path), `${path}.replicas is missing; give the whole resource`)
  const name = `${path === 'spec' ? 'the pool' : 'the cluster'} ${textAt(resource, 'metadata.name')?.value ?? ''}`
  const node = { name, at: count.at, roles, settings: {}, disk: diskOf(resource, `${path}.storage`) }
  return Array.from({ length: count.value }, () => ({ ...node }))
}

function diskOf(resource: Resource, path: string): Disk | undefined {
  const storage = fieldAt(resource, path)
  if (!isObject(storage)) return undefined
  const volumes: readonly Json[] = storage['type'] === 'jbod' ? [storage['volumes']].flat().filter(isObject) : [storage]
  if (volumes.length === 0 || volumes.some(({ type }) => type !== 'ephemeral' && type !== 'persistent-claim'))
    throw refusal(placeAt(resource, path), 'each volume must have the type persistent-claim or ephemeral')
  const bytes = volumes.reduce((sum, { size, sizeLimit }) => sum + bytesIn(String(size ?? sizeLimit)), 0)
  const isKept = volumes.every(({ type }) => type === 'persistent-claim')
  return { isKept, bytes: bytes > 0 ? bytes : undefined, at: placeAt(resource, path) }
}

/** The one value of the label `key` to which all pods of the pool are bound. */
function zoneOf(pool: Resource, key: string): string | undefined {
  const zones = [fieldAt(pool, `spec.${TERMS}`)].flat().flatMap((term) => {
    const rules = isObject(term) ? [term['matchExpressions']].flat().filter(isObject) : []
    return rules.find((rule) => rule['key'] === key && rule['operator'] === 'In')?.['values']
  })
  return new Set(zones).size === 1 && typeof zones[0] === 'string' ? zones[0] : undefined
}
