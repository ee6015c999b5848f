/** The entry point of a failure page, which shows the run of the plan that is embedded in it. */

import { parsePlan } from '../../../sim/parse/parse.ts'
import { messageOf } from '../../../world/message-of.ts'
import { elementOf } from '../elements.ts'
import { FailurePage } from './failure-page.ts'

showRun(elementOf('plan').textContent)

function showRun(text: string): void {
  document.body.replaceChildren(elementOf<HTMLTemplateElement>('failure').content)
  document.body.className = 'failure'
  const parsed = planIn(text)
  if ('plan' in parsed) new FailurePage(parsed.plan)
  else elementOf('title').textContent = `This page has no plan that can be run: ${parsed.problem}`
}

function planIn(text: string): ReturnType<typeof parsePlan> | { readonly problem: string } {
  try {
    return parsePlan(JSON.parse(text))
  } catch (error) {
    return { problem: messageOf(error) }
  }
}
