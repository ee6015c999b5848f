/** The commands that use a broker, samsa's or any other that speaks Kafka's protocol, as commander knows them. */

import { type Command, InvalidArgumentError, Option } from 'commander'
import type { ExitCode } from '../exit-codes.ts'
import { hostsAndPorts, integerIn, keyValue } from '../option-values.ts'
import type { BootstrapOptions } from './connection.ts'
import type { ConsumeOptions, StartingPlace } from './consume.ts'
import type { ResetGroupOptions } from './groups.ts'
import type { ProduceOptions } from './produce.ts'
import type { CreateTopicOptions, ListTopicsOptions } from './topics.ts'

type Done = (code: ExitCode) => void

const partition = integerIn(0, 2_147_483_647)

export function addKafkaCommands(program: Command, done: Done): void {
  addTopics(program.command('topics').description('list, show, create and delete topics'), done)
  addProduce(program, done)
  addConsume(program, done)
  addGroups(program.command('groups').description('list, show, reset and delete consumer groups'), done)
}

/** A command that needs a broker. */
function ofBroker(parent: Command, usage: string, description: string, isDefault = false): Command {
  return parent
    .command(usage, { isDefault })
    .description(description)
    .addOption(
      new Option('-b, --bootstrap <host:port,…>', 'brokers of the cluster, one or more')
        .argParser(hostsAndPorts)
        .default([{ host: '127.0.0.1', port: 9092 }], '127.0.0.1:9092'),
    )
}

function addTopics(topics: Command, done: Done): void {
  ofBroker(topics, 'list', 'list topics', true)
    .option('--all', "also Kafka's own")
    .action(async (options: ListTopicsOptions) => done(await (await import('./topics.ts')).listTopics(options)))
  ofBroker(topics, 'show <topic>', 'show the leader, in-sync replicas and offset range of each partition').action(
    async (name: string, options: BootstrapOptions) =>
      done(await (await import('./topics.ts')).showTopic(name, options)),
  )
  ofBroker(topics, 'create <topic>', 'create a topic')
    .option('--partitions <n>', "number of partitions (default: the cluster's)", integerIn(1, 100_000))
    .option('--replicas <n>', "replicas per partition (default: the cluster's)", integerIn(1, 100))
    .option('--set <key=value>', "a topic's setting, by Kafka's name; may be repeated", keyValue, {})
    .action(async (name: string, options: CreateTopicOptions) =>
      done(await (await import('./topics.ts')).createTopic(name, options)),
    )
  ofBroker(topics, 'delete <topic>', 'delete a topic and its records').action(
    async (name: string, options: BootstrapOptions) =>
      done(await (await import('./topics.ts')).deleteTopic(name, options)),
  )
}

function addProduce(program: Command, done: Done): void {
  ofBroker(program, 'produce <topic>', 'send each line of standard input as a record')
    .addOption(formatOption('lines are values, or JSON objects as consume writes them'))
    .option('--key-separator <text>', 'the separator between key and value in a line')
    .option('--partition <n>', 'the partition for all records (default: by the key)', partition)
    .action(async (topic: string, options: ProduceOptions) =>
      done(await (await import('./produce.ts')).produce(topic, options)),
    )
}

function addConsume(program: Command, done: Done): void {
  ofBroker(program, 'consume [topic]', 'print the records of a topic, one per line, and wait for new ones')
    .addOption(formatOption('write values, or JSON objects with all fields'))
    .option(
      '--from <place>',
      'beginning, end, an offset, or a time such as 2026-01-31T12:00Z',
      startingPlace,
      'beginning',
    )
    .option('--group <id>', 'share the topic with the other members of this group, and commit what was written')
    .option('--include <pattern>', 'read all topics that match, instead of one; needs a group')
    .addOption(
      new Option(
        '--protocol <protocol>',
        'the group protocol: the members assign partitions, or the broker does',
      ).choices([...['classic', 'consumer']]),
    )
    .option('--partition <n>', 'read only this partition', partition)
    .option(
      '--count <n>',
      'stop after this many records',
      integerIn(1, Number.MAX_SAFE_INTEGER),
      Number.MAX_SAFE_INTEGER,
    )
    .option('--until-end', 'stop after the records that existed at the start')
    .action(async (topic: string | undefined, options: ConsumeOptions) =>
      done(await (await import('./consume.ts')).consume(topic, options)),
    )
}

function addGroups(groups: Command, done: Done): void {
  ofBroker(groups, 'list', 'list groups and their lag', true).action(async (options: BootstrapOptions) =>
    done(await (await import('./groups.ts')).listGroups(options)),
  )
  ofBroker(groups, 'show <group>', 'show the committed offset, lag and owner of each partition').action(
    async (group: string, options: BootstrapOptions) =>
      done(await (await import('./groups.ts')).showGroup(group, options)),
  )
  ofBroker(groups, 'reset <group>', 'reset the offsets of a group without members')
    .requiredOption('--topic <topic>', 'the topic to reset')
    .requiredOption('--to <place>', 'beginning, end, an offset, or a time such as 2026-01-31T12:00Z', startingPlace)
    .action(async (group: string, options: ResetGroupOptions) =>
      done(await (await import('./groups.ts')).resetGroup(group, options)),
    )
  ofBroker(groups, 'delete <group>', 'delete a group without members, and its offsets').action(
    async (group: string, options: BootstrapOptions) =>
      done(await (await import('./groups.ts')).deleteGroup(group, options)),
  )
}

function formatOption(description: string): Option {
  return new Option('--format <format>', description).choices(['text', 'json']).default('text')
}

function startingPlace(text: string): StartingPlace {
  if (text === 'beginning' || text === 'end') return text
  if (/^\d{1,15}$/.test(text)) return Number(text)
  // Of a day alone engines know what is meant; of other forms each thinks something else.
  const time = /^\d{4}-\d\d-\d\d(T[\d:.]+(Z|[+-]\d\d:\d\d)?)?$/.test(text) ? new Date(text) : undefined
  if (time !== undefined && !Number.isNaN(time.getTime())) return time
  throw new InvalidArgumentError('It takes beginning, end, an offset, or a time such as 2026-01-31T12:00Z.')
}
