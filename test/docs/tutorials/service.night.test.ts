import { test } from 'vitest'
import { isInstalled } from '../../support/processes/commands.ts'
import { folderWithPackage, follow, tutorial } from './follow.ts'

const long = { timeout: 1_800_000 }
/** How many inputs and rounds a test in real time takes, and how many outputs its faults repeat. The lost ones may not vary. */
const IN_REAL_TIME = [
  /(?<=order-)\d+/g,
  /(?<=^PASSED )(\d\d) of \1/g,
  /(\d+ )?\d+(?= inputs,)/g,
  /\w+(?= repeated in)/g,
]

test('a reader takes the Node service from its findings to a pass', long, async () => {
  await follow(tutorial('service.md'), { folder: await folderWithPackage() })
})

test('a reader takes the Python service from its finding to a pass', long, async ({ skip }) => {
  skip(!isInstalled('python3'), 'python3 is not installed')
  await follow(tutorial('service-python.md'), { folder: await folderWithPackage(), varying: IN_REAL_TIME })
})
