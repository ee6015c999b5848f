/**
 * The workload *consume, transform, produce*. The members of a group copy each record of the topic `input` to the topic
 * `output`, and commit their positions in the same transaction (KIP-447). They abort, stall, crash and leave. Each
 * committed input must have exactly one committed output.
 *
 * Operations: `work` (joins the group if necessary, then `count` polls), `leave`, and `send` and `tail`
 * (`../transactional-actor.ts`). The `transaction` of a `work` describes its first transaction; the others commit without
 * a pause. Before the final read, a new member processes what is left. Oracle: `outputs.ts`.
 */

import { Actor } from '../../actor/actor.ts'
import { readCommitted } from '../../actor/read-all.ts'
import type { MemberProfile } from '../../history/operation.ts'
import type { ActorSession, Workload } from '../../workload.ts'
import { WorkloadStuck } from '../../workload-errors.ts'
import { TransactionalActor, transactionalWorkload } from '../transactional-actor.ts'
import { Transactor } from '../transactor.ts'
import { INPUT, wrongOutputs } from './outputs.ts'
import { GROUP, planConsumeTransformProduce } from './plan.ts'
import { Transformer } from './transformer.ts'

const name = 'consume-transform-produce'

/** How long the last member may go without progress while input is left, in milliseconds. */
const IDLE_MS_MAX = 90_000
/** The timeouts of the last member, which must make progress even on slow disks. */
const LAST_MEMBER_MS = 30_000

const shared = transactionalWorkload(['work'])

export const consumeTransformProduce: Workload = {
  name,
  summary: 'A group transforms records in transactions while its members crash; each must take effect exactly once.',
  ...shared,
  operationKinds: [...shared.operationKinds, 'leave'],
  operationProblem(operation) {
    const { kind, member, topic } = operation
    if (kind === 'send' && topic !== INPUT) return { field: 'topic', expected: INPUT }
    if (kind !== 'work') return shared.operationProblem(operation)
    const isMember = member?.group === GROUP && member.pattern === undefined
    const expected = `a member of the group ${GROUP}, without a pattern`
    return isMember ? shared.operationProblem(operation) : { field: 'member', expected }
  },
  generate: planConsumeTransformProduce,
  async act(session, operations) {
    const client = new TransactionalActor(session)
    const transformer = new Transformer(session, client.actor, client.transactor)
    await client.perform(name, operations, {
      work: ({ member, transaction, count, compression }) =>
        transformer.work(member!, transaction!, count, compression),
      leave: () => transformer.leave(),
    })
    transformer.crash()
  },
  async readAll(session) {
    const joined = session.history.operations.find((operation) => operation.f === 'subscribe')
    const member = joined?.f === 'subscribe' ? joined.member : undefined
    await readCommitted({
      ...session,
      process: member === undefined ? session.process : await workOff(session, member),
    })
  },
  judge: () => [],
  judgeTransactions: wrongOutputs,
}

/** Runs the only remaining member until it has processed all input. Returns its process. */
async function workOff({ producerOptions: _, ...session }: ActorSession, joined: MemberProfile): Promise<number> {
  const { clock } = session.world
  const actor = new Actor(session)
  const transformer = new Transformer(session, actor, new Transactor(session, actor))
  const { instance: __, ...member } = { ...joined, pollMs: LAST_MEMBER_MS }
  const transaction = {
    transactionalId: 'last-transformer',
    timeoutMs: LAST_MEMBER_MS,
    pauseMs: 0,
    end: 'commit',
  } as const
  let leastLeft = Infinity
  let deadlineUs = clock.monotonicUs() + IDLE_MS_MAX * 1000
  let ends = await session.client.offsets(transformer.inputs, 'latest')
  while (leastLeft > 0) {
    if (clock.monotonicUs() > deadlineUs) {
      throw new WorkloadStuck(`The group ${member.group} has input left, but processed none in ${IDLE_MS_MAX} ms.`)
    }
    if (ends.kind === 'failed') ends = await session.client.offsets(transformer.inputs, 'latest')
    await transformer.work(member, transaction, 1)
    const left = ends.kind === 'ok' ? transformer.offsetsLeft(ends.value) : Infinity
    if (left < leastLeft) {
      leastLeft = left
      deadlineUs = clock.monotonicUs() + IDLE_MS_MAX * 1000
    }
  }
  await transformer.leave()
  return actor.process
}
