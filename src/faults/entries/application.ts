/** The faults of what an application uses outside Kafka. */

import type { Entries } from '../entry.ts'
import { downMs, duration, text } from '../field.ts'

export const applicationEntries = {
  'slow-call': {
    summary: 'a call to something outside Kafka is slow',
    details: 'The request is delayed if the trigger is `before`, and otherwise the response.',
    targets: ['call'],
    fields: { byMs: duration },
    modes: { application: {} },
  },
  'lost-call': {
    summary: 'an HTTP request or a statement is lost, or its response',
    details: 'The request is lost if the trigger is `before`, and otherwise the response.',
    targets: ['call'],
    fields: {},
    modes: { application: {} },
  },
  'database-restart': {
    summary: 'a database closes its sessions, and refuses connections for a while',
    details: 'Open transactions are rolled back, and committed data stays.',
    targets: ['database'],
    fields: { database: text, downMs },
    modes: { application: {} },
  },
} as const satisfies Entries
