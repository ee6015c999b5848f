/** The one outlet for a broker's log lines and trace events. */

import type { Trace } from '../../world/trace.ts'
import type { BrokerEvent, Diagnosis } from './events.ts'
import type { StateName, StateSubject } from './states.ts'

export type LogLevel = 'info' | 'warn' | 'error'

/** Receives log lines. */
export type LogLine = (level: LogLevel, message: string) => void

export class Observer {
  readonly #trace: Trace
  readonly #line: LogLine

  constructor(trace: Trace, line: LogLine = () => undefined) {
    this.#trace = trace
    this.#line = line
  }

  /** Whether anything listens to events. If not, callers need not build them. */
  get watching(): boolean {
    return this.#trace.listening
  }

  tell(event: BrokerEvent): void {
    this.#trace.emit(event)
  }

  /** Reports that the node, or one of its partitions or groups, has entered a named state. */
  enter(state: StateName, subject?: StateSubject): void {
    if (this.watching) this.tell({ type: 'StateEntered', state, ...subject })
  }

  info(message: string): void {
    this.#line('info', message)
  }

  warn(message: string, diagnosis?: Diagnosis): void {
    this.#problem('warn', message, diagnosis)
  }

  error(message: string, diagnosis?: Diagnosis): void {
    this.#problem('error', message, diagnosis)
  }

  /** A diagnosis is traced, so that the simulator can confirm it. */
  #problem(level: LogLevel, message: string, diagnosis: Diagnosis | undefined): void {
    this.#line(level, message)
    if (diagnosis !== undefined && this.watching) this.tell({ type: 'ProblemLogged', message, ...diagnosis })
  }
}
