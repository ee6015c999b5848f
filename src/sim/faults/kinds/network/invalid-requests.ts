/** A node of another implementation sends a controller requests that it must refuse. */

import { listOf, oneOf } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { adminRequests, type InvalidRequestName, peerRequests } from '../../stranger/stranger.ts'

export interface InvalidRequests {
  readonly kind: 'invalid-requests'
  readonly requests: readonly InvalidRequestName[]
}

const ofPeers = Object.keys(peerRequests) as readonly InvalidRequestName[]
const ofAdmins = Object.keys(adminRequests) as readonly InvalidRequestName[]
const names = [...ofPeers, ...ofAdmins]

/** A description names at most this many requests. */
const NAMED_MAX = 8

export const invalidRequests: FaultKind<InvalidRequests> = {
  kind: 'invalid-requests',
  summary: 'a controller receives invalid requests',
  fields: { requests: listOf(oneOf(...names), names.length) },
  needs: 'several-nodes',
  weight: 0,
  draw: (choose) => ({
    requests: [
      ...choose.shuffled('of-peers', ofPeers).slice(0, 20),
      ...choose.shuffled('of-admins', ofAdmins).slice(0, 30),
    ],
  }),
  inject: ({ requests }, { stranger, node }) => stranger?.send(node, requests),
  simpler: ({ kind, requests }) =>
    requests.length < 2 ? [] : requests.map((request) => ({ kind, requests: [request] })),
  describe({ requests }, { name }) {
    const more = requests.length > NAMED_MAX ? ` and ${requests.length - NAMED_MAX} more` : ''
    return `a stranger sends ${name} invalid requests (${requests.slice(0, NAMED_MAX).join(', ')}${more})`
  },
}
