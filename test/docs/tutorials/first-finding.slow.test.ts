/** The quick parts of the tutorials on services. `service.test.ts` follows the whole pages. */

import { expect, test } from 'vitest'
import { run } from '../../support/processes/commands.ts'
import { emptyFolder, follow, linkingPackages, tutorial } from './follow.ts'
import { stepsOf } from './steps.ts'

const actionlint = process.env['SAMSA_ACTIONLINT']

test('a reader repeats the first finding of the Node service, and fixes it', async () => {
  const sections = tutorial('service.md').split(/^## /m)
  const page = sections.filter((section) => !/^\$ .* chaos (?!.*--only)/m.test(section)).join('')
  expect(page.match(/^\$ .* --only /gm)).toHaveLength(2)
  await follow(page, { folder: emptyFolder(), instead: linkingPackages })
})

test.for(['service.md', 'service-python.md'])('the CI job of %s runs what has passed', async (name, { skip }) => {
  const steps = stepsOf(tutorial(name))
  const last = steps.filter((step) => step.kind === 'run').at(-1)!
  const workflow = steps.filter((step) => step.kind === 'write').find(({ path }) => path.startsWith('.github/'))!
  expect(last).toMatchObject({ exitCode: 0, command: expect.stringContaining('--strict') })
  expect(workflow.text).toContain(`- run: ${last.command}\n`)
  if (actionlint === undefined) return skip('set SAMSA_ACTIONLINT to the path of actionlint')
  expect(await run(actionlint, ['-'], { input: workflow.text })).toMatchObject({ code: 0, stdout: '' })
})
