/** A node of another implementation sends a controller requests that it must refuse. */

import { listOf, oneOf } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { type InvalidRequestName, invalidRequests as table } from '../../stranger/stranger.ts'

export interface InvalidRequests {
  readonly kind: 'invalid-requests'
  readonly requests: readonly InvalidRequestName[]
}

const names = Object.keys(table) as readonly InvalidRequestName[]

export const invalidRequests: FaultKind<InvalidRequests> = {
  kind: 'invalid-requests',
  summary: 'a controller receives invalid requests',
  fields: { requests: listOf(oneOf(...names), names.length) },
  needs: 'several-nodes',
  weight: 0,
  draw: (choose) => ({ requests: choose.several('requests', 8, 16, (each) => each.pick('request', names)) }),
  inject: ({ requests }, { stranger, node }) => stranger?.send(node, requests),
  simpler: ({ kind, requests }) =>
    requests.length < 2 ? [] : requests.map((request) => ({ kind, requests: [request] })),
  describe: ({ requests }, { name }) => `a stranger sends ${name} invalid requests (${requests.join(', ')})`,
}
