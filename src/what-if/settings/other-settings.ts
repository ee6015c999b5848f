/**
 * Decides about the settings of brokers and topics that the search does not read. One is irrelevant if a list here says so, or if it
 * has Kafka's default. Any other is not modelled.
 */

import { brokerSetting, isUnknownName, meantSetting } from '../../broker/config/broker-settings.ts'
import { settingAliases } from '../../broker/config/setting-aliases.ts'
import { topicSettings } from '../../broker/config/topic-settings.ts'
import { topicSettingsWithoutEffect } from '../../broker/config/topic-settings-without-effect.ts'
import { unservedSetting } from '../../broker/config/unserved-settings.ts'
import { didYouMean, nearestName } from '../../world/nearest-name.ts'
import { OF_GROUP, type Reach } from '../gap.ts'
import type { Given } from './given.ts'
import { anyOf, type Names } from './names.ts'

const IRRELEVANT = anyOf(
  '(node|broker).id|(advertised.)?listeners|listener.*|*.listener.(name|names)|controller.quorum.bootstrap.servers|security.*',
  '(ssl|sasl|delegation|principal|authorizer|metric|metrics|kafka.metrics|telemetry|config.providers)(.*)?|super.users|allow.everyone.*',
  '(metadata.)?log.(dir|dirs)|num.(io|network|recovery|replica).*|*.threads|socket.(send|receive|listen).*|*.buffer.(bytes|size)',
  'queued.max.*|*.purgatory.*|(auto.create.topics|delete.topic).enable|compression.*|*.compression.codec|*.segment.bytes',
  'log.(roll|index|segment|cleaner).*|log.preallocate|*.retention.check.interval.ms|log.message.timestamp.type|metadata.(log|max).*',
  '(offsets.topic|transaction.state.log).num.partitions|share.*|group.(share|streams).*|(advertised.)?(host.name|port)',
  '*.policy.class.name|early.start.listeners|connection.failed.*|connections.max.reauth.ms|controller.performance.*|*quota.window.*',
  '(replica.)?fetch.(response.)?max.bytes|max.incremental.fetch.*|offset.metadata.max.bytes|errors.deadletterqueue.*|unstable.*',
  'zookeeper.*|broker.id.generation.enable|reserved.broker.max.id|password.encoder.*|log.message.downconversion.enable',
  'cruise.control.metrics.*|confluent.(support|metrics|license|telemetry|reporters|metadata|security|authorizer|http|schema)(.*)?',
)
const TOPIC_IRRELEVANT = anyOf(
  '(segment|index|compression|file).*|preallocate|message.(timestamp.type|downconversion.enable)|confluent.(key|value).*',
  // The policy that turns compaction on is not modelled itself.
  'delete.retention.ms|(min|max).compaction.lag.ms|min.cleanable.dirty.ratio',
)
/** A value above the default only refuses less, or forgets later. */
const LIMITS = anyOf(
  'message.max.bytes|max.message.bytes|socket.request.max.bytes|(producer|transactional).id.expiration.ms|connections.max.idle.ms',
)

const REASONS: readonly (readonly [Names, string, Reach?])[] = [
  [anyOf('broker.rack'), 'racks fail only if their number is given', { level: 'one' }],
  [anyOf('replica.selector.class'), 'consumers read from the leader', OF_GROUP],
  [
    anyOf('message.max.bytes|max.message.bytes|socket.request.max.bytes'),
    'all simulated records are small',
    { questions: ['lost', 'writesStop'] },
  ],
  [anyOf('group.*|offsets.*'), 'the search runs without it', OF_GROUP],
]

/** `isRead` says whether the search reads a name. @throws {WhatIfError} for a misspelling of such a name */
export function classifyBrokerSetting(given: Given, name: string, isRead: (name: string) => boolean): void {
  if (IRRELEVANT.has(name) && !isUnknownName(name)) return given.ignore(name)
  if (!isUnknownName(name)) return classify(given, name, brokerDefault(name))
  const meant = meantSetting(name)
  if (meant !== undefined && isRead(meant))
    throw given.refusal(name, `brokers have no setting ${name}${didYouMean([meant])}`)
  if (IRRELEVANT.has(meant ?? name)) return given.ignore(name)
  given.leaveOut(name, `Kafka has no such setting${didYouMean(meant === undefined ? [] : [meant])}`)
}

/** Kafka refuses an unknown setting of a topic. @throws {WhatIfError} */
export function classifyTopicSetting(given: Given, name: string): void {
  if (isTopicSetting(name) && TOPIC_IRRELEVANT.has(name)) return given.ignore(name)
  const all = [...topicSettings(), ...topicSettingsWithoutEffect]
  if (isTopicSetting(name)) return classify(given, name, all.find((each) => each.name === name)?.default)
  const names = all.map((each) => each.name)
  const meant = topicSettings().find(({ synonym }) => synonym === name)?.name ?? nearestName(name, names)
  throw given.refusal(name, `topics have no setting ${name}${didYouMean(meant === undefined ? [] : [meant])}`)
}

/** Whether Kafka, an earlier version of it, or a vendor has such a setting of topics. */
export function isTopicSetting(name: string): boolean {
  const isKnown = [...topicSettings(), ...topicSettingsWithoutEffect].some((each) => each.name === name)
  return (
    isKnown || anyOf('confluent.*|message.(format.version|downconversion.enable|timestamp.difference.max.ms)').has(name)
  )
}

/** Whether the value of a broker's setting is the default of Kafka 4.4. */
export function isBrokerDefault(name: string, value: string): boolean {
  return isDefault(value, brokerDefault(name))
}

function brokerDefault(name: string): unknown {
  return (brokerSetting(name) ?? settingAliases.find((alias) => alias.name === name) ?? unservedSetting(name))?.default
}

function isDefault(value: string, usual: unknown): boolean {
  return String(usual ?? '') === value || (value !== '' && Math.min(Number(value), Number.MAX_SAFE_INTEGER) === usual)
}

function classify(given: Given, name: string, usual: unknown): void {
  const value = given.peek(name)!
  if (isDefault(value, usual) || (LIMITS.has(name) && Number(value) > Number(usual))) return given.ignore(name)
  const [, reason = 'the search runs without it', reach] = REASONS.find(([names]) => names.has(name)) ?? []
  given.leaveOut(name, reason, reach)
}
