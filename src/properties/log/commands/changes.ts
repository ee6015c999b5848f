/** What replication, clients and operators do to a log, apart from appending and reading. */

import { asDiskError } from '../../../broker/log/files.ts'
import { deleteRecords as deleteFromReplica } from '../../../broker/replication/record-deletion.ts'
import { apis } from '../../../protocol/apis.ts'
import { CLIENT } from '../../fixtures/observed-cluster.ts'
import { ensure, ensureSame } from '../../harness/property.ts'
import type { Settings } from '../../harness/setups.ts'
import { onLog, type Run, type Target } from '../log-command.ts'
import { BROKER } from '../topics.ts'

export const commit = onLog('changes', ({ held, replica }, step) => {
  const batch = step.pick(replica.batchesFrom(held.highWatermark).toReversed())
  if (batch === undefined) return
  step.say(`the high watermark becomes ${batch.header.lastOffset + 1}`)
  held.commit(batch.header.lastOffset + 1)
})

export const changeRole = onLog('changes', ({ held }, step) => {
  const role = step.pick(['leader', 'follower'] as const)!
  step.say(`become a ${role} in epoch ${held.topic.leaderEpoch + 1}`)
  held.become(role)
})

export const changeIsr = onLog('changes', ({ machine, held: { topic } }, step) => {
  step.say(`the other replica ${topic.areAllInSync ? 'leaves' : 'joins'} the ISR`)
  machine.topics.setInSync(topic, !topic.areAllInSync)
})

export const flush = onLog('reads', ({ machine, held, log }, step) => {
  step.say('flush')
  const { endOffset, cuts } = log
  const { isTruncating } = held
  const check = () =>
    ensure(log.flushedEnd >= endOffset || log.cuts !== cuts || isTruncating, 'a flush has ended too early')
  log.flush(machine.process.once('a flush', check))
})

export const truncate = onLog('changes', (target, step) => {
  const { held, log, replica } = target
  const offset = step.integer(held.highWatermark, log.endOffset)
  const endOffset = Math.max(log.startOffset, replica.batchAt(offset)?.header.baseOffset ?? offset)
  step.say(`follow a new leader, and truncate to ${offset}`)
  cut(target, () => log.truncate(offset), endOffset)
})

export const beginAgain = onLog('changes', (target, step) => {
  const { log, replica } = target
  const uncommitted = replica.batchesFrom(target.held.highWatermark).map(({ header }) => header.lastOffset + 1)
  const offset = step.pick(step.oneIn(2) ? uncommitted : []) ?? log.endOffset + step.integer(1, 3)
  step.say(`follow a leader whose log starts at ${offset}`)
  Object.assign(replica.log!, { startOffset: Math.max(replica.log!.startOffset, offset) })
  cut(target, () => log.beginAt(offset), offset)
})

function cut(
  { machine: { process }, held, log, replica }: Target,
  start: () => Promise<void>,
  endOffset: number,
): void {
  held.become('follower')
  held.isTruncating = true
  const ended = () => {
    held.isTruncating = false
    held.topic.highWatermark = Math.max(log.startOffset, Math.min(held.highWatermark, log.endOffset))
  }
  process.whenSettled(
    'a truncation',
    start().finally(ended),
    () => {
      ensureSame('the end after the truncation', log.endOffset, endOffset)
      ensure((log.epochs.entries.at(-1)?.startOffset ?? -1) < endOffset, 'a leader epoch without records is left')
    },
    (error) => ensure(asDiskError(error) && replica.node.hasDiskFailed, `the truncation fails: ${error}`),
  )
}

export const deleteRecords = onLog('changes', ({ machine: { model, process, context }, held, log }, step) => {
  const offset = step.integer(log.startOffset, held.highWatermark)
  step.say(`delete the records below ${offset}`)
  const { name, leaderEpoch } = held.topic
  const bodyWith = (fields: object) => ({ topics: [{ name, partitions: [{ partitionIndex: 0, ...fields }] }] })
  const sender = { connection: 1, correlationId: 1, client: CLIENT, clientId: null, atUs: model.nowUs }
  const request = { ...sender, server: BROKER, api: apis.deleteRecords, version: 2, body: bodyWith({ offset }) }
  const isCurrent = () => process.isServing && held.topic.leaderEpoch === leaderEpoch
  model.applyRequest(request)
  deleteFromReplica(
    { replica: held, offset, directory: process.directory, steps: context.rules.replication.deletionSteps, isCurrent },
    process.once('a deletion', (outcome) => {
      if ('lowWatermark' in outcome && isCurrent())
        model.applyResponse({ request, body: bodyWith({ ...outcome, errorCode: 0 }) })
    }),
  )
})

const CHANGES: Settings[] = [
  ...['compact', 'delete', 'compact,delete'].map((policy) => ({ 'cleanup.policy': policy })),
  ...[
    { 'flush.ms': 5 },
    { 'flush.messages': 2 },
    { 'segment.bytes': 640 },
    { 'index.interval.bytes': 0 },
    { 'retention.ms': 50 },
  ],
]

export const configure = onLog('changes', ({ machine, held, log }, step) => {
  const settings = step.pick(CHANGES)!
  step.say(`set ${JSON.stringify(settings)}`)
  machine.topics.configure(held.topic, settings)
  const config = machine.process.configOf(held.topic)
  log.configure(config)
  ensure(log.config === config, 'the log keeps its old settings')
})

export const recreateTopic = onLog('changes', ({ machine, held }, step) => {
  step.say('delete the topic, and create it again')
  machine.process.remove(held)
  machine.topics.create(held.topic.name, machine.setup.topic)
})

export const createTopic: Run = (machine, step) =>
  machine.act(() => {
    const name = step.pick(['A', 'b'])!
    if (machine.topics.has(name)) return
    step.say(`create the topic ${name}`)
    machine.topics.create(name, machine.setup.topic)
    machine.process.createMissing()
    if (!machine.isServing) return
    const rival = machine.setup.isWindows && name === 'A' && machine.process.held.has('a') ? 'a-0' : undefined
    ensureSame('the other log in its directory', machine.process.directory.rivalOf(`${name}-0`), rival)
  })
