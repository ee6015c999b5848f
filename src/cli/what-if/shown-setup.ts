/** What `--show-setup` prints: each value that the search would use, and where it comes from. Other settings are only named. */

import { columnsText } from '../../render/columns.ts'
import { abridged } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { notesOf } from '../../what-if/notes.ts'
import { partWords } from '../../what-if/options.ts'
import { warningsOf, warningText } from '../../what-if/review/review.ts'
import type { SettingUse } from '../../what-if/settings/given.ts'
import { SIMULATED_VERSION } from '../../what-if/settings/versions.ts'
import type { Setup } from '../../what-if/setup.ts'
import { type TopicSetup, warningsAbout } from './topic-setup.ts'

type Row = readonly [part: string, name: string, value: string | number, origin: string]

const RACKS_SHOWN = 12
const HEADING = ['part', 'setting', 'value', 'from']

export function setupText(read: TopicSetup, traffic: readonly string[] = []): string {
  const table = linesOf(HEADING, [...shapeRows(read), ...settingRows(read)])
  return textOf([table, effectLines(read), otherNames([read]), notesOf(read.setup), traffic, warningsAbout(read)])
}

/** For several topics: what they share, and then a line for each. */
export function topicsText(setups: readonly TopicSetup[]): string {
  const rows = setups.flatMap((read) => [...shapeRows(read), ...settingRows(read)].filter(([part]) => part !== 'topic'))
  const ofTopics = setups.map((read) => {
    const { shape, given, cluster } = read.setup
    const own = settingRows(read).flatMap(([part, name, value]) => (part === 'topic' ? `${name}=${value}` : []))
    const racks = given.replicasIn?.topic?.join(', ') ?? (shape.racks === null ? '' : 'spread')
    const minInSync = Number(cluster.ofTopic('min.insync.replicas'))
    return [read.topic!.name, shape.partitions, shape.replicas, minInSync, racks, read.topic!.at, own.join(' ')]
  })
  const warnings = warningsOf(setups.map((read) => ({ name: read.topic!.name, sentences: warningsAbout(read) })))
  return textOf([
    linesOf(HEADING, [...new Map(rows.map((row) => [row.join(), row])).values()]),
    linesOf(['topic', 'partitions', 'replicas', 'min.insync.replicas', 'racks', 'from', 'own settings'], ofTopics),
    effectLines(setups[0]!).slice(1),
    otherNames(setups),
    warnings.map((warning) => warningText(warning, setups.length)),
  ])
}

function textOf(paragraphs: readonly (readonly string[])[]): string {
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : lines.map(printable).join('\n'))).join('\n\n')
}

function linesOf(heading: readonly string[], rows: readonly (readonly (string | number)[])[]): readonly string[] {
  return columnsText(heading, rows).trimEnd().split('\n')
}

function isRead({ given }: Setup, { part, name }: SettingUse): boolean {
  return given[part]?.[name] !== undefined
}

function settingRows({ setup, settings }: TopicSetup): readonly Row[] {
  return setup.uses
    .filter((use) => isRead(setup, use))
    .map(({ part, name }) => [partWords[part], name, settings[part][name]!.value.trim(), settings[part][name]!.at])
}

function otherNames(setups: readonly TopicSetup[]): readonly string[] {
  const others = setups.flatMap(({ setup }) => setup.uses.filter((use) => !isRead(setup, use)))
  return Object.entries({ irrelevant: 'Irrelevant to the answers', assumed: 'Assumed to do no harm' }).flatMap(
    ([wanted, title]) => {
      const names = new Set(others.flatMap(({ use, name }) => (use === wanted ? name : [])))
      return names.size === 0 ? [] : `${title}: ${[...names].join(', ')}.`
    },
  )
}

function shapeRows({ topic, shape: origins, setup: { shape, cluster, given }, settings }: TopicSetup): readonly Row[] {
  const from = (name: keyof typeof origins, setting = '') =>
    origins[name]?.at ??
    (settings.settings[setting] && given.settings?.[setting] !== undefined ? setting : 'the default')
  const controllers = `${shape.controllers}, ${shape.combined ? 'on brokers' : 'separate'}`
  const ofClients = given.clientVersion ?? given.kafkaVersion ?? SIMULATED_VERSION
  const rows: readonly (Row | false)[] = [
    ['cluster', 'version', given.kafkaVersion ?? SIMULATED_VERSION, from('kafkaVersion')],
    ['cluster', 'brokers', shape.brokers, from('brokers')],
    [
      'cluster',
      'controllers',
      controllers,
      cluster.hasZooKeeper ? 'in place of ZooKeeper' : from('controllers', 'controller.quorum.voters'),
    ],
    shape.racks !== null && [
      'cluster',
      'racks',
      abridged(given.brokerRacks ?? [shape.racks], RACKS_SHOWN),
      origins.brokerRacks?.at ?? from('racks'),
    ],
    shape.controllerRacks !== null && [
      'cluster',
      'racks of the controllers',
      shape.controllerRacks.join(', '),
      origins.controllerRacks?.at ?? 'assumed',
    ],
    topic !== undefined && ['topic', 'name', topic.name, topic.at],
    ['topic', 'partitions', shape.partitions, from('partitions', 'num.partitions')],
    ['topic', 'replicas', shape.replicas, from('replicas', 'default.replication.factor')],
    shape.replicaRacks !== null && [
      'topic',
      'racks of a partition',
      given.replicasIn?.topic?.join(', ') ?? shape.replicaRacks,
      (given.replicasIn?.topic ? origins.replicasIn : origins.replicaRacks)?.at ?? 'as many as possible',
    ],
    shape.client === 'java'
      ? [
          'clients',
          'java',
          ofClients,
          origins.clientVersion?.at ?? (origins.kafkaVersion ? "the brokers' version" : 'the default'),
        ]
      : ['clients', shape.client, '', '--client'],
  ]
  return rows.filter((row) => row !== false)
}

/** The values that decide most answers, whether they are given or defaults. */
function effectLines({ setup: { cluster, producer, consumer, replicas } }: TopicSetup): readonly string[] {
  const { acks, idempotent, transactionTimeoutMs } = producer.planned
  const { commits, reset, isolationLevel } = consumer.planned
  const ofTopic = ['min.insync.replicas', 'unclean.leader.election.enable'].map(
    (name) => `${name}=${cluster.ofTopic(name)}`,
  )
  const sends =
    transactionTimeoutMs === undefined ? `${idempotent ? 'with' : 'without'} idempotence` : 'with transactions'
  return [
    `In effect for the topic: ${ofTopic.join(', ')}, ${cluster.eligibleLeaders ? 'with' : 'without'} eligible leader replicas.`,
    `For the producer: acks=${acks}, ${sends}.`,
    `For the consumers: ${commits === 'after-poll' ? 'their own' : 'automatic'} commits, ${isolationLevel}, reset to ${reset}; replicas of their offsets: ${replicas.offsets.length}.`,
  ]
}
