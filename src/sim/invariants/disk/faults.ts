import type { Diagnosis } from '../../../broker/observe/events.ts'
import { releasedBy } from '../../../workloads/checker/releases.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import { guarantee, innerCheck, type Outcome } from '../invariant.ts'

export const brokerStarts = guarantee('the broker starts on what it left', {
  statement: 'A broker starts on whatever a crash has left in its directory.',
  source: 'durability contract',
  scope: 'node',
  ProcessReady: () => true,
  ProcessFailed: (_, { cause, message }) => (cause === 'other' ? message : undefined),
})

/** The state says whether the broker refuses records. */
export const survivesFullDisk = guarantee<{ isFull: boolean }>('a full disk ends no broker', {
  statement:
    'A broker with a full disk keeps running and can stop cleanly, because it is needed to free space. It holds a reserve for that whenever it accepts records.',
  source: 'docs/internals/decisions/0018-room-in-reserve.md',
  scope: 'process',
  initial: () => ({ isFull: false }),
  DiskFilled(state, { node }, model) {
    state.isFull = true
    return model.node(node).mayBlameDisk() || 'the broker refuses records, but its disk is not full'
  },
  DiskHasRoom: (state, fact, model) => checkReserve(Object.assign(state, { isFull: false }), fact, model),
  ProcessReady: checkReserve,
  NodeTick: checkReserve,
  ProcessFailed: (_, { cause, message }) => (cause === 'full-disk' ? message : undefined),
})

function checkReserve({ isFull }: { isFull: boolean }, fact: AtNode, model: Model): Outcome {
  const node = model.node(fact.node)
  if (isFull || node.setting('internal.disk.reserve.bytes') === 0) return undefined
  return node.hasReserve || 'the broker accepts records without a reserve of disk space'
}

/** A recovery that a crash interrupted may have truncated the log without reporting it, so the state counts the starts. */
export const lossIsNoticed = guarantee<{ starts: number }>('S1 loss is noticed', {
  statement:
    'A corrupted log may lose durable records, but its recovery reports the truncation. A read of a damaged batch fails, and is logged.',
  source: 'durability contract',
  scope: 'node',
  survivesDamage: true,
  initial: () => ({ starts: 0 }),
  BrokerStarting: (state) => void state.starts++,
  ProcessReady: (state) => void Object.assign(state, { starts: 0 }),
  LogLoaded({ starts }, { replica, startOffset, endOffset, truncatedBytes }) {
    if (!replica.node.damage.affects(replica.name) || starts > 1) return
    if (truncatedBytes > 0 || (endOffset >= replica.durableEnd && startOffset <= replica.startOffset)) return true
    const message = `${replica.name} had durably stored [${replica.startOffset}, ${replica.durableEnd}) but was loaded with [${startOffset}, ${endOffset}), and no truncation was reported`
    return { message, offset: endOffset }
  },
  LogRestored(_, { partition, outcome }) {
    if (!('field' in outcome)) return undefined
    const { offset, field, result, isLogged } = outcome
    if (result === 'CORRUPT' && isLogged) return true
    const what = typeof result === 'number' ? `returns ${result} bytes and no error` : `fails with ${result}`
    const message = `a copy of ${partition} has a damaged ${field} at offset ${offset}, and a read there ${what}, ${isLogged ? 'with' : 'without'} a log line`
    return { message, partition, offset }
  },
})

