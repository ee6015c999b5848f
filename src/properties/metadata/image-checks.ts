/** Compares an image with the simulator's model, and with what its deltas have announced. */

import { type AclRecord, type Acls, granteeKey } from '../../broker/metadata/acl-table.ts'
import type { MetadataImage } from '../../broker/metadata/image.ts'
import type { PartitionImage } from '../../broker/metadata/partition-image.ts'
import type { TopicImage } from '../../broker/metadata/topic-table.ts'
import { aclOperation, aclResourceType } from '../../protocol/acls.ts'
import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import type { CommittedPartition } from '../../sim/model/metadata/cluster-state.ts'
import type { PastState } from '../../sim/model/metadata/metadata-history.ts'
import { without } from '../../sim/model/metadata/node-lists.ts'
import { covers } from '../../sim/model/security/permissions.ts'
import { quotaName } from '../../sim/model/security/security-state.ts'
import { ensure, ensureSame, ensureSameItems, sortedJson } from '../harness/property.ts'
import { ACL_NAMES, TOPIC_NAMES } from './drawn-records.ts'

export function checkImage(image: MetadataImage, model: PastState): void {
  const { brokers } = model
  const topics = [...image.topics()]
  const shared = (one: PartitionImage | CommittedPartition) => {
    const { topicId, index, replicas, directories, isr, lastKnownElr, leader, leaderEpoch, partitionEpoch } = one
    return { topicId, index, replicas, directories, isr, lastKnownElr, leader, leaderEpoch, partitionEpoch }
  }
  ensureSame("the image's end offset", image.endOffset, model.effectiveEnd)
  ensureSame('the next producer id', image.nextProducerId, model.nextProducerId)
  ensureSameItems(
    "the image's topics",
    topics.map(({ id }) => [id, image.topicById(id)?.name]),
    model.topics,
  )
  ensureSameItems(
    "the image's partitions",
    topics
      .flatMap(({ partitions }) => partitions)
      .map((one) => ({
        ...shared(one),
        adding: one.addingReplicas,
        removing: one.removingReplicas,
        elr: one.eligibleLeaderReplicas,
        isRecovering: one.leaderRecoveryState === 1,
      })),
    Array.from(model.partitions.values(), (one) => ({
      ...shared(one),
      adding: one.adding,
      removing: one.removing,
      elr: one.elr,
      isRecovering: one.isRecovering,
    })),
  )
  ensureSameItems(
    "the image's brokers",
    Array.from(image.brokers(), (one) => ({
      id: one.brokerId,
      epoch: one.brokerEpoch,
      isFenced: one.fenced,
      isShuttingDown: one.inControlledShutdown,
      directories: one.logDirs,
    })),
    Array.from(brokers, ([id, one]) => ({
      id,
      epoch: one.brokerEpoch,
      isFenced: one.isFenced,
      isShuttingDown: one.isShuttingDown,
      directories: one.directories,
    })),
  )
  ensureSameItems(
    'the controllers',
    Array.from(image.controllers(), ({ controllerId }) => controllerId),
    model.controllers,
  )
  ensureSameItems(
    'the features',
    image.features(),
    [...model.features].filter(([, level]) => level > 0),
  )
  for (const type of [CONFIG_RESOURCE.topic, CONFIG_RESOURCE.broker]) {
    ensureSameItems('the resources with settings', image.resourcesWithSettings(type), model.configured(type))
    for (const name of model.configured(type))
      ensureSameItems(`the settings of "${name}"`, image.settings(type, name), model.configsOf(name, type))
  }
  checkSecurity(image, model)
}

function checkSecurity(image: MetadataImage, { security }: PastState): void {
  const quotas = [...image.quotas.values()].flatMap(({ entity, values }) =>
    values.size === 0
      ? [entity]
      : Array.from(values.keys(), (key): unknown => [
          quotaName(key, entity),
          image.quotas.get(entity.toReversed(), key),
        ]),
  )
  ensureSameItems('the quotas', quotas, security.quotas)
  ensureSameItems(
    'the credentials',
    Array.from(image.scramCredentials.values(), ({ name, mechanism, salt }) => [`${name}/${mechanism}`, salt]),
    Array.from(security.credentials, ([key, { salt }]) => [key, salt]),
  )
  checkAcls(image.acls, [...security.acls.values()] as AclRecord[])
}

