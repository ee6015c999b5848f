/**
 * Describes a cluster from what `kafka-topics --describe` and `kafka-configs --describe` print, in one text or in several. Other lines,
 * such as a prompt, are skipped. Source: `TopicCommand` and `ConfigCommand` of Kafka 2.3 and 4.4.
 */

import { ELR_FEATURE } from '../../../sim/model/metadata/cluster-state.ts'
import { combined } from '../../../what-if/described/combine.ts'
import { brokerIn, type Config, SOURCE, topicIn } from '../../../what-if/described/configs.ts'
import { type ClusterDescription, NOTHING_DESCRIBED } from '../../../what-if/described/description.ts'
import { type Placed, placementOf } from '../../../what-if/described/placement.ts'
import { unknownBrokerSettings, unknownControllers, unknownVersion } from '../../../what-if/described/unknowns.ts'
import { gap } from '../../../what-if/gap.ts'
import { withoutComments } from './plain-files.ts'
import { type Line, printedLines } from './printed-lines.ts'
import { refusal } from './refusal.ts'

const TOPIC =
  /^Topic: ?([\w.-]+)\s+(?:TopicId: ?\S+\s+)?PartitionCount: ?(\d+)\s+ReplicationFactor: ?(\d+)\s+Configs:(.*)$/
const PARTITION = /^Topic: ?([\w.-]+)\s+Partition: ?(\d+)\s+Leader: ?\S+\s+Replicas: ?(\d[\d,]*)\s+Isr:\s*([\d,]*)(.*)$/
const SECTION =
  /^(?:(All|Dynamic|Default) c|C)onfigs? for (topic|broker|brokers in the cluster|[\w-]+) ?(?:'?([\w.<>-]+)'? )?are:?(.*)$/
const ENTRY = /^([\w.-]+)=(.*?) sensitive=(true|false) synonyms=\{(?:(\w+):.*)?\}$/
const SOURCES: Readonly<Record<string, number>> = {
  DYNAMIC_TOPIC_CONFIG: SOURCE.topic,
  DYNAMIC_BROKER_CONFIG: SOURCE.broker,
  DYNAMIC_DEFAULT_BROKER_CONFIG: SOURCE.cluster,
  STATIC_BROKER_CONFIG: SOURCE.file,
}
/** A line with one of these is the tools'. */
const OF_TOOLS =
  /PartitionCount:|\bPartition: ?\d+\s+Leader:|\bsensitive=(true|false)\b|^\s*((All|Dynamic|Default) c|C)onfigs? for .* are/m
const WHOLE = "give the tool's whole output as it is, written to a file with >"

export function isToolOutput(text: string): boolean {
  return OF_TOOLS.test(withoutComments(text))
}

/** @throws {CommandError} */
export function describeToolOutput(file: string, text: string): ClusterDescription {
  const lines = printedLines(file, text, (line) => [line.trim()])
  const starts = lines.flatMap(({ text: line }, at) => (TOPIC.test(line) || SECTION.test(line) ? at : []))
  checkOthers(lines.slice(0, starts[0]))
  const parts = starts.map((start, at) => {
    const [head, ...body] = lines.slice(start, starts[at + 1])
    return TOPIC.test(head!.text) ? topicOf(head!, body) : sectionOf(head!, body)
  })
  const listed = parts.flatMap(({ topics }) => topics).filter(({ hasOnlySettings }) => !hasOnlySettings)
  const twice = [...Map.groupBy(listed, ({ name }) => name).values()].find(({ length }) => length > 1)
  if (twice !== undefined)
    throw refusal(twice[1]!.at, `the topic ${twice[0]!.name} is also in ${twice[0]!.at}; keep the one that is current`)
  const { nodes, topics, ...rest } = combined(parts)
  if (nodes.length + topics.length + Object.keys(rest.settings).length === 0)
    throw refusal(file, 'it describes no topic and no broker; run kafka-configs with --entity-type topics or brokers')
  const why = 'the output of the tools does not show'
  return {
    ...rest,
    nodes,
    topics,
    unknowns: [
      unknownBrokerSettings('the output of kafka-configs --describe --all --entity-type brokers'),
      unknownControllers(`${why} them`),
      unknownVersion(`${why} it`),
    ],
  }
}

function checkOthers(lines: readonly Line[]): void {
  const broken = lines.find(({ text }) => isToolOutput(text) || /^(Configs|Isr|Replicas|ReplicationFactor):/.test(text))
  if (broken !== undefined) throw refusal(broken.at, `this line is cut, wrapped, or lacks its heading; ${WHOLE}`)
}

