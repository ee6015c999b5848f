/** The results of the trials as text. */

import { columnsText } from '../../../src/render/columns.ts'
import type { Outcome, Trial } from './trial.ts'

export interface Result {
  readonly number: number
  readonly trial: Trial
  readonly outcome: Outcome
}

const COLUMNS: Readonly<Record<string, (result: Result) => boolean>> = {
  trials: () => true,
  LOST: ({ outcome }) => outcome.lost.length > 0,
  WRONG: ({ outcome }) => outcome.wrong.size > 0,
  CRASH: ({ outcome }) => outcome.crashes.length > 0,
  unflushed: ({ outcome }) => outcome.unflushed.length > 0,
  refused: ({ outcome }) => outcome.exits.some(({ wasReady }) => !wasReady),
  halted: ({ outcome }) => outcome.exits.some(({ wasReady }) => wasReady),
  unready: ({ outcome }) => outcome.unready.length > 0,
  leaderless: ({ outcome }) => outcome.leaderless.length > 0,
  unreadable: ({ outcome }) => outcome.unreadable.size > 0,
  unwritable: ({ outcome }) => outcome.unwritable.size > 0,
  undeleted: ({ outcome }) => outcome.undeleted.size > 0,
  led: ({ outcome }) => outcome.led > 0,
  whole: ({ outcome }) => outcome.unrepaired.length === 0,
}

const LEGEND = `Each column counts trials. Those in capitals are failures.
LOST: an acknowledged record left an intact replica. WRONG: a client got a wrong result. CRASH: a bug ended a node.
unflushed: acknowledged records left intact replicas, as after a power loss: the only in-sync replica was killed, and lost records that it had never flushed.
refused: a node refused to start. halted: it stopped itself later. unready: it was still starting at the end.
undeleted: deleted records were read again. led: the damaged node led a partition. whole: it had every record at the end.`

export function describeTrial({ prepared, victim, damage, order, isFirstAlone, isLastLate }: Trial): string {
  const starts = `${order[0]}${isFirstAlone ? ' alone' : ''}, ${order[1]}, ${order[2]}${isLastLate ? ' late' : ''}`
  return `${prepared.stop}; node ${victim}, ${damage?.described ?? 'no damage'}; start ${starts}`
}

export function failuresOf({ lost, wrong, crashes }: Outcome): string[] {
  return [
    ...lost.map((text) => `LOST on ${text}`),
    ...[...wrong].map(([name, text]) => `WRONG in ${name}: ${text}`),
    ...crashes.map((text) => `CRASH: ${text}`),
  ]
}

/** What went badly without being a failure. */
export function remarksOf(outcome: Outcome): string[] {
  const list = (label: string, names: Iterable<string | number>): string[] =>
    [...names].length === 0 ? [] : [`${label}: ${[...names].join(', ')}`]
  return [
    ...outcome.unflushed.map((text) => `unflushed records of the only in-sync replica are lost on ${text}`),
    ...outcome.exits.map(({ id, wasReady, message }) => `node ${id} ${wasReady ? 'halted' : 'refused'}: ${message}`),
    ...list('unready', outcome.unready),
    ...list('leaderless', outcome.leaderless),
    ...list(
      'unreadable',
      [...outcome.unreadable].map(([name, why]) => `${name} (${why})`),
    ),
    ...list('unwritable', outcome.unwritable),
    ...list('undeleted', outcome.undeleted),
    ...list('not whole', outcome.unrepaired),
  ]
}

export function summaryOf(results: readonly Result[]): string {
  return [
    table('file', results, ({ trial }) => trial.damage!.fileKind),
    table('damage', results, ({ trial }) => trial.damage!.kind),
    table('stop', results, ({ trial }) => trial.prepared.stop),
    table('', results, () => 'all'),
    `${LEGEND}\n`,
    exitsText('refused starts', results, false),
    exitsText('halts', results, true),
  ].join('\n')
}

function table(heading: string, results: readonly Result[], groupOf: (result: Result) => string): string {
  const rows = [...new Set(results.map(groupOf))].sort().map((group) => {
    const own = results.filter((result) => groupOf(result) === group)
    return [group, ...Object.values(COLUMNS).map((holds) => own.filter(holds).length || '-')]
  })
  return columnsText([heading, ...Object.keys(COLUMNS)], rows)
}

/** Groups the messages that differ only in numbers and ids. */
function exitsText(heading: string, results: readonly Result[], wereReady: boolean): string {
  const trials = new Map<string, number[]>()
  for (const { number, trial, outcome } of results) {
    for (const { id, message } of outcome.exits.filter(({ wasReady }) => wasReady === wereReady)) {
      const general = message.replace(/(?<![\w-])(?=[\w-]*[A-Z])[\w-]{22}(?![\w-])/g, 'ID').replace(/\d+/g, 'N')
      const cause = `${id === trial.victim ? '' : 'AN INTACT NODE: '}${general}`
      trials.set(cause, [...(trials.get(cause) ?? []), number])
    }
  }
  const lines = [...trials]
    .sort((one, other) => other[1].length - one[1].length)
    .map(([cause, numbers]) => `${String(numbers.length).padStart(5)}  ${cause} (trials ${numbers.join(', ')})\n`)
  return `${heading}: ${[...trials.values()].flat().length}\n${lines.join('')}`
}
