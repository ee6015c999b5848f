/**
 * Consumers that read by pattern do the same with both brokers, and hear the same, while a topic comes, and patterns change. Both look for topics
 * when they have time, and every ten seconds at most: all groups wait for that together.
 */

import { setTimeout as pause } from 'node:timers/promises'
import { type Api, apis } from '../../../src/protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../../src/protocol/headers.ts'
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts'
import { TwinConnection } from '../../../test/support/protocol/connection.ts'
import type { RunningBroker } from '../broker.ts'
import type { HeartbeatAnswer, HeartbeatRequest } from './new-consumer.ts'

/** Until topics were looked for. */
const LOOK_MS = 1000
const BETWEEN_LOOKS_MS = 10_000

/** What the two members of a group read: topics, then a pattern, then another. `~` stands for the beginning of the topics' names. */
const SUBSCRIPTIONS: readonly (readonly [names: string, pattern: string, then: string])[] = [
  ['', '~.*', '~a'],
  ['', '~a', '~.*'],
  ['~a', '~b', ''],
  ['~a', '~a', '~c'],
  ['', '(?i)~(A|C)', '(?P<x>~)[[:alpha:]]'],
  ['', '~', '~x'],
  ['', '\\Q~\\E\\pL', '^~a$'],
  ['~b', '', '~[^b]'],
  ['~c', '~c?', '~c??.'],
  ['', '~[', '~a'],
  ['', '(?=~a)', '~a**'],
  ['', '~(a)\\1', '~a{1001}'],
  ['', '*', '~a{2,1}'],
]

/** A story for each group in which the brokers part. */
export async function comparePatterns(brokers: {
  readonly samsa: RunningBroker
  readonly apache: RunningBroker
}): Promise<readonly string[]> {
  const [ours, theirs] = await Promise.all([brokers.samsa, brokers.apache].map(storiesOf))
  return ours!.flatMap((story, index) => {
    return story === theirs![index] ? [] : [`${SUBSCRIPTIONS[index]}\n${story}\nApache Kafka:\n${theirs![index]}`]
  })
}

/** What each group hears, one line an answer. */
async function storiesOf({ port }: RunningBroker): Promise<readonly string[]> {
  const connection = new TwinConnection(port)
  const letters = new Map<string, string>()
  const ask = async <Q extends Message, R extends Message>(api: Api<Q, R>, body: Encodable<Q>): Promise<Decoded<R>> => {
    const reply = await connection.ask(encodeRequest(api, api.versions.max, 0, 'twin', body))
    if (typeof reply === 'string') throw new Error(`${api.name} is not answered: ${reply}`)
    return decodeResponse(api, api.versions.max, reply).body as Decoded<R>
  }
  const create = async (...created: readonly string[]): Promise<void> => {
    const about = { numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] }
    const topics = created.map((letter) => ({ name: `patterns-${letter}`, ...about }))
    const answer = await ask(apis.createTopics, { topics, timeoutMs: 10_000, validateOnly: false })
    for (const { topicId, name } of answer.topics) letters.set(topicId, name.slice(-1))
  }
  const groups = SUBSCRIPTIONS.map((_, index) => new PatternGroup(`patterns-${index}`, letters))
  const all = async (say: (group: PatternGroup, index: number) => readonly HeartbeatRequest[]): Promise<void> => {
    for (const [index, group] of groups.entries()) {
      for (const request of say(group, index)) group.hear(request, await ask(apis.consumerGroupHeartbeat, request))
    }
  }
  const goOn = async (): Promise<void> => {
    for (let round = 0; round < 4; round++) await all((group) => group.next())
  }
  await create('a', 'b')
  await pause(LOOK_MS)
  await all((group, index) => group.join('m', SUBSCRIPTIONS[index]![0], SUBSCRIPTIONS[index]![1]))
  await pause(LOOK_MS)
  await goOn()
  await all((group, index) => group.join('n', SUBSCRIPTIONS[index]![0], SUBSCRIPTIONS[index]![1]))
  await goOn()
  await create('c')
  for (const changed of [undefined, 'm', 'n']) {
    // The second pattern is known by then.
    if (changed !== 'n') await pause(BETWEEN_LOOKS_MS)
    // Only one is heard before topics are looked for, or the second would be notified sooner by one broker than by the other.
    await all((group, index) => group.next(changed, SUBSCRIPTIONS[index]![2]).slice(0, 1))
    await pause(LOOK_MS)
    await goOn()
  }
  const description = await ask(apis.consumerGroupDescribe, {
    groupIds: groups.map(({ id }) => id),
    includeAuthorizedOperations: false,
  })
  connection.close()
  return groups.map(({ story }, index) => {
    const { groupState, groupEpoch, members } = description.groups[index]!
    const described = members.map(({ memberId, subscribedTopicNames, subscribedTopicRegex }) => {
      return `${memberId} reads ${subscribedTopicNames} ${subscribedTopicRegex}`
    })
    return [...story, `${groupState} ${groupEpoch}`, ...described.sort()].join('\n')
  })
}

/** A group and its members as one of the brokers knows them. */
class PatternGroup {
  readonly id: string
  readonly story: string[] = []
  readonly #members = new Map<string, { epoch: number; owned: HeartbeatRequest['topicPartitions'] }>()

  /** The letter with which a topic's name ends, by its id. */
  readonly #letters: ReadonlyMap<string, string>

  constructor(id: string, letters: ReadonlyMap<string, string>) {
    this.id = id
    this.#letters = letters
  }

  join(memberId: string, topic: string, pattern: string): readonly HeartbeatRequest[] {
    const subscribed = {
      subscribedTopicNames: topic === '' ? [] : [named(topic)],
      subscribedTopicRegex: named(pattern),
    }
    const about = { rebalanceTimeoutMs: 300_000, serverAssignor: 'range', topicPartitions: [] }
    return [{ groupId: this.id, memberId, memberEpoch: 0, ...subscribed, ...about }]
  }

  /** Of those who were not refused; the one that reads by another pattern from now on is the first. */
  next(changed?: string, pattern = ''): readonly HeartbeatRequest[] {
    const all = Array.from(this.#members, ([memberId, { epoch, owned }]) => {
      const subscribedTopicRegex = memberId === changed ? named(pattern) : null
      return { groupId: this.id, memberId, memberEpoch: epoch, topicPartitions: owned ?? null, subscribedTopicRegex }
    })
    return all.sort((one, other) => Number(other.memberId === changed) - Number(one.memberId === changed))
  }

  hear({ memberId }: HeartbeatRequest, answer: HeartbeatAnswer & { readonly errorMessage: string | null }): void {
    const { errorCode, errorMessage, memberEpoch, assignment } = answer
    const told = assignment?.topicPartitions.map(({ topicId, partitions }) => {
      return `${this.#letters.get(topicId)}${[...partitions].sort().join('')}`
    })
    this.story.push(`${memberId}: ${errorCode} ${errorMessage ?? memberEpoch} ${told?.sort().join(' ') ?? 'as before'}`)
    const owned = assignment?.topicPartitions ?? this.#members.get(memberId)?.owned ?? []
    if (errorCode === 0) this.#members.set(memberId, { epoch: memberEpoch, owned })
  }
}

function named(text: string): string {
  return text.replace('~', 'patterns-')
}
