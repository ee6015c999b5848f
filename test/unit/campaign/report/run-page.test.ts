import { expect, test } from 'vitest'
import { runPage } from '../../../../src/campaign/report/run-page.ts'
import { generatePlan } from '../../../../src/sim/swarm/single-broker-plan.ts'
import { shrunkFailure } from '../../../support/sim/made-up-report.ts'

const EMPTY = '<body><script type="application/json" id="plan"></script><script>run()</script></body>'

test('no text of a plan can escape from the element that contains it', () => {
  const strange = '</script><script>alert(1)</script><!-- --> $& $` \u2028\u2029 가 "\\'
  const plan = { ...shrunkFailure().plan, workload: strange }
  const page = runPage(EMPTY, plan)
  const [before, rest] = page.split('id="plan">')
  const json = rest!.slice(0, rest!.indexOf('<'))
  expect(`${before}id="plan">${rest!.slice(json.length)}`).toBe(EMPTY)
  expect(json).not.toMatch(/[<>&\u2028\u2029]/)
  expect(JSON.parse(json)).toEqual(JSON.parse(JSON.stringify(plan)))
})

test('the page has the story of its mutant', () => {
  const plan = generatePlan(1, { mutant: 'kip-580-retry-without-a-backoff' })
  expect(runPage(`<p id="bug-story"></p>${EMPTY}`, plan)).toContain(
    '<p id="bug-story">A producer repeats a failed batch',
  )
})
