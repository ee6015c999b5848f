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
import { inZones } from './strimzi-zones.ts'

const NO_POOLS =
  'Not read: the node pools. Add the KafkaNodePool resources with --config, or give --brokers, --controllers and --combined.'

/** @throws {CommandError} */
export function nodesOf(
  kafka: Resource | undefined,
  pools: readonly Resource[],
): Remarks & { readonly nodes: readonly NodeDescription[] } {
  const none = { nodes: [], caveats: [], unknowns: [] }
  if (kafka === undefined) return none
  const isOn = (feature: string) => markOf(kafka, 'annotations', `strimzi.io/${feature}`) === 'enabled'
  const hasZooKeeper = fieldAt(kafka, 'spec.zookeeper') !== undefined && !isOn('kraft')
  const ownNodes = () => inZones(kafka, [{ nodes: poolOf(kafka, 'spec.kafka', ['broker']) }])
  if (hasZooKeeper && !isOn('node-pools') && fieldAt(kafka, 'spec.kafka.replicas') !== undefined) {
    const ignored =
      'The node pools have no effect, because the Kafka resource lacks the annotation strimzi.io/node-pools.'
    return { ...none, nodes: ownNodes(), caveats: pools.length > 0 ? [ignored] : [] }
  }
  if (pools.length === 0 && !isOn('node-pools') && fieldAt(kafka, 'spec.kafka.replicas') !== undefined) {
    const unknowns = [unknownControllers('the Kafka resource has neither ZooKeeper nor node pools')]
    return { ...none, nodes: ownNodes(), unknowns }
  }
  if (pools.length === 0) return { ...none, unknowns: [{ ...gap(NO_POOLS), about: 'brokers' }] }
  const ofPools = pools.map((resource) => {
    checkFields(resource, 'spec', (name) => /^(config|role|replica)$|\./.test(name))
    return { resource, nodes: poolOf(resource, 'spec', rolesOf(resource)) }
  })
  const nodes = inZones(kafka, ofPools)
  const missing = (hasZooKeeper ? (['broker'] as const) : (['broker', 'controller'] as const)).find(
    (role) => !nodes.some(({ roles }) => roles.includes(role)),
  )
  if (missing !== undefined)
    throw refusal(
      kafka.at(),
      `no node pool of this cluster has a ${missing}; add the others with --config, and check their label strimzi.io/cluster`,
    )
  return { ...none, nodes }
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
  const sizes = volumes.map(({ size, sizeLimit }) => bytesIn(String(size ?? sizeLimit)))
  const isKept = volumes.every(({ type }) => type === 'persistent-claim')
  return { isKept, volumes: sizes.every((bytes) => bytes > 0) ? sizes : undefined, at: placeAt(resource, path) }
}
