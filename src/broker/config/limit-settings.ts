/**
 * The limits on connections, requests and responses. Part of `brokerSettings`. `docs/reference/limits.md` says what happens at
 * each limit.
 */

import type { Setting } from './setting.ts'

/** Kafka's names and defaults. */
export const limitSettings = {
  'socket.request.max.bytes': { type: 'int', default: 104_857_600, min: 1, doc: 'The maximum size of a request.' },
  'connections.max.idle.ms': {
    type: 'long',
    default: 600_000,
    min: -1,
    except: [0],
    doc: 'How long a connection may be idle before it is closed. -1 means no limit.',
  },
  'max.connections': {
    type: 'int',
    default: 2 ** 31 - 1,
    min: 0,
    minAsked: 1,
    perListener: true,
    doc: 'The maximum number of connections, counted separately for broker and controller listeners. Further ones wait in the backlog.',
  },
  'max.connections.per.ip': {
    type: 'int',
    default: 2 ** 31 - 1,
    min: 0,
    doc: 'The maximum number of connections from one address, counted separately for broker and controller listeners. Further ones are reset.',
  },
  'max.connections.per.ip.overrides': {
    type: 'string',
    default: '',
    each: /^(|[^,]+: *\d{1,10}(,[^,]+: *\d{1,10})*,?)$/,
    doc: 'Overrides of max.connections.per.ip, as ADDRESS:NUMBER,… The only host name that counts is localhost.',
  },
  'socket.listen.backlog.size': {
    type: 'int',
    default: 50,
    min: 1,
    doc: 'How many connections may wait on a listener because of max.connections or max.connection.creation.rate. Further ones are reset.',
  },
  'queued.max.request.bytes': {
    type: 'long',
    default: -1,
    min: -1,
    doc: 'The total size of requests in progress above which no more are read. -1 means no limit.',
  },
  'fetch.max.bytes': { type: 'int', default: 57_671_680, min: 1024, doc: 'The maximum size of a fetch response.' },
  'max.incremental.fetch.session.cache.slots': {
    type: 'int',
    default: 1000,
    min: 0,
    doc: 'The maximum number of fetch sessions.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>
