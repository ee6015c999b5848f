/** The lab page with an embedded plan. It runs the plan in the browser and shows where an invariant is violated. */

import { escapeHtml } from '../../render/html.ts'
import { mutantNamed } from '../../sim/mutants/table.ts'
import type { Plan } from '../../sim/plan/plan.ts'

/** The element of the lab page that holds the plan. */
const PLACE = '<script type="application/json" id="plan">'
/** The page has the rules of all mutants, but only the story of its own. */
const STORY_PLACE = '<p id="bug-story">'

/** `lab` is the page without a plan. */
export function runPage(lab: string, plan: Plan): string {
  const story = mutantNamed(plan.mutant ?? '')?.story ?? ''
  return lab.replace(STORY_PLACE, () => STORY_PLACE + escapeHtml(story)).replace(PLACE, () => PLACE + scriptJson(plan))
}

/** JSON that is safe inside a script element, whatever its strings contain. */
function scriptJson(value: unknown): string {
  return JSON.stringify(value).replace(/[<>&\u2028\u2029]/g, (letter) => {
    return `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`
  })
}
