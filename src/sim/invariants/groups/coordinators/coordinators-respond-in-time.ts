import { isOffsetsPartition } from '../../../model/groups/stored-group.ts'
import type { RoutedCall, Term } from '../../../model/groups/term.ts'
import type { Model } from '../../../model/model.ts'
import { innerCheck } from '../../invariant.ts'
import { findProblem, nameOf } from '../messages.ts'

export const coordinatorsRespondInTime = innerCheck<WeakMap<RoutedCall, number>>('L2 coordinators respond in time', {
  statement:
    'The leader of a partition of __consumer_offsets loads it, and fails to only if it cannot be read. A request is answered as ' +
    'soon as it is decided and committed, and at the latest after the commit timeout.',
  source: 'KIP-848',
  // Since when each pending call could have been answered.
  initial: () => new WeakMap(),
  on: {
    CoordinatorLoadFailed: (_, { node, partition, problem }, model) => {
      const term = model.groups.termsAt(node).get(partition)
      if (term === undefined) return undefined
      const isRetried =
        term.node.quietSinceUs(['disk']) >= term.startedUs &&
        term.mayHaveExpired({ sinceUs: term.startedUs, ms: READ_RETRIES_MS })
      return (
        isRetried ||
        term.node.damage.affects(partition) || {
          message: `${term.node.name} gave up loading ${partition}: ${problem}`,
          partition,
        }
      )
    },
    CoordinatorLoading: (_, { node, partition }, model) => {
      if (!isOffsetsPartition(partition)) return undefined
      const { name, replicas } = model.node(node)
      const isNew = replicas.get(partition)?.role === 'leader' && !model.groups.termsAt(node).has(partition)
      return isNew || { message: `${name} loads ${partition}, although it has not just become its leader`, partition }
    },
    NodeTick: (readySince, { node }, model) => {
      const terms = model.groups.termsAt(node)
      const led = [...model.node(node).replicas.values()].filter(
        ({ name, role }) => role === 'leader' && isOffsetsPartition(name),
      )
      const problem =
        findProblem(led, ({ name }) => problemOfLoad(model, name, terms.get(name))) ??
        findProblem(model.groups.callsAt(node), (call) => problemOfCall(readySince, call))
      return problem === undefined ? led.length > 0 || undefined : `at ${model.node(node).name}, ${problem}`
    },
  },
})

/** A coordinator tries a failed read again for at least this time. */
const READ_RETRIES_MS = 1500

/** Each record may take a read and a late timer, if the slices are small. */
function problemOfLoad({ clock }: Model, partition: string, term: Term | undefined): string | undefined {
  if (term === undefined) return `the groups of ${partition} have no coordinator, although the node leads it`
  if (term.state !== 'loading') return undefined
  const { node, replica, startedUs } = term
  const workUs = node.slackUs + replica.endOffset * node.momentUs + clock.diskBusyUs(node.id)
  return term.mustHaveExpired({ sinceUs: startedUs, ms: workUs / 1000 })
    ? `${partition} is still being loaded`
    : undefined
}

function problemOfCall(readySince: WeakMap<RoutedCall, number>, call: RoutedCall): string | undefined {
  const { term, waitsFor } = call
  if (term === undefined || !call.isAlone || (waitsFor === 'members' && term.state !== 'over')) return undefined
  const isReady =
    waitsFor !== 'commit' || term.state === 'over' || term.isCommitted(Math.max(call.needsEnd, call.awaitsEnd))
  if (isReady && !readySince.has(call)) readySince.set(call, term.nowUs)
  const deadline = isReady ? { sinceUs: readySince.get(call)!, ms: 0 } : term.commitDeadlineOf(call)
  const why = isReady ? 'nothing is left to wait for' : `the commit timeout is ${deadline.ms} ms`
  return term.mustHaveExpired(deadline) ? `${nameOf(call)} has no response, although ${why}` : undefined
}
