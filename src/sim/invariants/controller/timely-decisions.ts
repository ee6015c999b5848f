/** The preconditions say when a decision is allowed. This checks that the decisions that are due are made in time. */

import type { Term } from '../../model/controller/term.ts'
import { protocolRule } from '../invariant.ts'
import { candidatesOf, described, isReady } from './partition-changes.ts'

/** The state holds since when each decision of a controller's term has been due, by subject. */
export const timelyDecisions = protocolRule('L4 the controller acts in time', {
  statement:
    'An undisturbed controller fences a silent broker after the session timeout, elects leaders at its intervals, and keeps the metadata log moving.',
  source: 'KIP-631; KIP-835',
  initial: () => new WeakMap<Term, ReadonlyMap<string, number>>(),
  on: {
    NodeTick: (dueSince, { node }, model) => {
      const term = model.controllers.termAt(node)
      if (term === undefined) return undefined
      const { endOffset, isInTransaction } = term.history.current
      const duties = isInTransaction ? [] : [...fencings(term), ...elections(term), ...heartbeatOfLog(term, endOffset)]
      const before = dueSince.get(term)
      const due = new Map<string, number>()
      dueSince.set(term, due)
      for (const { subject, withinUs, message } of duties) {
        const dueUs = before?.get(subject) ?? model.nowUs
        due.set(subject, dueUs)
        if (term.node.isOverdue(dueUs, withinUs)) {
          return `controller ${node} ${message()} after ${Math.round((model.nowUs - dueUs) / 1000)} ms`
        }
      }
      return true
    },
  },
})

interface Duty {
  /** It changes whenever the wait starts again. */
  readonly subject: string
  readonly withinUs: number
  readonly message: () => string
}

/** A controller waits for the commit of one fencing before the next. */
function* fencings(term: Term): Generator<Duty> {
  const state = term.history.latest
  if (state.endOffset > term.node.deliveredEnd) return
  for (const [id, { isFenced, brokerEpoch }] of state.brokers) {
    if (isFenced) continue
    const subject = `broker ${id}/${brokerEpoch}/${term.sessions.get(id)?.contactUs}`
    yield { subject, withinUs: term.sessionUs, message: () => `has not fenced the silent broker ${id}` }
  }
}

function* elections(term: Term): Generator<Duty> {
  const {
    node,
    history: { latest: state },
  } = term
  const balanceUs = node.setting('leader.imbalance.check.interval.seconds') * 1_000_000
  const balances = node.isEnabled('auto.leader.rebalance.enable')
  for (const [key, partition] of state.partitions) {
    const { topicId, leader, replicas, partitionEpoch } = partition
    if (leader === replicas[0] || (leader >= 0 && !balances)) continue
    const subject = `${key}/${partitionEpoch}`
    const isAvailable = (id: number): boolean => isReady(term, state, partition, id)
    const lacks = (whom: string) => () =>
      `has not elected ${whom} of ${state.nameOf(partition)} ${described(partition)}`
    if (leader < 0 && (term.allowsUnclean(state, topicId) ? replicas : candidatesOf(partition)).some(isAvailable)) {
      yield {
        subject,
        withinUs: node.setting('unclean.leader.election.interval.ms') * 1000,
        message: lacks('a leader'),
      }
    } else if (balances && partition.isr.includes(replicas[0]!) && isAvailable(replicas[0]!)) {
      yield { subject, withinUs: balanceUs, message: lacks('the preferred leader') }
    }
  }
}

/** A node that is alone writes no NoOp records. */
function* heartbeatOfLog({ node }: Term, endOffset: number): Generator<Duty> {
  const withinUs = node.setting('metadata.max.idle.interval.ms') * 1000
  if (withinUs > 0 && node.isInCluster)
    yield { subject: `log ${endOffset}`, withinUs, message: () => 'has appended no NoOp record' }
}
