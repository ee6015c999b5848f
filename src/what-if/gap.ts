/** What the search could not read or model, and which answers that may change. A gate on such an answer is undecided. */

import { type Question, questions } from '../sim/plan/what-if.ts'
import { isWithin, type Level } from './levels.ts'
import { type IncidentKind, includesKind, type Scope } from './scope.ts'

export interface Gap {
  /** Sentences that say what it is and, if there is a way, how to close it. */
  readonly reason: string
  readonly questions: readonly Question[]
  /** The lowest level at which it may hide a harm. */
  readonly level: Level
  /** It concerns only the incidents of these kinds. Default: all. */
  readonly kinds?: readonly IncidentKind[]
}

/** The answers that a gap may change. Default: all, at every level. */
export type Reach = Partial<Pick<Gap, 'questions' | 'level'>>

/** Whatever concerns only the consumers and their offsets. */
export const OF_GROUP = { questions: ['skipped', 'handledTwice', 'readsStop'] } as const
/** Whatever removes records from the log. */
export const OF_CLEANUP = { questions: ['lost', 'skipped'] } as const

export function gap(reason: string, reach: Reach = {}): Gap {
  return { reason, questions: reach.questions ?? questions, level: reach.level ?? 'healthy' }
}

/** Whether the gap may hide this harm in one of these incidents. */
export function mayHide(gap: Gap, question: Question, scope: Scope & { readonly upTo: Level }): boolean {
  const isOfKind = gap.kinds?.some((kind) => includesKind(scope, kind)) ?? true
  return isOfKind && isWithin(gap.level, scope.upTo) && gap.questions.includes(question)
}
