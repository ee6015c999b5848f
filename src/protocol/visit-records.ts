/** Walks over the records of a batch in steps. A batch may have millions of records, and a record millions of headers. */

import type { Steps } from '../world/steps.ts'
import type { RecordCursor } from './records.ts'

const STEP_BYTES = 128 * 1024
const STEP_HEADERS = 32 * 1024

/**
 * Calls `visit` at each record, until it returns false or the cursor stops. For a record that needs much work, `visit` returns
 * steps instead.
 */
export function* visitRecords(cursor: RecordCursor, visit: () => boolean | Steps<boolean>): Steps<void> {
  let stepEnd: number | undefined
  while (cursor.next(STEP_HEADERS)) {
    while (cursor.headersLeft > 0) {
      yield
      if (!cursor.readHeaders(STEP_HEADERS)) return
    }
    const goesOn = visit()
    if (!(typeof goesOn === 'boolean' ? goesOn : yield* goesOn)) return
    stepEnd ??= cursor.start + STEP_BYTES
    if (cursor.end < stepEnd) continue
    stepEnd = undefined
    yield
  }
}
