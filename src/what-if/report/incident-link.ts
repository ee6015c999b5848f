/** The fragment of an address that tells a page of `samsa what-if` which incident to play: `ID`, `ID,QUESTION` or `ID,QUESTION,long`. */

import { type Question, questions } from '../../sim/plan/what-if.ts'

/** One of the incidents in a report. */
export interface AskedIncident {
  readonly id: string
  /** The harm to show. Default: none. */
  readonly question: Question | undefined
  readonly isProlonged: boolean
}

export function fragmentOf({ id, question, isProlonged }: AskedIncident): string {
  return [encodeURIComponent(id).replaceAll('%3A', ':'), question, isProlonged && 'long'].filter(Boolean).join()
}

/** Undefined for an empty fragment. @throws {URIError} if it is malformed */
export function askedIn(fragment: string): AskedIncident | undefined {
  const [id = '', asked, length] = fragment.split(',')
  const question = questions.find((each) => each === asked)
  return id === '' ? undefined : { id: decodeURIComponent(id), question, isProlonged: length === 'long' }
}
