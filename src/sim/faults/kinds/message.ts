/** Simulates the faults of requests and responses. */

import type { messageEntries } from '../../../faults/entries/message.ts'
import { apiByKey, apis } from '../../../protocol/apis.ts'
import { canFail, failedWith } from '../failed-request.ts'
import type { Injectors } from '../fault-kind.ts'
import { adminRequests, type InvalidRequestName, peerRequests } from '../stranger/stranger.ts'
import { voterRequests } from '../stranger/voter-requests.ts'
import { drawLongMs } from './durations.ts'

const ofCoordinator = [apis.findCoordinator, apis.joinGroup, apis.syncGroup, apis.heartbeat, apis.offsetCommit]
/** Only clients send these, so the cluster itself is not disturbed. */
const failingApis = [
  ...[ofCoordinator, ofCoordinator, [apis.findCoordinator], [apis.findCoordinator], [apis.offsetCommit]],
  ...[[apis.produce], [apis.metadata], [apis.listOffsets, apis.offsetFetch]],
]

const ofPeers = Object.keys(peerRequests)
const ofAdmins = Object.keys(adminRequests)

/** A description names at most this many requests. */
const NAMED_MAX = 8

export const messageInjectors: Injectors<typeof messageEntries> = {
  'lost-message': {
    onMessage: () => ({ kind: 'reset' }),
    describe: (_strike, victim) => `a connection${victim.of} is reset, and the message on it is lost`,
  },
  'late-message': {
    needs: 'several-nodes',
    draw: (choose, scope) => ({
      byMs: drawLongMs(choose, scope),
      ...(choose.oneIn('resets', 2) ? { resetsSender: true } : {}),
    }),
    onMessage: ({ byMs, resetsSender = false }, earlier = { kind: 'delay', us: 0 }) =>
      earlier.kind === 'delay'
        ? { kind: 'delay', us: earlier.us + byMs * 1000, resetsSender: resetsSender || earlier.resetsSender === true }
        : earlier,
    describe: ({ byMs, resetsSender }, victim) =>
      `a message on a connection${victim.of} arrives ${byMs} ms late${resetsSender === true ? ', and its sender sees a reset' : ''}`,
  },
  'torn-message': {
    // It is not drawn, because it tests the client library instead of the application.
    needs: 'application',
    onMessage: () => ({ kind: 'torn' }),
    describe: (_strike, victim) => `a connection${victim.of} is reset in the middle of a message`,
  },
  error: {
    needs: 'application',
    fits: ({ error }, request) => canFail(request, error),
    onRequest: failedWith,
    describe: ({ error, isExecuted }, { name }) =>
      `${name} ${isExecuted === true ? 'executes a request, but ' : ''}responds with ${error}`,
  },
  'closed-connection': {
    needs: 'application',
    onRequest: ({ isExecuted = false }) => ({ carriedOut: isExecuted, answer: 'close', delayUs: 0 }),
    describe: ({ isExecuted }, { name }) =>
      `${name} ${isExecuted === true ? 'executes a request, but ' : ''}closes the connection instead of responding`,
  },
  'throttled-response': {
    needs: 'application',
    onRequest({ forMs }, { api, body, context }, { after, interceptLater }) {
      const endUs = after(forMs)
      interceptLater((_node, later) => {
        if (after(0) >= endUs) return 'ended'
        if (later.context.connection !== context.connection) return undefined
        return { carriedOut: true, answer: undefined, delayUs: endUs - after(0) }
      })
      const amend = (response: object) => ({ ...response, throttleTimeMs: forMs })
      if (api !== apis.fetch) return { carriedOut: true, answer: undefined, amend, delayUs: 0 }
      // A throttled fetch opens no session.
      const empty = { responses: [], ...(Number(body['sessionEpoch']) <= 0 && { sessionId: 0 }) }
      const withoutRecords = (response: object) => ({ ...amend(response), ...empty })
      return { carriedOut: true, body: { ...body, maxWaitMs: 0 }, answer: undefined, amend: withoutRecords, delayUs: 0 }
    },
    describe: ({ forMs }, { name }) => `${name} throttles a connection for ${forMs} ms`,
  },
  'failing-requests': {
    needs: 'application',
    draw: (choose, scope) => ({
      apis: choose.pick('apis', failingApis).map(({ key }) => key),
      forMs: drawLongMs(choose, scope),
    }),
    inject: ({ apis: keys, forMs }, { failRequests, after }) => {
      for (const key of keys) failRequests(key, after(forMs))
    },
    disturbs: ({ forMs }) => ({ nodes: [], forMs, process: 'running' }),
    describe: ({ apis: keys, forMs }) =>
      `every request of ${keys.map((key) => apiByKey(key)?.name ?? key).join(', ')} loses its connection for ${forMs} ms`,
  },
  'invalid-requests': {
    needs: 'several-nodes',
    draw: (choose) => ({
      requests: [
        ...choose.shuffled('of-peers', ofPeers).slice(0, 20),
        ...choose.shuffled('of-admins', ofAdmins).slice(0, 30),
        ...choose.shuffled('of-voters', Object.keys(voterRequests)).slice(0, 5),
      ],
    }),
    inject: ({ requests }, { stranger, node }) => stranger?.send(node, requests as InvalidRequestName[]),
    describe({ requests }, { name }) {
      const more = requests.length > NAMED_MAX ? ` and ${requests.length - NAMED_MAX} more` : ''
      return `a stranger sends ${name} invalid requests (${requests.slice(0, NAMED_MAX).join(', ')}${more})`
    },
  },
}
