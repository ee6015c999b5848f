/** Checks that a diagnosis names the flaw that was built into a service, and in the simulator its line. */

import type { Diagnosed } from './modes/search.ts'
import { type Design, RETRY_TOPIC, type Step } from './services/design.ts'
import type { Drawn } from './services/draw.ts'
import { filesOf } from './services/source.ts'
import { kindOf } from './services/steps.ts'

/** Returns the texts of which a line with the flaw has one. */
type Culprit = (design: Design) => readonly string[]

const stepsThat =
  (fits: (step: Step) => unknown): Culprit =>
  ({ steps }) =>
    steps.filter(fits).map(({ place }) => place)
const flawed = stepsThat(({ bug }) => bug)
const inbox = stepsThat(({ kind }) => kind === 'inbox')
const unguarded = stepsThat((step) => kindOf(step).needsInbox)

const expected: Readonly<Record<string, readonly [Culprit, ...mistakes: string[]]>> = {
  // Its line also catches the error, and lets a later input overtake.
  'no-await': [flawed, 'early-commit', 'swallowed-error', 'overtaking-retry'],
  'swallowed-error': [flawed, 'swallowed-error'],
  'no-key': [flawed, 'not-idempotent'],
  'random-key': [flawed, 'not-idempotent'],
  'delete-first': [() => ['delete from'], 'early-removal'],
  'no-lock': [flawed, 'race'],
  'no-version': [flawed, 'stale-write'],
  'unstored-code': [flawed, 'regenerated-value'],
  'in-memory': [flawed, 'state-in-memory'],
  'commit-first': [() => ['await commit()'], 'early-commit'],
  'default-price': [() => ['/prices/'], 'swallowed-error'],
  'dual-write': [inbox, 'dual-write'],
  'doubled-row': [unguarded, 'not-idempotent'],
  'doubled-amount': [unguarded, 'not-idempotent'],
  'doubled-total': [unguarded, 'not-idempotent'],
  'no-transaction': [inbox, 'dual-write'],
  'overtaken-retry': [() => [`send('${RETRY_TOPIC}'`], 'overtaking-retry'],
}

/** Returns what is wrong with the diagnosis, or undefined if it is right. */
export function faultOfDiagnosis({ design, flaw }: Drawn, { name, mistake, lines }: Diagnosed): string | undefined {
  const [culprit, ...mistakes] = expected[flaw ?? ''] ?? [flawed]
  if (!mistakes.some((each) => each === mistake)) return `${name}: ${mistake ?? 'no mistake'} is named`
  const source = filesOf(design)['service.cjs'].toLowerCase().split('\n')
  const isCulprit = (line: number) => culprit(design).some((text) => source[line - 1]!.includes(text.toLowerCase()))
  return lines === undefined || lines.some(isCulprit) ? undefined : `${name}: ${mistake} has the lines [${lines}]`
}
