/**
 * The sites of one program, and the traps at them. The brokers, the relays and the sender of requests report each step here.
 * The warm-up learns the sites from these steps. A round then sets a trap, which holds or refuses the next step at its site.
 */

import type { ErrorName } from '../../../../protocol/errors.ts'

export interface Step {
  /** Such as `send to invoices`. */
  readonly site: string
  /** An `exchange` with a dependency may be a `write` or a `read`. */
  readonly kind: 'send' | 'commit' | 'write' | 'read' | 'exchange' | 'response'
  /** The topic, the API of a commit, the dependency or the route. */
  readonly subject: string
  /** Set for a request that cannot be read, as under TLS. Only its size tells a poll from the work. */
  readonly size?: number
  /** Set if its client may repeat it by itself after a lost response. */
  readonly isRetried?: true
  /** Set if a process may take it only once, so that a round must restart the process. */
  readonly isCached?: true
  /** Set for the COMMIT of a database. */
  readonly isCommit?: true
  /** For a send, the time of its first record. A client keeps that in its own retries, and a new send has a new one. */
  readonly stamp?: bigint | undefined
}

export interface Site extends Step {
  /** How often each input comes here, if that is a whole number, and otherwise 1. Unreadable requests are rounded up. */
  readonly times: number
  /** Set for a write that the warm-up has seen only once, such as a login, or the first insert of a shared row. */
  readonly isOnce?: true
}

/** A service with random names would have endless sites. */
const SITES_MAX = 200
/** This also counts those of the start, such as migrations. */
const KNOWN_MAX = 2000
const TIMES_MAX = 3
const ENTITY_TIMES_MAX = 6
const UNREADABLE_TIMES_MAX = 8

export interface TrapOptions {
  readonly site: string
  /** A `request` waits before it is executed, and a `response` afterwards. A `refusal` does not wait. */
  readonly of: 'request' | 'response' | 'refusal'
  /** For the refusal of a Kafka request. */
  readonly error?: Exclude<ErrorName, 'NONE'>
  /** Whether the broker executes the request before it returns that error. */
  readonly isExecuted?: boolean
  /** If set, it takes only unreadable requests of this size. */
  readonly size?: number | undefined
  /** Which step at the site springs it. Default 1. */
  readonly nth?: number
  /** Whether it takes all later steps too. */
  readonly isLasting?: boolean
  /** If set, a step counts only while this is true. */
  readonly when?: () => boolean
  readonly onSprung?: (trap: Trap) => void
  /** Receives each step that it takes. */
  readonly onTaken?: (step: Step) => void
}

export class Trap {
  readonly options: TrapOptions
  isSprung = false
  /** How many steps it has taken. */
  taken = 0
  /** The last of them. */
  step: Step | undefined
  /** What becomes of all that it holds. */
  decision: 'wait' | 'release' | 'drop' = 'wait'
  /** Set if a released request could not arrive, because its server had closed the connection. */
  isUndelivered = false
  readonly ended: Promise<unknown>
  #onEnded = (): void => undefined
  #remaining: number

  constructor(options: TrapOptions) {
    this.options = options
    this.#remaining = options.nth ?? 1
    this.ended = new Promise<void>((resolve) => {
      this.#onEnded = resolve
    })
  }

  /** Counts a step at its site, and returns true if it takes it. A step that only repeats an earlier one cannot be the first. */
  takes(isRepeat: boolean): boolean {
    if (this.decision !== 'wait' || this.options.when?.() === false) return false
    return this.#remaining > 0 ? !isRepeat && --this.#remaining === 0 : this.options.isLasting === true
  }

  /** Called when a step that it has taken begins to wait, or is refused. */
  spring(): void {
    this.taken++
    if (this.isSprung || this.decision !== 'wait') return
    this.isSprung = true
    this.options.onSprung?.(this)
  }

  /** `drop` closes the connections. Only the first call counts. */
  end(decision: 'release' | 'drop'): void {
    if (this.decision === 'wait') this.decision = decision
    this.#onEnded()
  }
}

interface Seen {
  readonly step: Step
  count: number
  isBackground: boolean
}

