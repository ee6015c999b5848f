/** Writes what the processes of a recorded run do into its timeline. */

import { stripVTControlCharacters } from 'node:util'
import { secrets } from '../../../real/secrets/secrets.ts'
import { LogReader, patternOf } from '../../../render/log-reader.ts'
import type { Line } from '../../../sim/story/entry.ts'
import type { Timeline } from '../../../sim/story/timeline.ts'
import { type ApplicationCode, framesIn } from '../code/application-code.ts'
import type { Call } from '../run/effects.ts'
import type { Exit } from '../run/incarnation.ts'
import { changesBetween, type Snapshot, snapshotOf, summaryOf } from './outside-changes.ts'
import type { ProcessLineType } from './process-story.ts'

const LINE_LENGTH_MAX = 400
const DETAILS_MAX = 30
const CAUSES_MAX = 3

export class ProcessJournal {
  readonly #timeline: Timeline
  readonly #code: ApplicationCode
  readonly #outside: unknown
  /** By instance: the polls that it has made since its last other line, and how many repeats are not shown. */
  readonly #polls = new Map<string, { readonly shown: Set<string>; repeats: number }>()
  readonly #readers = new Map<string, LogReader>()
  #snapshot: Snapshot

  constructor(timeline: Timeline, code: ApplicationCode, outside: unknown) {
    this.#timeline = timeline
    this.#code = code
    this.#outside = outside
    this.#snapshot = snapshotOf(outside)
  }

  add(instance: string, type: ProcessLineType, line: string | Line): void {
    if (type !== 'Log') {
      this.#addRepeats(instance)
      this.#polls.delete(instance)
    }
    this.#write(instance, type, line)
  }

  /** Adds a statement that has changed nothing, unless the instance is repeating it. */
  addPoll(instance: string, key: string, what: () => string): void {
    const polls = this.#polls.getOrInsertComputed(instance, () => ({ shown: new Set(), repeats: 0 }))
    if (polls.shown.has(key)) polls.repeats++
    else {
      this.#addRepeats(instance)
      polls.shown.add(key)
      this.#write(instance, 'Effect', what())
    }
  }

  #addRepeats(instance: string): void {
    const polls = this.#polls.get(instance)
    if (polls === undefined || polls.repeats === 0) return
    const statements = polls.repeats === 1 ? 'a statement' : `${polls.repeats} statements`
    this.#write(instance, 'Effect', `has repeated ${statements} without changing anything`)
    polls.repeats = 0
  }

  #write(instance: string, type: ProcessLineType, given: string | Line): void {
    const line = typeof given === 'string' ? { what: given } : given
    const what = line.what.length > LINE_LENGTH_MAX ? `${line.what.slice(0, LINE_LENGTH_MAX)}…` : line.what
    // A rebalance fails requests in every healthy group.
    const hasFailed = line.error !== undefined && type !== 'Rebalance'
    const problem = hasFailed ? ({ severity: 'warning', pattern: patternOf(what) } as const) : {}
    this.#timeline.add(instance, { ...line, ...problem, what }, type)
  }

  addOutput(instance: string, text: string): void {
    const reader = this.#readers.getOrInsertComputed(instance, () => new LogReader({ keepsFrames: false }))
    for (const [at, line] of secrets.hideInOutput(stripVTControlCharacters(text)).split('\n').entries()) {
      const message = reader.read(line, at > 0)
      if (message !== undefined)
        this.add(instance, 'Log', {
          ...message,
          what: `logs: ${message.what}`,
          ...(message.severity === 'error' && this.#errorAt(text)),
        })
    }
  }

  /** A logger may have written the stack trace as JSON. */
  #errorAt(text: string): Pick<Line, 'errorAt'> {
    const [errorAt] = this.#code.linesOf(framesIn(text.replace(/\\n(?= +at )/g, '\n').replaceAll('\\\\', '\\')))
    return errorAt === undefined ? {} : { errorAt }
  }

  addExit(instance: string, exit: Exit): void {
    this.#readers.get(instance)?.restart()
    this.add(instance, 'Exit', {
      ...problemLine(describeExit(exit, this.#code)),
      exitCode: exit.code,
      ...this.#errorAt(String(Object(exit.detail).stack)),
    })
  }

  /** Adds an error that a listener on `process` has handled, perhaps without logging it. */
  addHandledError(instance: string, error: unknown, event: string): void {
    const line = problemLine(`continues after an ${event}: ${describeError(error, this.#code)}`)
    this.add(instance, 'Error', { ...line, severity: 'error' })
  }

  /** Adds where the run has ended: whether the groups have read everything, and what is outside. */
  addState(lags: readonly string[]): void {
    for (const instance of this.#polls.keys()) this.#addRepeats(instance)
    for (const lag of lags) this.add('cluster', 'State', lag)
    if (this.#outside !== undefined) this.add('outside', 'State', `is ${summaryOf(this.#outside)}`)
  }

  addEffect(instance: string, { name, request, stack = '' }: Call, outcome: string | undefined): void {
    const before = this.#snapshot
    this.#snapshot = snapshotOf(this.#outside)
    const place = this.#code.ownPlaceIn(stack)
    const results = [outcome ?? '', changesBetween(before, this.#snapshot)].filter((part) => part !== '')
    const call = request === undefined ? name : `${request.replace(' ', ` ${name}`)}`
    const what = `calls ${call}${place === undefined ? '' : ` at ${place}`}`
    this.add(instance, 'Effect', results.length === 0 ? what : `${what}: ${results.join('; ')}`)
  }
}

function problemLine(text: string): Line {
  const [what = '', ...rest] = text.split('\n').filter((line) => line.trim() !== '')
  return { what, pattern: patternOf(what), details: rest.slice(0, DETAILS_MAX) }
}

/** An error with its causes, each of which begins a line. */
function describeError(error: unknown, code: ApplicationCode, depth = 0): string {
  if (!(error instanceof Error)) return typeof error === 'object' ? summaryOf(error) : String(error)
  const cause = error instanceof AggregateError ? error.errors[0] : error.cause
  if (cause === undefined || depth === CAUSES_MAX) return code.describe(error)
  return `${code.describe(error)}\ncaused by ${describeError(cause, code, depth + 1)}`
}

/** A clause whose subject is the process. An error may add further lines. */
export function describeExit({ code, cause, detail }: Exit, application: ApplicationCode): string {
  if (cause === 'error') return `exited with an uncaught error: ${describeError(detail, application)}`
  if (cause === 'signal') return `exited on ${detail}`
  return `exited with code ${code}${cause === 'idle' ? ', because it had no socket or timer left' : ''}`
}