/** Every drawn ACL is about reading a topic, and every drawn subnet is the same one. */
export function checkAcls(acls: Acls, expected: readonly AclRecord[]): void {
  const idsOf = (some: Iterable<AclRecord>) => Array.from(some, ({ id }) => id)
  ensureSameItems('the ACLs', idsOf(acls.values()), idsOf(expected))
  for (const name of ACL_NAMES) {
    const patterns = acls.covering(aclResourceType.Topic, name)
    ensure(
      patterns.every(({ size }) => size > 0),
      `a pattern without ACLs covers "${name}"`,
    )
    ensureSameItems(
      `the ACLs that cover "${name}"`,
      idsOf(patterns.flatMap((each) => [...each.values()].flat())),
      idsOf(expected.filter((acl) => covers(acl, name))),
    )
  }
  const granted = acls.ofGrantee(
    granteeKey({ principal: 'User:u', host: '*' }),
    aclResourceType.Topic,
    aclOperation.Read,
  )
  ensureSameItems('the ACLs for any host', idsOf(granted), idsOf(expected.filter(({ host }) => host === '*')))
  ensureSameItems(
    'the subnets of an address',
    acls.subnets.containing('10.255.0.1'),
    new Set(expected.flatMap(({ host }) => (host === '*' ? [] : host))),
  )
  ensureSameItems('the subnets of another address', acls.subnets.containing('11.0.0.1'), [])
}

/** A subscriber that reads only what each delta names must end up with the whole image. The result checks that it has missed none. */
export function checkDeltas(image: MetadataImage): () => void {
  let publishedEnd = 0
  let before = entitiesOf(image)
  image.onPublished((delta) => {
    const after = entitiesOf(image)
    const idsOf = (topics: readonly TopicImage[]) => topics.map(({ id }) => `topic ${id}`)
    const onlyIn = (one: typeof after, other: typeof after) =>
      [...one.keys()].filter((key) => key.startsWith('topic') && !other.has(key))
    ensureSameItems('the created topics', idsOf(delta.createdTopics), onlyIn(after, before))
    ensureSameItems('the removed topics', idsOf(delta.removedTopics), onlyIn(before, after))
    const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
      (key) => before.get(key) !== after.get(key),
    )
    const isOfKeptTopic = (key: string) =>
      key.startsWith('partition') && [before, after].every((each) => each.has(`topic ${key.split(' ')[1]}`))
    ensureSameItems(
      'the changed partitions',
      delta.changedPartitions.map((change) => [JSON.stringify(change.before), JSON.stringify(change.partition)]),
      changed.filter(isOfKeptTopic).map((key) => [before.get(key), after.get(key)]),
    )
    const named = [
      ...[...delta.changedConfigs, ...delta.removedTopics].map(({ name }) => `settings ${name}`),
      ...delta.changedControllers.map((id) => `controller ${id}`),
      ...delta.changedFeatures.map((name) => `feature ${name}`),
    ]
    for (const key of without(changed, named))
      ensure(/^(topic|partition)/.test(key), `a delta omits the change of ${key}`)
    for (const { name } of delta.changedConfigs)
      ensure(name === '' || image.topic(name), `a delta has settings of the removed topic ${name}`)
    before = after
    publishedEnd = image.endOffset
  })
  return () => ensure(publishedEnd === image.endOffset, 'an update of the image is not published')
}

function entitiesOf(image: MetadataImage): ReadonlyMap<string, unknown> {
  const entities = new Map<string, unknown>([['settings ', sortedJson(image.settings(CONFIG_RESOURCE.broker, ''))]])
  for (const name of TOPIC_NAMES) entities.set(`settings ${name}`, sortedJson(image.topicSettings(name)))
  for (const { id, name, partitions } of image.topics()) {
    entities.set(`topic ${id}`, name)
    for (const partition of partitions) entities.set(`partition ${id} ${partition.index}`, JSON.stringify(partition))
  }
  for (const { controllerId, incarnationId } of image.controllers())
    entities.set(`controller ${controllerId}`, incarnationId)
  for (const [name, level] of image.features()) entities.set(`feature ${name}`, level)
  return entities
}
