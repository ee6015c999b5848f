/**
 * Turns the output of a process into messages, and marks those that report a problem.
 *
 * The further lines of a problem belong to its message: the rest of its text, and its causes in the stack traces of Node, Java and
 * Python. Of the frames of a stack trace, at most the one that threw is kept.
 */

import { type LogLine, parseLogLine } from './log-formats.ts'
import type { TimelineEntry } from './timeline.ts'

export type LogMessage = Pick<TimelineEntry, 'what' | 'severity' | 'pattern' | 'details'>

const LINE_LENGTH_MAX = 400
/** If a message has more lines, those in its middle are left out. */
const DETAILS_MAX = 30
const PATTERNS_MAX = 1000

const EXCEPTION =
  /^\s*(\[?cause\]?: |Exception in thread ".*?" )?[\w.$]{0,300}(Error|Exception)\w{0,100}(:|$| \[)|^panic: /
const FAILURE =
  /error|exception|fail|fatal|panic|crash|refused|reject|invalid|unable|timed out|\b(can|could)( ?not|n?'t)\b/i
const FRAME = /^\s+at \S/
/** Logback pads short levels with a space. */
const INDENTED = /^\s(?!INFO|WARN)/
const FOREIGN_FRAME = /node_modules|node:|\(<anonymous>\)/
/** Closing brackets, the marks under a line of source, and Java's count of repeated frames. */
const FILLER = /^[\s^~*}\],]*$|^\s+\.\.\. \d+ (more|common frames|lines matching)/
const PYTHON_CHAIN = /^(During handling of the above exception|The above exception was the direct cause)/
/** Node prints this before the line of source that has thrown an uncaught error. */
const SOURCE_HEADER = /^(file:\/|\/|[A-Z]:\\|node:)\S*:\d+$/
/** Node prints all properties of an error after its frames, often hundreds of lines. */
const TELLING_PROPERTY = /^ {2}(code|status|detail):/

/** A problem that may get further lines. */
interface OpenMessage {
  readonly details: string[]
  /** Whether a logger has written it as an error, and may add its exception on the next line. */
  awaitsException: boolean
  awaitsFrame: boolean
  /** Whether its last line ends with a colon. */
  awaitsText: boolean
  isInProperties: boolean
}

export class LogReader {
  readonly #keepsFrames: boolean
  readonly #patterns = new Set<string>()
  #open: OpenMessage | undefined
  /** Set inside a Python traceback, to its latest frame. */
  #traceback: string | undefined
  #previous: LogLine | undefined
  #skipsLine = false

  /** `keepsFrames` is false if frames name lines of compiled code. */
  constructor({ keepsFrames }: { readonly keepsFrames: boolean }) {
    this.#keepsFrames = keepsFrames
  }

  /**
   * Returns the message that a line begins, if any. Its `details` grow when further lines are read. `isContinued` says that the line
   * was written together with the previous one.
   */
  read(line: string, isContinued = false): LogMessage | undefined {
    if (this.#isOfStackTrace(line)) return undefined
    const frame = this.#traceback
    this.#traceback = undefined
    const parsed = parseLogLine(line)
    const isException = frame !== undefined || EXCEPTION.test(line)
    const message = this.#continues(parsed, isException, isContinued) ? undefined : this.#begin(parsed, isException)
    if (frame && this.#keepsFrames) this.#addDetail(frame)
    return message
  }

  /** Ends the current message, because the process has restarted. */
  restart(): void {
    this.#open = undefined
    this.#traceback = undefined
    this.#previous = undefined
    this.#skipsLine = false
  }

  #isOfStackTrace(line: string): boolean {
    const open = this.#open
    const isSource = this.#skipsLine
    this.#skipsLine = SOURCE_HEADER.test(line)
    if (line.startsWith('Traceback (most recent call last)')) this.#traceback = ''
    else if (this.#traceback !== undefined && /^(\s|$)/.test(line)) {
      if (/^\s+File "/.test(line)) this.#traceback = line
    } else if (open !== undefined && PYTHON_CHAIN.test(line)) open.awaitsException = true
    else if (FRAME.test(line)) this.#readFrame(line)
    else return isSource || /^[\s^]*$/.test(line) || (open !== undefined && FILLER.test(line))
    return true
  }

  #readFrame(line: string): void {
    const open = this.#open
    if (open === undefined) return
    open.isInProperties ||= line.endsWith('{')
    if (!this.#keepsFrames || !open.awaitsFrame || FOREIGN_FRAME.test(line)) return
    open.awaitsFrame = false
    this.#addDetail(`  ${line.trim().replace(/ \{$/, '')}`)
  }

  #continues({ text, level, isJson }: LogLine, isException: boolean, isContinued: boolean): boolean {
    const open = this.#open
    if (open === undefined || isJson) return false
    const isCause = /^caused by: /i.test(text)
    const isAwaited = isContinued || open.awaitsText
    const isPart = isException ? isAwaited || open.awaitsException : isAwaited && level === undefined
    if (!isCause && !isPart && !INDENTED.test(text)) return false
    open.awaitsText = text.endsWith(':')
    if (isException || isCause) {
      open.awaitsException = false
      open.awaitsFrame = true
    }
    if (isException || !open.isInProperties || TELLING_PROPERTY.test(text)) this.#addDetail(text)
    return true
  }

  #begin(line: LogLine, isException: boolean): LogMessage {
    const [first = '', ...rest] = line.text.split('\n')
    const what = shortened(first.trim())
    const pattern = patternOf(what)
    const isNew = !this.#patterns.has(pattern) && this.#patterns.size < PATTERNS_MAX
    if (isNew) this.#patterns.add(pattern)
    // An indented line has the level of the line that it continues.
    const level = line.level ?? (/^\s/.test(first) && !isException ? this.#previous?.level : undefined)
    const soundsBad = isException || FAILURE.test(what)
    this.#previous = { ...line, level }
    this.#open = undefined
    if (level === 'info' || (level === undefined && !soundsBad)) {
      const isUnusual = isNew && (level === undefined || soundsBad)
      return isUnusual ? { what, severity: 'unusual', pattern } : { what }
    }
    const details: string[] = []
    const awaitsException = level === 'error' && !line.isJson
    this.#open = {
      details,
      awaitsException,
      awaitsFrame: true,
      awaitsText: !line.isJson && what.endsWith(':'),
      isInProperties: false,
    }
    for (const further of rest) this.#readWithin(further)
    return { what, severity: level ?? 'error', pattern, details }
  }

  /** Reads a further line of a JSON message. */
  #readWithin(line: string): void {
    if (this.#isOfStackTrace(line)) return
    this.#traceback = undefined
    this.#addDetail(line)
  }

  #addDetail(line: string): void {
    const details = this.#open?.details
    if (details !== undefined && details.push(shortened(line)) > DETAILS_MAX) details.splice(DETAILS_MAX - 6, 2, '…')
  }
}

/** A text without its numbers and ids, which differ between its repeats. */
export function patternOf(text: string): string {
  return text.replace(/[\w-]+/g, (word) => (/\d/.test(word) ? '#' : word))
}

function shortened(line: string): string {
  const text = line.replace(/\p{Cc}/gu, ' ').trimEnd()
  return text.length > LINE_LENGTH_MAX ? `${text.slice(0, LINE_LENGTH_MAX)}…` : text
}
