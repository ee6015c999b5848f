/** The real group coordinator and its handlers, with the members of one group. The simulator's invariants of groups judge it. */

import { Groups } from '../../broker/groups/groups.ts'
import { TransactionVerifier } from '../../broker/transactions/verification/verifier.ts'
import { OFFSETS_TOPIC } from '../../protocol/constants.ts'
import { errorName } from '../../protocol/errors.ts'
import { COMPRESSIONS } from '../../protocol/record-batch.ts'
import * as invariants from '../../sim/invariants/groups/table.ts'
import { StandInBroker } from '../coordinator/stand-in-broker.ts'
import { NODE } from '../coordinator/stand-in-partition.ts'
import { type Context, ensure } from '../harness/property.ts'
import type { Settings } from '../harness/setups.ts'
import { SOON_US } from '../harness/soon.ts'
import type { Step } from '../harness/stateful.ts'
import { listed } from '../harness/words.ts'
import { ClassicMember } from './classic-member.ts'
import { ConsumerMember } from './consumer-member.ts'
import { MATCHING_INTERVAL_MS, matchingsAreSpaced, reportsFollowRecords } from './consumer-reports.ts'
import { GROUP, type Member, nameOf, type SentRequest, type Subscription, subscriptionInWords } from './member.ts'

export const TOPICS = ['a', 'b', 'c']
export type Protocol = 'classic' | 'consumer'

interface Setup {
  readonly timersLateMs: number
  readonly partitions: number
  readonly settings: Settings
}

export const usualSettings = {
  'group.min.session.timeout.ms': 700,
  'group.max.session.timeout.ms': 1000,
  'group.initial.rebalance.delay.ms': 0,
  'group.consumer.session.timeout.ms': 1100,
  'group.consumer.heartbeat.interval.ms': 200,
  'internal.group.new.member.timeout.ms': 1300,
  'internal.group.regex.interval.ms': MATCHING_INTERVAL_MS,
  'internal.offsets.retention.ms': 1200,
  'offsets.retention.check.interval.ms': 600,
  'offsets.commit.timeout.ms': 200,
  'offset.metadata.max.bytes': 2,
  'transaction.partition.verification.enable': false,
}
export const usualSubscription: Subscription = {
  topics: ['a'],
  pattern: '',
  assignors: ['range'],
  rackId: null,
  rebalanceMs: 500,
}
/** Each rebalance renews the session of an absent static member, so these rounds take longer than both. */
const REFRESH_ROUNDS = 15
const SETTLING_ROUNDS_MAX = 60
const ROUND_MS = 200
/** Without faults, a response that waits only for a commit arrives within this time. */
const RESPONSE_MS = SOON_US / 1000
const TOLD = /^(Coordinator|Member|Rebalance|Generation|GroupConverted|OffsetsExpired|Response$)/

export class GroupScene {
  readonly broker: StandInBroker
  readonly groups: Groups
  readonly sent: SentRequest[] = []
  /** All processes so far. */
  readonly members: Member[] = []
  /** The calls of `groups` that have not ended. */
  readonly calls = new Set<object>()
  readonly surprises = { all: 0, assigned: 0 }
  readonly note: (text: string) => void
  readonly #protocols: readonly Protocol[]

  /** Its states are the broker's named states, `removal: CAUSE` and `API: ERROR`. */
  constructor({ timersLateMs, partitions, settings: given }: Setup, context: Context, protocols: readonly Protocol[]) {
    const settings = { ...usualSettings, ...given }
    const sizes = { matchedTopicsAtOnce: 1 }
    const broker = new StandInBroker(context, {
      invariants: Object.values(invariants),
      settings,
      sizes,
      timersLateMs,
      tells: TOLD,
    })
    const { options, clock } = broker
    const unused = () => ensure(false, 'the coordinator calls another broker') as never
    this.broker = broker
    this.note = context.note
    this.#protocols = protocols
    this.groups = broker.add('groups', new Groups({ ...options, shareState: { call: unused } }))
    const links = { channel: { request: unused, close: () => undefined }, coordinators: this.groups.topic }
    broker.add('verifier', new TransactionVerifier({ ...options, ...links, clock, rules: context.rules.verification }))
    const codec = options.settings.value('offsets.topic.compression.codec')
    broker.model.listen(reportsFollowRecords())
    broker.model.listen(matchingsAreSpaced(clock))
    broker.model.listen({
      GroupWritten: ({ term }) =>
        ensure(term.replica.batches.at(-1)?.header.compression === COMPRESSIONS[codec], 'a batch has the wrong codec'),
      StateEntered: ({ state }) => context.reach(state),
      MemberRemoved: ({ cause }) => context.reach(`removal: ${cause}`),
      GroupConverted: ({ groupType }) => context.reach(`conversion: ${groupType}`),
      GroupCallAnswered: ({ call }) => context.reach(`${call.api}: ${errorName(call.error)}`),
    })
    broker.commitMetadata({ type: 'FeatureLevelRecord', version: 0, name: 'group.version', featureLevel: 1 })
    broker.createTopic('a', partitions)
    broker.createTopic('b', 2)
    broker.createReplicas(OFFSETS_TOPIC, 1)
  }

