/**
 * Lets every `connect` pass after a guard has ended, and exits with the last process that has the filter. A filter cannot be removed, and
 * without a listener it would fail all calls of a daemon that the test has left running, such as Gradle's.
 */

import { FilterListener } from './connect-filter.ts'

const LISTENER_FD = 3
const FOR_EVER = -1

const listener = await FilterListener.open(LISTENER_FD)
for (let call = listener.receive(FOR_EVER); call !== 'unused'; call = listener.receive(FOR_EVER))
  if (call !== undefined) listener.respond(call, true)
