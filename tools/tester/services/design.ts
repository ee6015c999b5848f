/** A small service as data. `source.ts` makes its files from this, and the oracle its right end state. */

export interface Design {
  readonly input: 'consume' | 'serve'
  /** Whether each order has two events with one key. */
  readonly hasEntities: boolean
  /** Whether the amount depends on a price that the service asks for. */
  readonly asksPrice: boolean
  /** The statements are adjacent, and an inbox is the first of them. */
  readonly steps: readonly Step[]
  readonly hasTransaction: boolean
  readonly commit: 'automatic' | 'manual'
  /** A server leaves the retry to its client. */
  readonly onError: 'exit' | 'retry' | 'retry-topic'
  readonly habits: readonly Habit[]
  /** Default: one record after the other. */
  readonly flow?: Flow | undefined
  /** With `flow`, the service makes the mistake that is typical of its flow. */
  readonly bug?: 'commit-first' | 'default-price' | 'dual-write' | 'flow'
}

/** How a consumer works through its records. See `flows.ts`. */
export interface Flow {
  readonly kind: (typeof flowKinds)[number]
  /** The records of a chunk, or the workers of a pool. */
  readonly size: number
}

export const flowKinds = ['chunks', 'partitions', 'pool', 'stoppable'] as const

/** How long a step is tried or waited for. A right service then treats it as failed. */
export interface Patience {
  readonly tries: number
  readonly pauseMs: number
  readonly timeoutMs: number
}

export const habits = [
  'updated-at',
  'generated-ids',
  'fixed-port',
  'exit-when-expired',
  'process-id',
  'graceful',
] as const
export type Habit = (typeof habits)[number]

export interface Step {
  /** A key of `stepKinds`. */
  readonly kind: string
  /** The name of its table, topic or route. */
  readonly place: string
  /** The name of the column or field that has the amount. */
  readonly column: string
  readonly spelling: Spelling
  /** Which part of its patience it uses. Default: none. */
  readonly limit?: 'tries' | 'timeout' | undefined
  readonly patience?: Patience
  /** How often its job runs, if it has one. */
  readonly periodMs?: number
  readonly bug?:
    | 'no-await'
    | 'swallowed-error'
    | 'no-key'
    | 'random-key'
    | 'no-lock'
    | 'no-version'
    | 'delete-first'
    | 'in-memory'
    | 'unstored-code'
    | 'gives-up'
    | 'ignored-timeout'
    | 'mark-first'
}

export interface Spelling {
  readonly isLowerCase?: boolean
  readonly isQuoted?: boolean
  readonly hasSchema?: boolean
  readonly comment?: string
  readonly within?: 'nothing' | 'cte' | 'function'
}

/** The value of an input. */
export interface OrderEvent {
  readonly id: string
  readonly order: string
  /** It rises within an order. */
  readonly version: number
  readonly amount: number
}

export const INPUT = 'orders'
export const RETRY_TOPIC = 'orders.retry'
export const PRICE = 3

/** One line, without the spelling. */
export function describeDesign(design: Design): string {
  const { input, hasEntities, asksPrice, steps, hasTransaction, onError, flow } = design
  const traits = [flow && `${flow.kind} ${flow.size}`, hasEntities && 'entities', asksPrice && 'price']
  return [input, ...traits, hasTransaction && 'transaction', ...steps.map(describeStep), onError, ...design.habits]
    .filter(Boolean)
    .join(', ')
}

function describeStep({ kind, place, column, bug, limit, patience, periodMs }: Step): string {
  return [
    `${kind} ${place}.${column}`,
    limit === 'tries' && `${patience!.tries} times every ${patience!.pauseMs} ms`,
    limit === 'timeout' && `within ${patience!.timeoutMs} ms`,
    kind === 'export' && `every ${periodMs} ms`,
    bug && `(${bug})`,
  ]
    .filter(Boolean)
    .join(' ')
}

/** A consumer with these steps and nothing else. */
export function plainDesign(steps: readonly Step[]): Design {
  const without = { hasEntities: false, asksPrice: false, hasTransaction: false, habits: [] }
  return { input: 'consume', steps, commit: 'automatic', onError: 'exit', ...without }
}

export function plainStep(kind: string, place: string, column = 'euros'): Step {
  return { kind, place, column, spelling: {} }
}
