/** The faults of what an application uses outside Kafka. */

import { integer, listOf, optional, trueOrFalse } from '../../world/checks.ts'
import type { Entries } from '../entry.ts'
import { downMs, duration, fieldLimits, text } from '../field.ts'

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
    details:
      'The request is lost if the trigger is `before`, and otherwise the response. So are the responses to the next `retries` repeats of an HTTP request or a MongoDB write.',
    targets: ['call'],
    fields: { retries: optional(integer(0, 100)) },
    modes: { application: {} },
  },
  'held-call': {
    summary: 'a request of a process waits before it leaves',
    details: 'It may be a send, a commit, a call or a statement. It is lost if the process is killed meanwhile.',
    targets: ['call'],
    fields: { forMs: duration },
    modes: { application: {} },
  },
  'refused-call': {
    summary: 'a call or a statement fails without being executed',
    details:
      'A host responds with status 500, a database with an error, and `effect` throws. A call to a process loses its connection.',
    targets: ['call'],
    fields: {},
    modes: { application: {} },
  },
  outage: {
    summary: 'a call, a statement or a send keeps failing without being executed',
    details:
      'That lasts for `forMs`, for 1 000 attempts, or until the process has had its `exits`, by default 1. A send needs its `topics`. With `isSilent`, no response comes for all of `forMs`. With `dependency`, it begins at a time, and fails all calls and new connections of its `client` to that host, process or database.',
    targets: ['call'],
    fields: {
      forMs: { ...duration, maximum: fieldLimits.lastingMs },
      exits: optional(integer(1, 100)),
      dependency: optional(text),
      isSilent: optional(trueOrFalse),
      topics: optional(listOf(text, fieldLimits.partitions)),
    },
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