/** Its `Configs` are those that are not at their default, whether it has them itself or from the brokers. */
function topicOf({ text, at }: Line, body: readonly Line[]): ClusterDescription {
  const [, name = '', count, factor, configs = ''] = TOPIC.exec(text)!
  const rows = body.map((line) => PARTITION.exec(line.text)).filter((row) => row !== null)
  const first = body.findIndex((line) => PARTITION.test(line.text))
  // A terminal may have wrapped the settings.
  const wrapped = body.slice(0, Math.max(0, first)).find((line) => line.text !== '')
  if (wrapped !== undefined) throw refusal(wrapped.at, `this line is neither a topic nor a partition; ${WHOLE}`)
  checkOthers(body.filter((line) => PARTITION.exec(line.text)?.[1] !== name))
  const ids = (list = '') => list.split(',').filter(Boolean).map(Number)
  const placed = rows.map(
    ([, , partition, replicas, isr, rest = '']): Placed => ({
      partition: Number(partition),
      replicas: ids(replicas),
      inSync: ids(isr),
      adding: ids(/Adding Replicas: ?([\d,]*)/.exec(rest)?.[1]),
      removing: ids(/Removing Replicas: ?([\d,]*)/.exec(rest)?.[1]),
    }),
  )
  const { topic } = topicIn(pairsIn(configs.replace(/\s+MarkedForDeletion:.*/, ''), at))
  const isWhole = rows.length === Number(count)
  const stated = { partitions: { value: Number(count), at }, replicas: { value: Number(factor), at } }
  const placement = rows.length === 0 ? { unknowns: [] } : placementOf(placed, at)
  const cut = gap(
    `Not read: ${Number(count) - rows.length} of the partitions of ${name}, whose lines are missing (${at}).`,
  )
  if (rows.length > Number(count) || stated.replicas.value === 0)
    throw refusal(at, `the lines below do not fit this one; ${WHOLE}`)
  const unknowns = [...topic.unknowns, ...placement.unknowns, ...(isWhole ? [] : [cut])]
  return {
    ...NOTHING_DESCRIBED,
    nodes: [...new Set(placed.flatMap(({ replicas }) => replicas))].map((id) => ({
      name: `broker ${id}`,
      at,
      id,
      roles: ['broker'],
    })),
    // The tool prints this if the brokers are too old to tell.
    settings: rows.some((row) => row[5]!.includes('Elr: N/A')) ? { [ELR_FEATURE]: { value: '0', at } } : {},
    topics: [{ name, at, ...topic, ...placement, ...(!isWhole && stated), unknowns }],
  }
}

/** `a=1,b=x,y`, in which a value may have commas. */
function pairsIn(text: string, at: string, source: number = SOURCE.topic): ReadonlyMap<string, Config> {
  const pairs = text.trim() === '' ? [] : text.trim().split(/,(?=[a-z][\w.-]*=)/)
  return new Map(
    pairs.map((pair) => {
      const [, name, value] = /^([a-z][\w.-]*)=(\S*)$/.exec(pair) ?? []
      if (name === undefined) throw refusal(at, `these settings are not NAME=VALUE with commas between them; ${WHOLE}`)
      return [name, { value: value!, at, source }]
    }),
  )
}

function sectionOf({ text, at }: Line, body: readonly Line[]): ClusterDescription {
  const [, extent, kind = '', name = '', inline = ''] = SECTION.exec(text)!
  const isOfCluster =
    kind === 'brokers in the cluster' ||
    (kind === 'broker' && name === '<default>') ||
    (kind === 'brokers' && name === '')
  if (kind !== 'topic' && (!kind.startsWith('broker') || kind === 'broker-logger')) return NOTHING_DESCRIBED
  checkOthers(body.filter((line) => !ENTRY.test(line.text)))
  const own = kind === 'topic' ? SOURCE.topic : isOfCluster ? SOURCE.cluster : SOURCE.broker
  const entries = body.flatMap((line) => {
    const [, key, value, isSensitive, source = ''] = ENTRY.exec(line.text) ?? []
    if (key === undefined || isSensitive === 'true' || value === 'null') return []
    return [
      [
        key,
        { value: value!, at: line.at, source: extent === 'All' ? (SOURCES[source] ?? SOURCE.default) : own },
      ] as const,
    ]
  })
  const configs = new Map([...pairsIn(inline, at, own), ...entries])
  if (kind === 'topic') {
    const { topic, ofCluster } = topicIn(configs)
    return { ...NOTHING_DESCRIBED, settings: ofCluster, topics: [{ name, at, hasOnlySettings: true, ...topic }] }
  }
  const { node, ofCluster, version } = brokerIn(configs)
  const known = extent === 'All' ? node : { roles: node.roles, dynamic: node.dynamic }
  const nodes = isOfCluster ? [] : [{ name: `broker ${name}`, at, id: Number(name), ...known }]
  return { ...NOTHING_DESCRIBED, version, nodes, settings: ofCluster }
}
