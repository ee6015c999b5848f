/**
 * The workload *job queue*. Members of share groups accept, release and reject jobs, some of which come in transactions.
 * `grow` gives a topic one partition more than the plan does, and sends `count` jobs there.
 *
 * The history has the sends and the final read. The simulator's invariants judge the deliveries (`sim/invariants/queues`),
 * because a client cannot see which leader made them. At the end, every group must work off its lag.
 */

import { sleep } from '../../world/sleep.ts'
import { keyOf } from '../actor/actor.ts'
import { readCommitted } from '../actor/read-all.ts'
import { partitionsOf } from '../choices/topic-choices.ts'
import { positionsLost } from '../oracles/positions-lost.ts'
import { TransactionalActor, transactionalWorkload } from '../transactions/transactional-actor.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'
import { WorkloadStuck } from '../workload-errors.ts'
import { deleteGroup, describeLags, findCoordinators, forget, type Lag, rewind } from './administration.ts'
import { FormerMember } from './former-member.ts'
import { groupOf, shareGroups } from './groups.ts'
import { planJobQueue } from './plan.ts'
import { PROBE_MS_MAX } from './probes/probe.ts'
import { openProbes, probeKinds } from './probes/probes.ts'
import { LOCK_MS_MAX, Worker } from './worker.ts'

const name = 'job-queue'
const ofWriters = transactionalWorkload([])
const resetKinds = ['rewind', 'forget', 'delete-group']
/** The operations of the members and administrators of groups. */
export const groupKinds = [
  ...['work', 'stall', 'renew', 'crash', 'leave', 'linger', 'prepare', 'describe'],
  ...resetKinds,
  ...probeKinds,
]
/** How long a group may go without progress once all faults are healed, in milliseconds. */
const STANDSTILL_MS_MAX = 120_000
const RETRY_MS = 200
const RESET_RETRY_MS = 700

export const jobQueue: Workload = {
  name,
  summary: 'Members of share groups accept, release and reject jobs, while some are slow or crash.',
  ...ofWriters,
  operationKinds: [...ofWriters.operationKinds, 'grow', ...groupKinds],
  operationProblem(operation) {
    if (operation.kind === 'grow' && operation.topic === '') return { field: 'topic', expected: 'the topic to grow' }
    if (!groupKinds.includes(operation.kind) || shareGroups.has(groupOf(operation.actor)))
      return ofWriters.operationProblem(operation)
    return { field: 'actor', expected: `a group (${[...shareGroups.keys()].join(', ')}), a hyphen and a name` }
  },
  idleMs: (operations) =>
    ofWriters.idleMs(operations) +
    RESET_RETRY_MS * operations.reduce((sum, { kind, count }) => sum + (resetKinds.includes(kind) ? count : 0), 0) +
    2 * PROBE_MS_MAX * operations.filter(({ kind }) => probeKinds.includes(kind)).length +
    2 * LOCK_MS_MAX * operations.filter(({ kind }) => kind === 'stall' || kind === 'renew').length,
  generate: planJobQueue,
  async act(session, operations) {
    const group = groupOf(operations[0]?.actor ?? '')
    const worker = new Worker(session, group)
    const former = new FormerMember(session, group)
    const probes = openProbes(session, group)
    const leave = (): Promise<void> => {
      former.close()
      return worker.leave()
    }
    const repeated =
      (reset: typeof rewind) =>
      async ({ count }: PlannedOperation) => {
        for (let attempt = 1; !(await reset(session, group)) && attempt < count; attempt++) {
          await sleep(session.world, RESET_RETRY_MS)
          await former.reopen()
        }
      }
    const addedTo = (topic: string): number => session.topics.find((each) => each.name === topic)?.partitions ?? 0
    const steps = operations.flatMap((each) =>
      each.kind === 'grow' ? [each, { ...each, kind: 'send', partition: addedTo(each.topic) }] : [each],
    )
    await new TransactionalActor(session).perform(name, steps, {
      grow: ({ topic }) => session.client.createPartitions(topic, addedTo(topic) + 1),
      work: (operation) => worker.work(operation),
      stall: (operation) => worker.hold(operation, false),
      renew: (operation) => worker.hold(operation, true),
      crash: (operation) => worker.crash(operation),
      leave,
      linger: (operation) => former.linger(operation),
      prepare: () => findCoordinators(session, group),
      describe: () => describeLags(session, group),
      rewind: repeated(rewind),
      forget: repeated(forget),
      'delete-group': repeated(deleteGroup),
      ...probes.performers,
    })
    probes.close()
    await leave()
  },
  async readAll(session) {
    await readCommitted(session)
    await Promise.all([...shareGroups.keys()].map((group) => drain(session, group)))
  },
  judge: positionsLost,
}

/**
 * Works until the group has no lag, and has offsets in at least `partitionsMin` partitions. It makes progress whenever the lag of any
 * partition is lower than before. The sum would not show that, because partitions appear in the description one after another.
 * @throws {WorkloadStuck}
 */
export async function drain(session: ActorSession, group: string, partitionsMin = 0): Promise<void> {
  const { world, topics } = session
  const worker = new Worker(session, group)
  const lowest = new Map<string, number>()
  let progressUs = world.clock.monotonicUs()
  for (;;) {
    const lags = await describeLags(session, group)
    const behind = lags !== undefined && lags.length >= partitionsMin ? lags.filter(({ lag }) => lag !== 0) : undefined
    if (behind?.length === 0) return worker.leave()
    for (const { lag, ...partition } of lags ?? []) {
      if (lag < 0 || lag >= (lowest.get(keyOf(partition)) ?? Infinity)) continue
      lowest.set(keyOf(partition), lag)
      progressUs = world.clock.monotonicUs()
    }
    if (world.clock.monotonicUs() - progressUs > STANDSTILL_MS_MAX * 1000) {
      const readsCommitted = shareGroups.get(group)?.['share.isolation.level'] === 'read_committed'
      if (readsCommitted && behind !== undefined && (await areAtHangingTransactions(session, behind)))
        return worker.leave()
      const shown = lags?.map(({ lag }) => lag).join(', ') ?? 'unknown'
      throw new WorkloadStuck(
        `The share group ${group} makes no progress (lags: ${shown}), although all faults are healed.`,
      )
    }
    await (lags === undefined ? sleep(world, RETRY_MS) : worker.work({ id: 0, count: 2 + partitionsOf(topics).length }))
  }
}

/** Whether each partition has only the records left that a hanging transaction holds back. */
async function areAtHangingTransactions({ client, mayHangAt }: ActorSession, behind: readonly Lag[]): Promise<boolean> {
  const ends = await client.offsets(behind, 'latest')
  if (ends.kind !== 'ok') return false
  return behind.every((one) => {
    const { offset } = ends.value.find((each) => keyOf(each) === keyOf(one))!
    return one.lag > 0 && mayHangAt?.(one, offset - one.lag) === true
  })
}
