/** Derives the public facts from those of the simulator's model, for one invariant in one run. */

import { ACKS } from '../protocol/constants.ts'
import { errorCode } from '../protocol/errors.ts'
import { Batch } from '../sim/facts/batch.ts'
import type { AnyInvariant as ModelInvariant, Outcome } from '../sim/invariants/invariant.ts'
import type { FactOf, Fact as ModelFact } from '../sim/model/facts.ts'
import type { Model } from '../sim/model/model.ts'
import { brokerEventTypes } from '../sim/parse/parse-faults.ts'
import type {
  AnyInvariant,
  ClusterState,
  CommitAcknowledged,
  Fact,
  RecordAcknowledged,
  RecordCommitted,
  RunEnded,
} from './facts.ts'
import { partitionStates, storedRecords } from './stored-records.ts'
import { TransactionOutcomes } from './transaction-outcomes.ts'

export type Listener = (state: unknown, fact: object) => unknown

type UserListener = (state: unknown, fact: object, cluster: ClusterState) => unknown

/** Calls a user's listener. `where` names the fact in a message. */
type Deliver = (listener: Listener, fact: Fact, where: string) => Outcome

type Derive = (fact: never, model: Model) => readonly Fact[]

/** For each derived fact: the model's fact that it comes from, and a new function that derives it. */
const derived: Readonly<Record<string, readonly [from: ModelFact['type'], create: () => Derive]>> = {
  RecordCommitted: ['BatchesCommitted', committedRecords],
  RecordAcknowledged: ['Produced', () => acknowledgedRecords],
  CommitAcknowledged: ['OffsetCommitResponse', () => acknowledgedCommits],
  RunEnded: ['RunEnded', () => runEnded],
}

export const factTypes: readonly string[] = [
  ...Object.keys(derived),
  ...brokerEventTypes.filter((type) => type !== 'BatchAppended'),
]

/** Returns the listeners for the model. They deliver nothing after `RunEnded`, although the simulator still restarts some nodes. */
export function factListeners(on: AnyInvariant['on'], deliver: Deliver): ModelInvariant['on'] {
  let hasEnded = false
  const listeners = Object.entries(on as Readonly<Record<string, UserListener>>).map(([type, own]) => {
    const [from, create] = derived[type] ?? [type, () => brokerEvent]
    const derive = create()
    const onFact = (_: never, source: never, model: Model): Outcome => {
      if (hasEnded) return undefined
      hasEnded = type === 'RunEnded'
      const listener: Listener = (state, fact) => own(state, fact, { partitions: () => partitionStates(model) })
      let result: Outcome
      for (const fact of derive(source, model)) {
        result = deliver(listener, Object.assign(fact, { atUs: model.nowUs }), placeOf(fact)) ?? result
        if (result !== undefined && result !== true) break
      }
      return result
    }
    return [from, onFact]
  })
  return Object.fromEntries(listeners)
}

function placeOf(fact: Fact): string {
  if (fact.type === 'RunEnded') return 'the end of the run'
  return 'topic' in fact && 'offset' in fact ? `offset ${fact.offset} of ${fact.topic}-${fact.partition}` : fact.type
}

/** The model's own objects are not part of the public facts. */
function brokerEvent(fact: ModelFact): readonly Fact[] {
  return [{ ...fact, replica: undefined } as unknown as Fact]
}

function committedRecords(): Derive {
  const outcomes = new TransactionOutcomes()
  return ({ log, fromOffset }: FactOf<'BatchesCommitted'>, model) => {
    const facts: RecordCommitted[] = []
    outcomes.apply(log, fromOffset, {
      onBatch: (batch, own) => {
        for (const record of storedRecords(batch, own, model)) facts.push({ type: 'RecordCommitted', ...record })
      },
    })
    return facts
  }
}

/** The records are those that the producer has sent, whatever the log has at their offsets. */
function acknowledgedRecords(fact: FactOf<'Produced'>, model: Model): readonly RecordAcknowledged[] {
  const { node, replica, sent, baseOffset, logAppendTimeMs } = fact
  const { log } = replica
  if (fact.errorCode !== errorCode.NONE || baseOffset < 0 || log?.partition === undefined) return []
  const acks = fact.acks === ACKS.leader ? 1 : 'all'
  return storedRecords(new Batch(sent), log, model).map((record, index) => ({
    type: 'RecordAcknowledged',
    ...record,
    ...(logAppendTimeMs >= 0 && { timestampMs: logAppendTimeMs, timestampType: 'LogAppendTime' }),
    offset: baseOffset + index,
    node,
    acks,
    replicationFactor: log.replicationFactor,
  }))
}

function acknowledgedCommits(fact: FactOf<'OffsetCommitResponse'>, model: Model): readonly CommitAcknowledged[] {
  const { node, request, body } = fact
  const { groupId: group, memberId, generationIdOrMemberEpoch: generation, topics } = request.body
  const common = { type: 'CommitAcknowledged', node, group, memberId, generation, sentAtUs: request.atUs } as const
  return body.topics.flatMap(({ name, topicId, partitions }) => {
    const topic = name || (model.topicNames.get(topicId) ?? '')
    const requested = topics.flatMap((each) => (each.name === name && each.topicId === topicId ? each.partitions : []))
    return partitions.flatMap(({ partitionIndex: partition, errorCode: code }) => {
      const offset = requested.findLast(({ partitionIndex }) => partitionIndex === partition)?.committedOffset
      return code === errorCode.NONE && offset !== undefined
        ? [{ ...common, topic, partition, offset: Number(offset) }]
        : []
    })
  })
}

function runEnded(_: unknown, model: Model): readonly RunEnded[] {
  return [{ type: 'RunEnded', partitions: partitionStates(model) }]
}
