/** What the properties of groups have in common. They differ in their members, settings and weights. */

import fc from 'fast-check'
import { apis } from '../../../src/protocol/apis.ts'
import { partitionRecord } from '../../support/broker/metadata-records.ts'
import { compact, partitionCommands, scaled, waiting } from '../coordinator/partition-commands.ts'
import { type Description, ensure } from '../harness/property.ts'
import { type Command, stateful } from '../harness/stateful.ts'
import { GroupScene, type Protocol, type Setup, TOPICS } from './group-scene.ts'
import { memberCommands } from './member-commands.ts'
import { anyGroup, anyVersion, offsetCommands } from './offset-commands.ts'

type Commands = Readonly<Record<string, Command<GroupScene>>>

interface Definition extends Omit<Description, 'cases'> {
  readonly protocols: readonly Protocol[]
  /** The values that each setting may have. Undefined is its default. */
  readonly settings: Readonly<Record<string, readonly (string | number | undefined)[]>>
  /** The factors for the weights of these commands. */
  readonly weights: { readonly members: number; readonly offsets: number }
}

/** Longer than a session, a rebalance and the retention of offsets together. */
const SILENCE_MS = 5000

export function groupProperty({ protocols, settings, weights, ...description }: Definition) {
  const choices = Object.entries({
    timersLateMs: [0, 0, 1],
    partitions: [3, 4, 5],
    'internal.coordinator.slice.records': [undefined, undefined, 2],
    ...settings,
  })
  return stateful({
    ...description,
    cases: 6,
    stepsMax: 100,
    setup: fc
      .tuple(...choices.map(([name, values]) => fc.constantFrom(...values.map((value) => [name, value]))))
      .map((entries) => Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as Setup),
    start(setup, context) {
      const reach = (state: string) => description.states.includes(state) && context.reach(state)
      return new GroupScene(setup, { ...context, reach }, protocols)
    },
    commands: {
      ...scaled(partitionCommands, 1.6),
      ...scaled(memberCommands, weights.members),
      ...scaled(offsetCommands, weights.offsets),
      ...adminCommands,
      compact,
      wait: waiting(5, [20, 110, 110, 250, 250, 450, 650, 1200]),
    },
    afterStep: ({ broker }) => broker.pass(1),
    finish(scene) {
      const { broker, calls, members } = scene
      scene.settle()
      // Otherwise the coordinator stops while its timers are running.
      if (members.length % 2 === 0) broker.pass(SILENCE_MS)
      broker.stop(10)
      ensure(calls.size === 0, 'a marker or a retention check has no outcome')
    },
  })
}

const adminCommands: Commands = {
  describe: {
    weight: 2.5,
    run({ broker }, step) {
      const ids = [anyGroup(step)]
      const includeAuthorizedOperations = false
      step.say(`an administrator lists the groups, and describes ${ids}`)
      broker.request(apis.listGroups, {
        statesFilter: step.oneIn(4) ? ['stable'] : [],
        typesFilter: step.oneIn(4) ? ['classic'] : [],
      })
      broker.request(
        apis.describeGroups,
        { groups: ids, includeAuthorizedOperations },
        { version: anyVersion(step, apis.describeGroups) },
      )
      broker.request(apis.consumerGroupDescribe, { groupIds: ids, includeAuthorizedOperations })
    },
  },
  deleteGroup: {
    weight: 1.5,
    run({ broker }, step) {
      const groupsNames = [anyGroup(step)]
      step.say(`an administrator deletes the group ${groupsNames}`)
      broker.request(apis.deleteGroups, { groupsNames })
    },
  },
  changeTopic: {
    weight: 2.5,
    run({ broker }, step) {
      const name = broker.image.topic('a') === undefined ? 'a' : step.pick(TOPICS)!
      const topic = broker.image.topic(name)
      if (topic !== undefined && topic.partitions.length < 6 && step.oneIn(3)) {
        step.say(`the topic ${name} gets another partition`)
        return broker.commitMetadata(partitionRecord(topic.id, topic.partitions.length, [2]))
      }
      const isCreated = topic === undefined || step.oneIn(2)
      step.say(`the topic ${name} is ${isCreated ? (topic ? 'replaced' : 'created') : 'deleted'}`)
      if (topic !== undefined) broker.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId: topic.id })
      if (isCreated) broker.createTopic(name, 2)
    },
  },
}
