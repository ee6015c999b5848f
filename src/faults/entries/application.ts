/** The faults of what an application uses outside Kafka. */

import type { Entries } from '../entry.ts'
import { duration } from '../field.ts'

export const applicationEntries = {
  'slow-call': {
    summary: 'a call to something outside Kafka is slow',
    details: 'The request is delayed if the trigger is `before`, and otherwise the response.',
    targets: ['call'],
    fields: { byMs: duration },
    modes: { application: {} },
  },
  'lost-call': {
    summary: 'an HTTP request or its response is lost',
    details: 'The request is lost if the trigger is `before`, and otherwise the response.',
    targets: ['call'],
    fields: {},
    modes: { application: {} },
  },
} as const satisfies Entries