  get running(): Member[] {
    return this.members.filter(({ hasEnded }) => !hasEnded)
  }

  start(step: Step, instanceId: string | null, subscription: Subscription): void {
    const protocol = step.pick(this.#protocols)
    const profile = { name: `m${this.members.length + 1}`, instanceId, subscription, isOld: step.oneIn(4) }
    const member = protocol === 'classic' ? new ClassicMember(this, profile) : new ConsumerMember(this, profile)
    const changes = Object.entries(subscription).filter(
      ([field, value]) => field === 'topics' || String(value) !== String(usualSubscription[field as never]),
    )
    const details = [
      `group.protocol=${protocol}`,
      ...(instanceId === null ? [] : [`group.instance.id=${instanceId}`]),
      subscriptionInWords(Object.fromEntries(changes)),
      ...(profile.isOld ? ['with older versions of the requests'] : []),
    ]
    step.say(`consumer ${profile.name} starts and joins (${details.join(', ')})`)
    this.members.push(member)
    member.poll()
  }

  /** Call it before a repeated or faulty request arrives. */
  expectStray(): void {
    this.surprises.all++
    for (const member of this.members) if (member instanceof ConsumerMember) member.mayBeMisrepresented = true
  }

  /** A member that receives its id joins with it at once. */
  pollAll(thenMs: number): void {
    for (const member of this.members) {
      const hadId = member.memberId !== ''
      if (member.isReady) member.poll()
      if (member.isReady && !hadId && member.memberId !== '') member.poll()
    }
    this.broker.pass(thenMs)
  }

  /** The invariants check each step of a rebalance. This checks that the steps end, and what the members have by then. */
  settle(): void {
    const { broker } = this
    const { settings } = broker.options
    broker.heal()
    // Apache Kafka 4.4 has the same livelock. `completeClassicGroupJoin` renews the session of an absent static member. A new member
    // that has timed out while waiting for it joins again, which starts the next rebalance. So the members pause until it has expired.
    const sessionMs = settings.value('group.max.session.timeout.ms')
    if (settings.value('internal.group.new.member.timeout.ms') < sessionMs) broker.pass(3 * sessionMs)
    // A repeated heartbeat may have replaced a subscription, which its member sends again only after a failure.
    for (const member of this.running)
      if (member instanceof ConsumerMember && member.mayBeMisrepresented) member.loseResponse()
    for (let round = 1; ; round++) {
      this.#pollPromptly()
      const problem = this.#unsettled()
      // A group cannot make progress if its records exceed the size of a batch. The warning is not repeated, so any earlier one counts.
      const isTooLarge = broker.problems.some((line) => line.includes('max.message.bytes'))
      if (problem === undefined) this.surprises.assigned = this.surprises.all
      if (problem === undefined || isTooLarge) return
      ensure(
        round < SETTLING_ROUNDS_MAX,
        `after ${round * ROUND_MS} ms without faults, ${problem}`,
        'the rebalances end, and each subscribed partition has one owner',
      )
      // The leader of a classic group refreshes its metadata, and rejoins if the assignment may be out of date.
      // Otherwise nobody does, because a rebalance would repair a wrong assignment.
      const isClassic = broker.model.groups.termFor(NODE, GROUP)?.groups.get(GROUP)?.classic !== undefined
      // As in Kafka, a consumer group does not look for changed topics when a classic member sends a heartbeat.
      const needsJoin = isClassic || this.running.every((member) => member instanceof ClassicMember)
      if (needsJoin && this.surprises.assigned < this.surprises.all && round % REFRESH_ROUNDS === 0)
        for (const member of this.running) member.subscribe(member.subscription)
    }
  }

  /** One round of `settle`. A member that took a round for each step could miss its rebalance timeout in every rebalance. */
  #pollPromptly(): void {
    this.pollAll(RESPONSE_MS)
    for (const member of this.members) if (member instanceof ClassicMember) member.continueRebalance()
    this.broker.pass(ROUND_MS - RESPONSE_MS)
  }

  #unsettled(): string | undefined {
    const { running, broker } = this
    const busy = running.find(({ isQuiet }) => !isQuiet)
    if (busy !== undefined) return `${busy.profile.name} is still rebalancing`
    const topics = TOPICS.filter((topic) => running.some((member) => member.reads(topic)))
    const due = topics.flatMap(
      (topic) => broker.image.topic(topic)?.partitions.map((_, index) => nameOf({ topic, index })) ?? [],
    )
    const owned = running.flatMap((member) => member.owned.map(nameOf)).sort()
    return owned.join() === due.join()
      ? undefined
      : `the members own ${listed(owned, 'nothing')}, but subscribe to ${listed(due, 'nothing')}`
  }
}
