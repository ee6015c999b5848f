/** The one outlet for a broker's log lines and trace events. */

import type { Trace } from '../../world/trace.ts'
import type { BrokerEvent, Diagnosis } from './events.ts'
import { LOGGERS, LogLevels } from './log-levels.ts'
import type { StateName, StateSubject } from './states.ts'

/** The severity of a log line. */
export type LogLevel = 'info' | 'warn' | 'error'

/** Receives log lines. */
export type LogLine = (level: LogLevel, message: string) => void

export class Observer {
  /** They are shared by all observers of a node. */
  readonly levels: LogLevels
  readonly #logger: string
  readonly #trace: Trace
  readonly #line: LogLine

  constructor(trace: Trace, line: LogLine = () => undefined, levels = new LogLevels(), logger: string = LOGGERS.node) {
    this.levels = levels
    this.#logger = logger
    this.#trace = trace
    this.#line = line
  }

  /** An observer whose lines belong to the logger of this part. */
  named(part: keyof typeof LOGGERS): Observer {
    return new Observer(this.#trace, this.#line, this.levels, LOGGERS[part])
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
    this.#log('info', message)
  }

  warn(message: string, diagnosis?: Diagnosis): void {
    this.#problem('warn', message, diagnosis)
  }

  error(message: string, diagnosis?: Diagnosis): void {
    this.#problem('error', message, diagnosis)
  }

  #log(level: LogLevel, message: string): void {
    if (this.levels.allows(this.#logger, level.toUpperCase())) this.#line(level, message)
  }

  /** A diagnosis is traced, so that the simulator can confirm it. */
  #problem(level: LogLevel, message: string, diagnosis: Diagnosis | undefined): void {
    this.#log(level, message)
    if (diagnosis !== undefined && this.watching) this.tell({ type: 'ProblemLogged', message, ...diagnosis })
  }
}
