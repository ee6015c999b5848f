/** The rounds that end the process at a site. */

import { pause } from '../../../../cluster/polling.ts'
import { holdMsFor } from '../../processes/output-hold.ts'
import { namesOf } from '../ledger.ts'
import type { RoundFault } from '../service-test.ts'
import type { Trap } from '../sites/sites.ts'
import { openEntities } from './between-events.ts'
import type { Round } from './round.ts'

/** A burst begins this many ms before an auto-commit is due, and has this many inputs at this interval. */
const BURST = { leadMs: 300, inputs: 150, everyMs: 3 } as const
/** A held commit only has to let the service run ahead. */
const COMMIT_HOLD_MS = 1000

export async function killAt(round: Round, of: 'request' | 'response'): Promise<void> {
  const { service } = round
  const { kind } = round.planned.at!
  const api = round.api
  const fault = { kind: 'process-kill', ...(api && (of === 'request' ? { before: api } : { after: api })) } as const
  const what =
    of === 'request'
      ? 'it never leaves'
      : `it is ${kind === 'response' ? 'received' : 'executed, and its response is lost'}`
  const needsBurst =
    kind === 'commit' && of === 'response' && service.test.check !== undefined && service.test.inputs.length > 0
  const endsInput = of === 'response' && (kind === 'commit' || kind === 'response')
  const laterEvents = endsInput ? await openEntities(round) : []
  if (needsBurst) await awaitAutoCommit(round)
  const onSprung = () => round.program.processes.kill(true)
  const trap = await round.trap(what, fault, { of, onSprung }, needsBurst ? (armed) => burst(round, armed) : undefined)
  if (kind === 'response') trap?.end('release')
  await service.send(laterEvents)
  // A consumer that starts at the end of its topic loses these.
  if (trap !== undefined) await service.feed(1)
}

export async function holdAndKill(round: Round): Promise<void> {
  const { service } = round
  const { activity } = round.program
  const { kind, subject } = round.planned.at!
  const forMs = kind === 'commit' ? COMMIT_HOLD_MS : holdMsFor(round.pace.commitMs)
  const fault: RoundFault =
    kind === 'send' ? { kind: 'hold-output', forMs, topics: [subject] } : { kind: 'held-call', forMs }
  let life = activity.lifeOf(1)
  const onSprung = () => {
    life = activity.lifeOf(1)
  }
  const first = service.ledger.inputs.length
  if (!(await round.trap('it is held, as by a slow server', fault, { of: 'request', isLasting: true, onSprung })))
    return
  const hasExited = () => activity.lifeOf(1) !== life || life.problem !== undefined
  const early = () =>
    service.ledger.inputs
      .slice(first)
      .filter((input) => service.effects.isCommitted(input) && service.effects.mayLack(input))
  // In a saga, the commit of an input says nothing about a later service.
  const commitsAtMs = activity.committedAtMs
  const hasMovedOn = () => service.programs.length === 1 || activity.committedAtMs > commitsAtMs
  const isOver = () => (early().length > 0 && hasMovedOn()) || hasExited()
  const dueMs = service.timeline.nowMs + forMs
  // Some services commit a record only when later ones arrive.
  if (!(await round.until(forMs / 6, isOver))) await service.feed()
  await round.until((5 * forMs) / 6, isOver)
  if (early().length > 0)
    service.timeline.add(
      'samsa',
      `finds ${namesOf(early())} ${service.effects.doneWord(early()[0]!)}, but without output`,
    )
  if (!hasExited() && !round.isOver) round.program.processes.kill(true)
  // A busy machine prolongs the hold, and the service need not outlast that.
  activity.exits = activity.exits.filter(({ atMs }) => atMs <= dueMs)
}

export async function stop(round: Round): Promise<void> {
  const { processes } = round.program
  const { at } = round.planned
  if (at === undefined) {
    await round.service.feed()
    await processes.strike({ kind: 'clean-restart' })
    return void round.faults.push({ kind: 'clean-restart' })
  }
  const api = round.api
  let stopping: Promise<void> | undefined
  const onSprung = (trap: Trap) => {
    stopping = processes.strike({ kind: 'clean-restart' }).finally(() => trap.end('release'))
  }
  await round.trap(
    'SIGTERM comes while it is on its way',
    { kind: 'clean-restart', ...(api && { before: api }) },
    { of: 'request', onSprung },
  )
  await stopping
}

/** An effect that no relay sees cannot be held. Instead, a burst just before an auto-commit keeps a background worker behind. */
async function awaitAutoCommit(round: Round): Promise<void> {
  const { service } = round
  const { timeline } = service
  const first = await nextCommitMs(round)
  const second = await nextCommitMs(round)
  // Auto-commit follows real time.
  const dueMs = second + (second - first) - BURST.leadMs
  await round.until(dueMs - timeline.nowMs, () => timeline.nowMs >= dueMs)
}

async function burst(round: Round, trap: Trap): Promise<void> {
  const { timeline, feeder, ledger, effects } = round.service
  timeline.add('samsa', 'writes a burst of inputs')
  const end = ledger.inputs.length + BURST.inputs
  while (ledger.inputs.length < end && !trap.isSprung) {
    const batch = await feeder.prepare(10)
    await Promise.all([feeder.send(feeder.takeDue(batch, effects.isCommitted)), pause(batch.length * BURST.everyMs)])
  }
}

async function nextCommitMs(round: Round): Promise<number> {
  const { service } = round
  await round.awaitCommits(await service.feed())
  return round.program.activity.committedAtMs
}
