/** Reads the settings of the brokers and of the topic, as far as the search uses them. */

import { BrokerSettings, settingsRefusal } from '../../broker/config/broker-settings.ts'
import { topicSetting, topicSettingProblem } from '../../broker/config/topic-settings.ts'
import { printable } from '../../render/printable.ts'
import { ELR_FEATURE } from '../../sim/model/metadata/cluster-state.ts'
import { WhatIfError, type WhatIfSetup } from '../options.ts'
import type { Given } from './given.ts'
import { anyOf, type Names } from './names.ts'
import { leaveOutMisplaced } from './node-roles.ts'
import { classifyBrokerSetting, classifyTopicSetting } from './other-settings.ts'
import { isBefore, olderDefaults } from './versions.ts'

type Texts = Readonly<Record<string, string>>

/** The simulated brokers get these. */
const SIMULATED = anyOf(
  'min.insync.replicas|unclean.leader.election.(enable|interval.ms)|controlled.shutdown.enable',
  'auto.leader.rebalance.enable|leader.imbalance.check.interval.seconds|broker.(heartbeat.interval|session.timeout).ms',
  'replica.(lag.time.max.ms|fetch.(wait.max.ms|backoff.ms|min.bytes)|socket.timeout.ms|high.watermark.checkpoint.interval.ms)',
  'controller.quorum.(election.timeout|election.backoff.max|fetch.timeout|request.timeout|retry.backoff).ms',
  'log.flush.(interval.messages|interval.ms|scheduler.interval.ms|offset.checkpoint.interval.ms)|offsets.commit.timeout.ms',
  'group.((min|max).session.timeout|initial.rebalance.delay).ms',
  'group.consumer.(min.|max.)?(session.timeout|heartbeat.interval|assignment.interval).ms',
  'transaction.(max.timeout.ms|abort.timed.out.transaction.cleanup.interval.ms|partition.verification.enable|state.log.min.isr)',
)
/** These shape the cluster, or the notes beside the answers. */
const READ = anyOf(
  'num.partitions|(default|offsets.topic|transaction.state.log).replication.factor',
  'log.retention.(ms|minutes|hours|bytes)|offsets.retention.minutes|log.cleanup.policy',
)
/** Only a cluster before Kafka 4.0 has these, and it has no eligible leader replicas. */
const OF_OLD_CLUSTERS = ['zookeeper.connect', 'inter.broker.protocol.version', 'log.message.format.version']
const FLUSH_CHECK = 'log.flush.scheduler.interval.ms'

const TOPIC_SIMULATED = anyOf('min.insync.replicas|unclean.leader.election.enable|flush.(messages|ms)')
const TOPIC_READ = anyOf('retention.(ms|bytes)|cleanup.policy')

export interface ClusterSettings {
  /** What the simulated brokers and their topic get. */
  readonly simulated: Texts
  readonly topicSimulated: Texts
  /** A cluster that was upgraded may still lack eligible leader replicas (KIP-966). */
  readonly eligibleLeaders: boolean
  readonly hasZooKeeper: boolean
  /** From `process.roles` and `controller.quorum.voters`, if they are set. */
  readonly isCombined: boolean | undefined
  readonly voters: number | undefined
  /** The effective value of a broker's setting. */
  readonly broker: BrokerSettings
  /** The effective value of a setting of the topic. */
  ofTopic(name: string): string
}

