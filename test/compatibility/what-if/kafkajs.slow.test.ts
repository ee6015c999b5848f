/** A sample of the comparison of kafkajs with its model. `npm run test:long what-if-kafkajs` runs all of it. */

import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { run } from '../../support/processes/commands.ts'

const program = fileURLToPath(new URL('../../../tools/checks/what-if-kafkajs.long.ts', import.meta.url))

test('drawn incidents harm the model of kafkajs as they harm the real library', { timeout: 600_000 }, async () => {
  const { code, stdout, stderr } = await run(process.execPath, [program, '--from', '7', '--cases', '16'])
  expect(stdout + stderr).toMatch(/^Of 16 incidents, [1-9]\d* harmed kafkajs\. .* with all seeds in 0\.$/m)
  expect(code).toBe(0)
})