export class Sites {
  /** `idle` is a time without inputs, whose steps are background. */
  phase: 'start' | 'work' | 'idle' | 'rounds' = 'start'
  readonly traps = new Set<Trap>()
  /** Whether some sites did not fit. */
  isFull = false
  /** Whether the last step was a commit of new offsets or of a transaction. */
  endsWithCommit = false
  /** By site, and for unreadable requests by size too. */
  readonly #seen = new Map<string, Seen>()
  /** The sites of all phases. Those of the start come again at each restart, but belong to no input. */
  readonly #known = new Set<string>()
  readonly #late: Site[] = []
  /** The sites of the warm-up that have come again since. */
  readonly #recurring = new Set<string>()

  /** Receives each step after the start. */
  onStep: ((step: Step, trap: Trap | undefined, sent: string | undefined) => void) | undefined

  /** Returns the trap if it takes the step. `sent` is a text that may name its input. */
  see(step: Step, isRepeat = false, sent?: string): Trap | undefined {
    const trap = this.#take(step, isRepeat)
    if (this.phase !== 'start' && !isRepeat) this.onStep?.(step, trap, sent)
    return trap
  }

  #take(step: Step, isRepeat: boolean): Trap | undefined {
    const key = `${step.site} ${step.size}`
    if (!isRepeat) this.#noteSite(step)
    if (this.phase === 'rounds') {
      const isPoll = step.size !== undefined && this.#seen.get(key)?.isBackground === true
      const trap = this.trapAt(step.site, isRepeat || isPoll, ({ size = step.size }) => size === step.size)
      if (!isRepeat && !isPoll && this.#seen.has(key)) this.#recurring.add(step.site)
      if (trap !== undefined) trap.step = step
      trap?.options.onTaken?.(step)
      return trap
    }
    if (this.phase === 'start' || isRepeat) return undefined
    if (this.#seen.size === SITES_MAX && !this.#seen.has(key)) this.isFull = true
    else {
      const seen = this.#seen.getOrInsertComputed(key, () => ({ step, count: 0, isBackground: false }))
      seen.count++
      seen.isBackground ||= this.phase === 'idle'
    }
    return undefined
  }

  trapAt(site: string, isRepeat: boolean, fits: (options: TrapOptions) => boolean): Trap | undefined {
    return [...this.traps].find((trap) => trap.options.site === site && fits(trap.options) && trap.takes(isRepeat))
  }

  /** Whether only the warm-up has come here, as to the insert of a row that all later inputs share. */
  isDormant({ site, size }: Step): boolean {
    return size === undefined && this.#seen.has(`${site} ${size}`) && !this.#recurring.has(site)
  }

  /** The sites of effects that have first appeared since the last call, and after the warm-up. */
  takeLate(): readonly Site[] {
    return this.#late.splice(0)
  }

  #noteSite(step: Step): void {
    this.endsWithCommit = step.kind === 'commit'
    if (step.kind === 'read' || step.size !== undefined || this.#known.has(step.site)) return
    if (this.#known.size === KNOWN_MAX) return
    this.#known.add(step.site)
    if (this.phase === 'rounds') this.#late.push({ ...step, times: 1 })
  }

  /**
   * The sites in the order of their first steps, after this many inputs from this many lines of samples. What may be a mere read
   * counts only if the inputs have caused it, unlike a poll, a ping or a login.
   */
  learned(inputs: number, lines: number, hasEntities = false): readonly Site[] {
    const isEffect = ({ kind }: Step) => kind !== 'read' && kind !== 'exchange'
    const candidates = [...this.#seen.values()].filter(({ step, isBackground }) => isEffect(step) || !isBackground)
    return [...Map.groupBy(candidates, ({ step }) => step.site).values()].flatMap((all) => {
      const { step, isBackground } = all[0]!
      const count = all.reduce((sum, seen) => sum + seen.count, 0)
      if (step.size !== undefined) return { ...step, times: Math.min(UNREADABLE_TIMES_MAX, Math.ceil(count / inputs)) }
      if (step.isCached) return { ...step, times: 1 }
      if (!isEffect(step) && count < Math.max(2, Math.floor(inputs / lines))) return []
      if (step.kind === 'write' && count === 1) return { ...step, times: 1, isOnce: true }
      // A later event of an entity can make up for a fault at an earlier one, so each event is struck.
      const times = ((hasEntities ? lines : 1) * count) / inputs
      const isMultiple = !isBackground && step.kind !== 'commit' && Number.isInteger(times)
      return { ...step, times: isMultiple ? Math.min(hasEntities ? ENTITY_TIMES_MAX : TIMES_MAX, times) : 1 }
    })
  }
}