/** @throws {WhatIfError} for a misspelt name or an invalid value */
export function clusterSettingsOf(broker: Given, topic: Given, options: WhatIfSetup): ClusterSettings {
  const eligibleLeaders = hasEligibleLeaders(broker, options.kafkaVersion)
  const roles = broker.take('process.roles')?.value ?? ''
  const own = (['broker', 'controller'] as const).filter((role) => roles.includes(role))
  if (own.length === 1) leaveOutMisplaced(broker, options, { role: own[0]!, isRead, eligibleLeaders })
  const voters = broker.take('controller.quorum.voters')?.value.match(/@/g)?.length
  const applied = {
    ...olderDefaults(options.kafkaVersion),
    ...takeAll(broker, [SIMULATED, READ], (name, value) => settingsRefusal({ [name]: value })),
  }
  const ofTopic = takeAll(topic, [TOPIC_SIMULATED, TOPIC_READ], topicSettingProblem)
  for (const name of broker.unread) classifyBrokerSetting(broker, name, isRead)
  for (const name of topic.unread) classifyTopicSetting(topic, name)
  const conflict = settingsRefusal(applied)
  if (conflict !== undefined) throw new WhatIfError(printable(conflict))
  const effective = new BrokerSettings(applied)
  const { [FLUSH_CHECK]: checkMs, ...simulated } = only(applied, SIMULATED)
  // The brokers' time is that of the check, unless it is set.
  const flushed = { ...(checkMs !== undefined && { 'log.flush.interval.ms': checkMs }), ...simulated }
  return {
    simulated: withFlushCheck(flushed, 'log.flush.interval.ms', checkMs, broker),
    topicSimulated: withFlushCheck(only(ofTopic, TOPIC_SIMULATED), 'flush.ms', checkMs, topic),
    eligibleLeaders,
    hasZooKeeper: hasZooKeeper(broker, roles, options.kafkaVersion),
    isCombined: roles === '' ? undefined : own.length === 2,
    voters,
    broker: effective,
    ofTopic: (name) => ofTopic[name] ?? String(effective.value(topicSetting(name)!.synonym!)),
  }
}

/** Whether the search reads this setting of the brokers. */
export function isRead(name: string): boolean {
  return SIMULATED.has(name) || READ.has(name)
}

/** @throws {WhatIfError} if the version cannot have it */
function hasZooKeeper(broker: Given, roles: string, kafkaVersion: string | undefined): boolean {
  const isNamed = roles === '' && (broker.peek('zookeeper.connect') ?? '') !== ''
  if (isNamed && kafkaVersion !== undefined && !isBefore(kafkaVersion, '4.0'))
    throw broker.refusal('zookeeper.connect', `Kafka ${kafkaVersion} cannot use ZooKeeper; give the right version`)
  return isNamed || isBefore(kafkaVersion, '2.8')
}

/** @throws {WhatIfError} if the settings ask for them, and the version lacks them */
export function hasEligibleLeaders(broker: Given, kafkaVersion: string | undefined): boolean {
  const version = broker.integer(ELR_FEATURE, 0, 1)
  const signs = OF_OLD_CLUSTERS.filter((name) => broker.isSet(name))
  broker.ignore(...OF_OLD_CLUSTERS.filter((name) => version !== undefined || name !== signs[0]))
  for (const name of signs.filter((each) => each.endsWith('.version') && broker.peek(each)!.startsWith('0.')))
    broker.leaveOut(name, 'such old formats lack leader epochs and idempotence')
  if (version === 1 && isBefore(kafkaVersion, '4.0'))
    throw broker.refusal(ELR_FEATURE, `Kafka ${kafkaVersion} has no eligible leader replicas; remove ${ELR_FEATURE}`)
  return version === undefined ? signs.length === 0 && !isBefore(kafkaVersion, '4.1') : version === 1
}

/** Kafka looks for logs that are due for a flush only every `checkMs`, and by default never. samsa's broker needs no such check. */
function withFlushCheck(texts: Texts, name: string, checkMs: string | undefined, given: Given): Texts {
  const { [name]: dueMs, ...others } = texts
  if (dueMs === undefined || Number(dueMs) >= Number(checkMs)) return texts
  given.ignore(name)
  return checkMs === undefined ? others : { ...others, [name]: checkMs }
}

function only(texts: Texts, names: Names): Texts {
  return Object.fromEntries(Object.entries(texts).filter(([name]) => names.has(name)))
}

function takeAll(
  given: Given,
  lists: readonly Names[],
  problemOf: (name: string, value: string) => string | undefined,
): Texts {
  const names = given.unread.filter((name) => lists.some((list) => list.has(name)))
  return Object.fromEntries(
    names.map((name) => {
      const { value } = given.take(name)!
      const problem = problemOf(name, value)
      if (problem !== undefined) throw given.refusal(name, problem)
      return [name, value]
    }),
  )
}
