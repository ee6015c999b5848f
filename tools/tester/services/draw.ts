/** Draws services. Those with an even index are right by construction, and each other one is a right one with one flaw. */

import fc from 'fast-check'
import { type Design, habits, type Step } from './design.ts'
import { flaws } from './flaws.ts'
import { isStatement, kindOf, stepKinds, stepsTo } from './steps.ts'

export interface Drawn {
  readonly design: Design
  /** A key of `flaws`. */
  readonly flaw?: string
}

/** Many of these contain a word that suggests bookkeeping, such as "tries", "lock", "version", "ms" or "migration". */
const PLACES = 'invoices payments ledger entries countries blocked claims items conversion immigration_cases terrors'
const COLUMNS = 'total euros visits entries countries blocked claims items conversion rapid seat candidate'
const COMMENTS = ['', '', "-- don't repeat this\n", "/* the order's share */ ", '/* SELECT only */ ']
/** The time of a search grows with its sites, so most services are small. */
const STEP_COUNTS = [1, 1, 1, 2, 2, 2, 3]

const wordOf = (words: string) => fc.constantFrom(...words.split(' '))
const oneIn = (count: number) => fc.nat(count - 1).map((drawn) => drawn === 0)

const spelling = fc.record({
  isLowerCase: oneIn(2),
  isQuoted: oneIn(3),
  hasSchema: oneIn(3),
  comment: fc.constantFrom(...COMMENTS),
  within: fc.constantFrom('nothing', 'nothing', 'cte', 'function'),
})

function stepOf(kinds: readonly string[], places: string): fc.Arbitrary<Step> {
  return fc.record({ kind: fc.constantFrom(...kinds), place: wordOf(places), column: wordOf(COLUMNS), spelling })
}

const kinds = Object.keys(stepKinds).filter((kind) => kind !== 'inbox')
/** Without these weights, most services would have an inbox, and few would call or send. */
const work = stepOf([...kinds, 'insert', 'upsert', 'outbox', 'call', 'call', 'send', 'send'], PLACES)

const rightDesign: fc.Arbitrary<Design> = fc
  .record({
    input: fc.constantFrom('consume', 'consume', 'consume', 'serve', 'serve'),
    hasEntities: oneIn(3),
    asksPrice: oneIn(4),
    steps: fc.constantFrom(...STEP_COUNTS).chain((count) =>
      fc.uniqueArray(work, {
        minLength: count,
        maxLength: count,
        comparator: (a, b) => a.kind === b.kind || a.place === b.place,
      }),
    ),
    inbox: stepOf(['inbox'], 'inbox processed_events seen'),
    prefersInbox: oneIn(8),
    hasTransaction: oneIn(4),
    commit: fc.constantFrom('automatic', 'manual'),
    onError: fc.constantFrom('exit', 'retry', 'retry-topic'),
    habits: fc.subarray([...habits], { maxLength: 3 }),
  })
  .map(({ inbox, prefersInbox, steps, ...drawn }): Design => {
    const statements = steps.filter(isStatement)
    const hasInbox = statements.some((step) => prefersInbox || kindOf(step).needsInbox)
    const block = hasInbox ? [inbox, ...statements] : statements
    const design = {
      ...drawn,
      steps: steps.flatMap((step) => (step === statements[0] ? block : isStatement(step) ? [] : step)),
      hasTransaction: hasInbox || (drawn.hasTransaction && statements.length > 0),
    }
    return drawn.input === 'serve' ? asServer(design) : design
  })
  .filter(isRight)

function withFlaw(flaw: string): fc.Arbitrary<Drawn> {
  return fc.record({
    flaw: fc.constant(flaw),
    design: rightDesign.map(flaws[flaw]!).filter((design) => design !== undefined),
  })
}

/** A service depends only on the seed and its index. No flaw is repeated before all others have occurred. */
export function drawServices(seed: number, count: number): readonly Drawn[] {
  const names = Object.keys(flaws)
  const series = fc
    .shuffledSubarray(names, { minLength: names.length })
    .chain((shuffled) =>
      fc.tuple(
        ...shuffled.flatMap((flaw): fc.Arbitrary<Drawn>[] => [fc.record({ design: rightDesign }), withFlaw(flaw)]),
      ),
    )
  const numRuns = Math.ceil(count / (2 * names.length))
  return fc.sample(series, { seed, numRuns, unbiased: true }).flat().slice(0, count)
}

/** Requests have no order, no session and no retry topic. */
function asServer(design: Design): Design {
  const own = design.habits.filter((habit) => habit !== 'fixed-port' && habit !== 'exit-when-expired')
  return { ...design, hasEntities: false, habits: own, onError: design.onError === 'exit' ? 'exit' : 'retry' }
}

function isRight({ input, steps, hasEntities, onError }: Design): boolean {
  const usesKafka = input === 'consume' || stepsTo('topic', steps).length > 0
  const needsOrder = hasEntities && stepsTo('table', steps).length < steps.length
  return usesKafka && steps.some((step) => !kindOf(step).isIncidental) && !(needsOrder && onError === 'retry-topic')
}
