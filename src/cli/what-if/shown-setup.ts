/** What `--show-setup` prints: each value that the search would use, and where it comes from. Other settings are only named. */

import { columnsText } from '../../render/columns.ts'
import { abridged } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { gapsOf, notesOf } from '../../what-if/notes.ts'
import { partWords } from '../../what-if/options.ts'
import type { SettingUse } from '../../what-if/settings/given.ts'
import { SIMULATED_VERSION } from '../../what-if/settings/versions.ts'
import type { TopicSetup } from './topic-setup.ts'

type Row = readonly [part: string, name: string, value: string | number, origin: string]

const RACKS_SHOWN = 12

export function setupText(read: TopicSetup): string {
  const { setup, settings } = read
  const isRead = ({ part, name }: SettingUse) => setup.given[part]?.[name] !== undefined
  const rows = setup.uses.filter(isRead).map(({ part, name }): Row => {
    const { value, at } = settings[part][name]!
    return [partWords[part], name, value.trim(), at]
  })
  const namesOf = (wanted: string) =>
    [...new Set(setup.uses.flatMap((each) => (each.use === wanted && !isRead(each) ? each.name : [])))].join(', ')
  const lists = [
    ['Irrelevant to the answers', namesOf('irrelevant')],
    ['Assumed to do no harm', namesOf('assumed')],
  ].flatMap(([title, names]) => (names === '' ? [] : `${title}: ${names}.`))
  const warnings = new Set([...read.caveats, ...setup.caveats, ...gapsOf(setup).map(({ reason }) => reason)])
  const table = columnsText(['part', 'setting', 'value', 'from'], [...shapeRows(read), ...rows])
  const paragraphs = [table.trimEnd().split('\n'), effectLines(read), lists, notesOf(setup), [...warnings]]
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : lines.map(printable).join('\n'))).join('\n\n')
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
