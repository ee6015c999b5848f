/** The ways to make a right service wrong. A flaw returns undefined for a service to which it would do no harm. */

import type { Design, Step } from './design.ts'
import { isStatement, kindOf } from './steps.ts'

type Flaw = (design: Design) => Design | undefined

const hasInbox = ({ steps }: Design) => steps.some(({ kind }) => kind === 'inbox')
const endsOutsideDatabase = ({ steps }: Design) => steps.some(isStatement) && !isStatement(steps.at(-1)!)
const canRunTwice = ({ habits }: Design) => !habits.includes('fixed-port')
const standsAlone = (step: Step, { hasTransaction }: Design) =>
  !kindOf(step).isIncidental && !(hasTransaction && isStatement(step))

export const flaws: Readonly<Record<string, Flaw>> = {
  ...ofStep('no-await', standsAlone),
  ...ofStep('swallowed-error', standsAlone),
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

/** The step survives repeats without an inbox, so only a fault between two events of an order does harm. */
function sumInMemory(design: Design): Design | undefined {
  const [sum, ...others] = design.steps.filter((step) => kindOf(step).needsInbox)
  if (!design.hasEntities || sum?.kind !== 'add-to-order' || others.length > 0) return undefined
  const steps = design.steps.filter(({ kind }) => kind !== 'inbox')
  return { ...design, steps: steps.with(steps.indexOf(sum), { ...sum, bug: 'in-memory' }) }
}

function ofStep(bug: NonNullable<Step['bug']>, fits: (step: Step, design: Design) => boolean): Record<string, Flaw> {
  const flaw: Flaw = (design) => {
    const index = design.steps.findIndex((step) => fits(step, design))
    return index < 0 ? undefined : { ...design, steps: design.steps.with(index, { ...design.steps[index]!, bug }) }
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