/** A broker that halts, retries or repairs a file can hide a bug, because the cluster tolerates all of that. */
export const problemsHaveACause = innerCheck<Map<number, number>>('S20 problems have a cause', {
  statement:
    'A broker halts only after a disk error, a metadata record that it cannot apply, or its registration timeout. It reports a disk problem, the remains of a crash or corrupt data only if there are any.',
  source: 'durability contract; Kafka documentation, initial.broker.registration.timeout.ms',
  readsFiles: false,
  // When each node that is not ready yet began to start.
  initial: () => new Map(),
  BrokerStarting: (startedUs, { node }, { nowUs }) => void startedUs.set(node, nowUs),
  ProcessReady: (startedUs, { node }) => void startedUs.delete(node),
  ProcessHalted(startedUs, { node: id, message, isDiskError }, model) {
    const node = model.node(id)
    if (model.isExcused('files with a flipped bit', node.rot.isInFilesOf())) return undefined
    const hasFailed = node.mayBlameDisk() && model.clock.diskFailedUs(id) >= node.previousEndUs
    if (isDiskError) return hasFailed || `${node.name} halts, although its disk works: ${message}`
    const timeoutUs = node.setting('initial.broker.registration.timeout.ms') * 1000
    const hasTimedOut = node.mayHaveWaited(startedUs.get(id) ?? Infinity, timeoutUs)
    return hasTimedOut || `${node.name} halts without a cause: ${message}`
  },
  ProblemLogged(_, { node: id, cause, partition, offset, message: line }, model) {
    const node = model.node(id)
    if (isConfirmed(node, cause, partition) || (cause === 'corruption' && followsRot(node, partition))) return true
    if (cause === 'loss' && hasLostRecords(node, partition, offset)) return true
    if (model.isExcused('files with a flipped bit', cause !== 'corruption' && node.rot.isInFilesOf(partition)))
      return undefined
    const message = `${node.name} reports a problem that nothing has caused: ${line}`
    return partition === undefined ? message : { message, partition }
  },
})

/** Corruption is damage, which the model excuses for the partition that it affects. */
function isConfirmed(node: Node, cause: Diagnosis['cause'], partition: string | undefined): boolean {
  if (cause === 'disk') return node.mayBlameDisk()
  if (cause === 'corruption' && partition !== undefined) return node.rot.mayHaveDamaged(partition)
  if (node.rot.hasOccurred && (cause === 'corruption' || cause === 'crash')) return true
  if (cause === 'configuration') return node.listsOnlyItself
  // A stop on a full disk leaves the same files as a crash.
  return cause === 'crash' && (node.wasFullSince(node.repairedUs) || !['clean', 'none'].includes(node.lastEnd))
}

/** A single replica may lose committed records in a power loss. A follower that a move is adding may have copied them. */
function hasLostRecords({ replicas }: Node, partition = '', offset = -1): boolean {
  const losses = releasedBy(replicas.get(partition)?.log?.releases ?? [], 'power-loss')
  return losses.some(({ fromOffset, endOffset }) => fromOffset <= offset && offset < endOffset)
}

/** A follower reports the damage that its leader cannot read past. The leadership may have moved since the response. */
function followsRot({ replicas }: Node, partition = ''): boolean {
  const replica = replicas.get(partition)
  const hasLed = (other: Pick<Replica, 'epochsLed'>): boolean => other.epochsLed.has(replica!.leaderEpoch)
  return replica?.log?.replicas.some((other) => hasLed(other) && other.node.rot.mayHaveDamaged(partition)) === true
}

export const backups = innerCheck('S20 only usable metadata is loaded', {
  statement:
    "A node starts on a copy of another node's metadata with all of its records. If the copy is damaged, foreign or from a later version, the node refuses to start and says why.",
  source: 'KIP-630; KIP-631; KIP-778; KIP-853',
  BackupRestored: (_, { node, defect: { summary, refusal }, completeTo, outcome }) => {
    const backup = `a backup of node ${node} ${summary}`
    if ('error' in outcome) {
      if (refusal === undefined) return `${backup} does not start: ${outcome.error}`
      const missing = refusal.find((text) => !outcome.error.includes(text))
      return missing === undefined || `the error for ${backup} does not mention "${missing}": ${outcome.error}`
    }
    if (refusal !== undefined) return `${backup} starts`
    if (outcome.appliedEnd >= completeTo) return true
    return `${backup} starts with the metadata below offset ${outcome.appliedEnd}, but had that below ${completeTo}`
  },
})
