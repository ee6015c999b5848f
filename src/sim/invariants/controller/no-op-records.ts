import type { Term } from '../../model/controller/term.ts'
import { innerCheck } from '../invariant.ts'

interface Idleness {
  readonly appendedUs: number
  /** The idle intervals that have no record yet. The record waits while the controller is busy with a long operation. */
  readonly intervals: number
}

export const noOpRecords = innerCheck<WeakMap<Term, Idleness>>('S21 NoOp records are due', {
  statement:
    'A controller appends a NoOp record only for each metadata.max.idle.interval.ms in which it has appended nothing.',
  source: 'KIP-835',
  initial: () => new WeakMap(),
  on: {
    ControllerDecided: (terms, { term }, { nowUs }) =>
      void terms.set(term, { appendedUs: nowUs, intervals: idleIntervals(term, terms.get(term)) }),
    ControllerIdled(terms, { node, term }, { nowUs }) {
      const before = terms.get(term)
      const intervals = idleIntervals(term, before)
      terms.set(term, { appendedUs: nowUs, intervals: intervals - 1 })
      const idleMs = Math.round((nowUs - (before?.appendedUs ?? term.startedUs)) / 1000)
      const message = `controller ${node} appends a NoOp record after ${idleMs} ms, but its interval is ${intervalMsOf(term)} ms`
      return intervals > 0 || message
    },
  },
})

function intervalMsOf({ node }: Term): number {
  return node.setting('metadata.max.idle.interval.ms')
}

/** The earlier idle intervals without a record, and those that may have passed since the last append. */
function idleIntervals(
  term: Term,
  { appendedUs, intervals }: Idleness = { appendedUs: term.startedUs, intervals: 0 },
): number {
  const intervalUs = intervalMsOf(term) * 1000
  let passed = 0
  while (intervalUs > 0 && term.node.mayHaveWaited(appendedUs, (passed + 1) * intervalUs)) passed++
  return intervals + passed
}
