/** The results of the trials as text. */

import { columnsText } from '../../../src/render/columns.ts'
import { describeSteps } from './steps.ts'
import type { Outcome, Trial } from './trial.ts'

export interface Result {
  readonly number: number
  readonly trial: Trial
  readonly outcome: Outcome
}

const COLUMNS: Readonly<Record<string, (result: Result) => boolean>> = {
  trials: () => true,
  GONE: ({ outcome }) => outcome.gone.length > 0,
  LOST: ({ outcome }) => outcome.lost.length > 0,
  WRONG: ({ outcome }) => outcome.wrong.size > 0,
  CRASH: ({ outcome }) => outcome.crashes.length > 0,
  destroyed: ({ outcome }) => outcome.destroyed.length > 0,
  unhealed: ({ outcome }) => isUnhealed(outcome),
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

const LEGEND = `Each column counts trials. Those in capitals are failures. A trial with several damages can be in several rows.
GONE: an acknowledged record lost its last intact copy. LOST: it left the log of an undamaged node.
WRONG: a client got a wrong result. CRASH: a bug ended a node. destroyed: the damage itself left no intact copy of a record.
unhealed: every record had an intact copy, but at the end a node was down or out of sync, or a client could not read or write.
unflushed: a killed node lost records that it had never flushed, and the others gave them up, as after a power loss beyond the guarantee.
refused: a node refused to start. halted: it stopped itself later. unready: it was still starting at the end.
undeleted: deleted records were read again. led: a damaged node led a partition. whole: the damaged nodes had every record at the end.`

export function describeTrial({ prepared, damages, steps }: Trial): string {
  const described = damages.map(({ node, described }) => `node ${node}, ${described}`)
  return [prepared.stop, ...described, describeSteps(steps)].join('; ')
}

export function failuresOf({ gone, lost, wrong, crashes }: Outcome): string[] {
  return [
    ...gone.map((text) => `GONE from ${text}`),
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
    ...list('destroyed', outcome.destroyed),
    ...(isUnhealed(outcome) ? ['unhealed'] : []),
    ...list('unflushed', outcome.unflushed),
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

function isUnhealed({ destroyed, isHealed }: Outcome): boolean {
  return destroyed.length === 0 && !isHealed
}

export function summaryOf(results: readonly Result[]): string {
  const killsDuring = (what: keyof Outcome['interruptions']): number =>
    results.reduce((sum, { outcome }) => sum + outcome.interruptions[what], 0)
  return [
    table('file', results, ({ trial }) => trial.damages.map(({ fileKind }) => fileKind)),
    table('damage', results, ({ trial }) => trial.damages.map(({ kind }) => kind)),
    table('damaged nodes', results, ({ trial }) => [String(trial.damages.length)]),
    table('stop', results, ({ trial }) => [trial.prepared.stop]),
    table('', results, () => ['all']),
    `${LEGEND}\n`,
    `kills during a start: ${killsDuring('starts')}; during a repair: ${killsDuring('repairs')}\n`,
    exitsText('refused starts', results, false),
    exitsText('halts', results, true),
  ].join('\n')
}

function table(heading: string, results: readonly Result[], groupsOf: (result: Result) => string[]): string {
  const rows = [...new Set(results.flatMap(groupsOf))].sort().map((group) => {
    const own = results.filter((result) => groupsOf(result).includes(group))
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
      const cause = `${trial.damages.some(({ node }) => node === id) ? '' : 'AN INTACT NODE: '}${general}`
      trials.set(cause, [...(trials.get(cause) ?? []), number])
    }
  }
  const lines = [...trials]
    .sort((one, other) => other[1].length - one[1].length)
    .map(([cause, numbers]) => `${String(numbers.length).padStart(5)}  ${cause} (trials ${numbers.join(', ')})\n`)
  return `${heading}: ${[...trials.values()].flat().length}\n${lines.join('')}`
}
