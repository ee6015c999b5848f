import { expect, test } from 'vitest'
import { withoutPosixShell } from '../../support/platform.ts'
import { emptyFolder, follow } from './follow.ts'
import { mismatchOf } from './shown-output.ts'

const OUTPUT = 'seed 7\n\n  LOST   2 records (a, b)\nFAILED in 12 s\n'
const varying = [/(?<= in )\d+(?= s$)/g]

test.each(['seed 7\nLOST 2 records (a, b)\nFAILED in 3 s', '…\nLOST 2 records …\n…', 'seed 7\n…\nFAILED in 1 s\n…'])(
  'a page may show %j',
  (shown) => expect(mismatchOf(shown, OUTPUT, varying)).toBeUndefined(),
)

test.each([
  ['another number', 'seed 8\n…'],
  ['another verdict beside a time', '…\nPASSED in 12 s'],
  ['another order', '…\nFAILED in 12 s\n…\nseed 7\n…'],
  ['an unmarked gap at the start', 'FAILED in 12 s'],
  ['an unmarked gap in the middle', 'seed 7\nFAILED in 12 s'],
  ['an unmarked gap at the end', 'seed 7'],
  ['a part of a line', '…\nLOST 2\n…'],
  ['two lines as one', 'seed … records (a, b)\n…'],
  ['a line twice', `${OUTPUT}…\nFAILED in 12 s`],
  ['a pattern', 'seed .\n…'],
])('a page may not show %s', (_, shown) => expect(mismatchOf(shown, OUTPUT, varying)).toBeDefined())

const PAGE = `
~~~console
$ mkdir shop && cd shop && export ITEM=tea
~~~
Save \`order.sh\`:
<!-- file: order.sh -->
~~~bash
echo "no $ITEM" >&2
exit 10
~~~
<!-- exit: 10 -->

~~~console
$ sh order.sh
no tea
~~~
<!-- file: order.sh -->
~~~diff
-exit 10
+exit 0
~~~
<!-- shows: order.sh -->
~~~text
…
exit 0
~~~
<!-- skip: only for Windows -->
~~~console
$ order.cmd
~~~
`.replaceAll('~', '`')

test('a true page is followed to its end', async ({ skip }) => {
  skip(...withoutPosixShell)
  await expect(follow(PAGE, { folder: emptyFolder() })).resolves.toBeUndefined()
})

test.for([
  ['no tea', 'no coffee', 'out of place: no coffee'],
  ['<!-- exit: 10 -->', '', 'exits with 10, not 0'],
  ['-exit 10', '-xit 10', 'these lines 0 times'],
  ['+exit 0', '+exit 1', 'out of place: exit 0'],
  ['Save `order.sh`', 'Save it', 'does not name the file'],
  ['<!-- shows: order.sh -->', '', 'needs the mark'],
  ['$ sh', 'sh', 'has no command'],
] as const)('a page with %j changed to %j fails', async ([right, wrong, message], { skip }) => {
  skip(...withoutPosixShell)
  await expect(follow(PAGE.replace(right, wrong), { folder: emptyFolder() })).rejects.toThrow(message)
})
