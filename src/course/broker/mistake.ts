/** Why a student's broker fails a stage: the consequence in words, and the exchanges that show it. */

import { type Bilingual, inBoth } from '../../lab/bilingual.ts'
import type { Api } from '../../protocol/apis.ts'
import { errorName } from '../../protocol/errors.ts'

/** A request and its response. Both include their size. */
export interface Exchange {
  /** The broker that has sent the request. Undefined if samsa has. */
  readonly from?: number
  readonly to: number
  readonly api: Api
  readonly version: number
  /** Differs from `version` only for an ApiVersions request that is too new. */
  readonly responseVersion: number
  readonly request: Uint8Array
  /** What has arrived, even if it is incomplete or invalid. */
  response?: Uint8Array
}

export class Mistake extends Error {
  override readonly name = 'Mistake'
  readonly what: Bilingual
  readonly exchanges: readonly Exchange[]
  /** The name of the wrong field in the last exchange's response. */
  readonly field: string | undefined

  constructor(what: Bilingual, exchanges: readonly Exchange[] = [], field?: string) {
    super(what.en)
    this.what = what
    this.exchanges = exchanges
    this.field = field
  }
}

/** A part of a decoded response. */
export interface Reply {
  readonly exchange: Exchange
}

/** Joins sentences, one on each line. */
export function lines(...texts: readonly (Bilingual | undefined)[]): Bilingual {
  const present = texts.filter((text) => text !== undefined)
  return inBoth(present.map(({ en }) => en).join('\n'), present.map(({ ko }) => ko).join('\n'))
}

/** Adds a line to the mistake that a task finds. */
export async function explained<Result>(task: Promise<Result>, why: Bilingual): Promise<Result> {
  try {
    return await task
  } catch (error) {
    throw error instanceof Mistake ? new Mistake(lines(error.what, why), error.exchanges, error.field) : error
  }
}

export const fixedValue = inBoth(
  'The layout in the handout gives this field a fixed value.',
  '명세의 형식에는 이 필드의 값이 정해져 있습니다.',
)

/** Compares fields of a response with what the handout demands. `why` states the rule or the consequence. @throws {Mistake} */
export function expectFields<Fields extends Reply>(reply: Fields, expected: Partial<Fields>, why: Bilingual): void {
  for (const [field, value] of Object.entries(expected)) {
    const wanted = shown(field, value)
    const found = shown(field, reply[field as keyof Fields])
    if (found === wanted) continue
    const difference = inBoth(
      `${field} is ${found}, and should be ${wanted}.`,
      `${field}: 기대한 값은 ${wanted}, 받은 값은 ${found}입니다.`,
    )
    throw new Mistake(lines(why, difference), [reply.exchange], field)
  }
}

function shown(field: string, value: unknown): string {
  return field === 'errorCode' ? `${value} (${errorName(Number(value))})` : JSON.stringify(value)
}
