import type { Term } from '../../model/controller/term.ts'
import type { Invariant } from '../invariant.ts'

interface Idleness {
  readonly appendedUs: number
  /** The idle intervals that have no record yet. The record waits while the controller is busy with a long operation. */
  readonly intervals: number
}

export const noOpRecords: Invariant<WeakMap<Term, Idleness>> = {
  name: 'S21 NoOp records are due',
  statement:
    'A controller appends a NoOp record only for each metadata.max.idle.interval.ms in which it has appended nothing.',
  source: 'KIP-835',
  initial: () => new WeakMap(),
  on: {
    ControllerDecided(terms, { node, term, records }, { nowUs }) {
      const intervalMs = term.node.setting('metadata.max.idle.interval.ms')
      const { appendedUs, intervals } = terms.get(term) ?? { appendedUs: term.startedUs, intervals: 0 }
      let passed = 0
      while (intervalMs > 0 && term.node.mayHaveWaited(appendedUs, (passed + 1) * intervalMs * 1000)) passed++
      const isNoOp = records.some(({ type }) => type === 'NoOpRecord')
      terms.set(term, { appendedUs: nowUs, intervals: intervals + passed - Number(isNoOp) })
      if (!isNoOp) return undefined
      const idleMs = Math.round((nowUs - appendedUs) / 1000)
      return (
        intervals + passed > 0 ||
        `controller ${node} appends a NoOp record after ${idleMs} ms, but its interval is ${intervalMs} ms`
      )
    },
  },
}
