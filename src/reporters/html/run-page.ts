/** The page of the lab with a plan in it: whoever opens it sees the brokers run the plan, and where a promise breaks. */

import type { Plan } from '../../sim/plan/plan.ts'

/** Where the page of the lab has room for a plan. */
const PLACE = '<script type="application/json" id="plan">'

/** `lab` is the page without a plan. */
export function runPage(lab: string, plan: Plan): string {
  return lab.replace(PLACE, () => PLACE + scriptJson(plan))
}

/** JSON that nothing in it can end, or turn into something else, where it stands in a script element. */
function scriptJson(value: unknown): string {
  return JSON.stringify(value).replace(/[<>&\u2028\u2029]/g, (letter) => {
    return `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`
  })
}
