/** The ways to make a right service wrong. A flaw returns undefined for a service to which it would do no harm. */

import type { Design, Flow, Step } from './design.ts'
import { isStatement, kindOf, standsAlone } from './steps.ts'

type Flaw = (design: Design) => Design | undefined

const hasInbox = ({ steps }: Design) => steps.some(({ kind }) => kind === 'inbox')
const endsOutsideDatabase = ({ steps }: Design) => steps.some(isStatement) && !isStatement(steps.at(-1)!)
const canRunTwice = ({ habits }: Design) => !habits.includes('fixed-port')
/** A sender of requests would not wait for as long. */
const canWait = (step: Step, design: Design) => design.input === 'consume' && standsAlone(step, design)

/** For services that handle one record after the other. */
const ofRecords: Readonly<Record<string, Flaw>> = {
  ...ofStep('no-await', standsAlone),
  ...ofStep('swallowed-error', standsAlone),
  ...ofStep('gives-up', canWait, 'tries'),
  ...ofStep('ignored-timeout', canWait, 'timeout'),
  ...ofStep('mark-first', ({ kind }) => kind === 'export'),
  ...ofStep('no-key', ({ kind }) => kind === 'call'),
  ...ofStep('random-key', ({ kind }) => kind === 'call'),
  ...ofStep('delete-first', ({ kind }) => kind === 'outbox'),
  ...ofStep('no-lock', ({ kind }, design) => kind === 'read-and-write-total' && isUnprotected(design)),
  ...ofStep(
    'no-version',
    ({ kind }, design) => kind === 'upsert' && design.hasEntities && !hasInbox(design) && canRunTwice(design),
  ),
  ...ofStep('unstored-code', ({ kind }, { hasTransaction }) => kind === 'link-to-code' && !hasTransaction),
  'in-memory': sumInMemory,
  'commit-first': (design) => ({ ...design, commit: 'manual', bug: 'commit-first' }),
  'default-price': (design) => ({ ...design, asksPrice: true, bug: 'default-price' }),
  'dual-write': (design) =>
    hasInbox(design) && endsOutsideDatabase(design) ? { ...design, bug: 'dual-write' } : undefined,
  'doubled-row': withoutInbox('append'),
  'doubled-amount': withoutInbox('add-to-order'),
  'doubled-total': withoutInbox('add-to-total', 'read-and-write-total'),
  'no-transaction': (design) =>
    hasInbox(design) && design.steps.some((step) => isStatement(step) && !kindOf(step).isIncidental)
      ? { ...design, hasTransaction: false }
      : undefined,
  'overtaken-retry': (design) =>
    design.hasEntities && endsOutsideDatabase(design) ? { ...design, onError: 'retry-topic' } : undefined,
}

export const flaws: Readonly<Record<string, Flaw>> = {
  ...Object.fromEntries(
    Object.entries(ofRecords).map(([name, flaw]): [string, Flaw] => [
      name,
      (design) => (design.flow ? undefined : flaw(design)),
    ]),
  ),
  'whole-batch': ofFlow('chunks'),
  'all-partitions': ofFlow('partitions'),
  'highest-offset': ofFlow('pool'),
  'resolved-at-stop': ofFlow('stoppable'),
}

function ofFlow(kind: Flow['kind']): Flaw {
  return (design) => (design.flow?.kind === kind ? { ...design, bug: 'flow' } : undefined)
}

/** The step survives repeats without an inbox, so only a fault between two events of an order does harm. */
function sumInMemory(design: Design): Design | undefined {
  const [sum, ...others] = design.steps.filter((step) => kindOf(step).needsInbox)
  if (!design.hasEntities || sum?.kind !== 'add-to-order' || others.length > 0) return undefined
  const steps = design.steps.filter(({ kind }) => kind !== 'inbox')
  return { ...design, steps: steps.with(steps.indexOf(sum), { ...sum, bug: 'in-memory' }) }
}

function ofStep(
  bug: NonNullable<Step['bug']>,
  fits: (step: Step, design: Design) => boolean,
  limit?: Step['limit'],
): Record<string, Flaw> {
  const flaw: Flaw = (design) => {
    const index = design.steps.findIndex((step) => fits(step, design))
    return index < 0
      ? undefined
      : { ...design, steps: design.steps.with(index, { ...design.steps[index]!, bug, limit }) }
  }
  return { [bug]: flaw }
}

function withoutInbox(...kinds: readonly string[]): Flaw {
  return (design) =>
    design.steps.some(({ kind }) => kinds.includes(kind))
      ? { ...design, steps: design.steps.filter(({ kind }) => kind !== 'inbox') }
      : undefined
}

/** The lock of another shared row could keep two transactions apart. */
function isUnprotected(design: Design): boolean {
  return (
    canRunTwice(design) && !design.steps.some(({ kind }) => ['add-to-total', 'upsert-shared', 'feed'].includes(kind))
  )
}
