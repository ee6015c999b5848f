/** Clients give up by their own timeouts and retry, so nothing else would show that a broker waits too long or too briefly. */

import { handlersOf, isForwarded } from '../../../broker/handlers/table.ts'
import type { TracedRequest } from '../../../broker/observe/events.ts'
import { apiByKey } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { checkEach, innerCheck } from '../invariant.ts'

interface Pending {
  readonly node: number
  readonly name: string
  readonly sinceUs: number
  /** Whether a controller may have refused its envelope, which ends it at once. */
  mayBeRefused: boolean
}

type State = Map<TracedRequest, Pending>

const forwardedApis: ReadonlySet<number> = new Set(
  [...handlersOf('broker').values()].filter(isForwarded).map(({ api }) => api.key),
)

/** The pause after the last attempt. */
const RETRY_US = 50_000

/** A node that becomes the active controller handles the requests itself, and then waits for their commit. */
function forget(pending: State, { node }: { readonly node: number }): undefined {
  for (const [request, each] of pending) if (each.node === node) pending.delete(request)
}

export const forwardedRequestsEnd = innerCheck<State>('L2 forwarded requests end on time', {
  statement:
    'A broker that gets no response from the active controller gives up a forwarded request when its timeout has passed, and not before.',
  source: 'KIP-590',
  initial: () => new Map(),
  RequestStarted(pending, { node, api, clientId, request }, { controllers, nowUs }) {
    if (request === undefined || !forwardedApis.has(api) || controllers.termAt(node) !== undefined) return
    pending.set(request, { node, name: `${apiByKey(api)!.name} of ${clientId}`, sinceUs: nowUs, mayBeRefused: false })
  },
  EnvelopeResponse(pending, { request, body }) {
    if (body.errorCode === errorCode.NONE || body.errorCode === errorCode.NOT_CONTROLLER) return
    for (const each of pending.values()) each.mayBeRefused ||= each.node === request.client
  },
  ControllerElected: forget,
  ProcessEnded: forget,
  RequestAnswered(pending, { request, response }, model) {
    const ended = request && pending.get(request)
    if (request === undefined || ended === undefined) return undefined
    pending.delete(request)
    const node = model.node(ended.node)
    if (response !== undefined || ended.mayBeRefused || !node.isServing) return undefined
    if (node.mayHaveWaited(ended.sinceUs, node.requestTimeoutUs)) return true
    const waitedMs = Math.round((model.nowUs - ended.sinceUs) / 1000)
    return `${node.name} gave up ${ended.name} after ${waitedMs} ms, but its timeout is ${node.requestTimeoutUs / 1000} ms`
  },
  NodeTick: (pending, fact, model) =>
    checkEach(pending.values(), ({ node: id, name, sinceUs }) => {
      if (id !== fact.node) return undefined
      const node = model.node(id)
      if (!node.isOverdue(sinceUs, node.requestTimeoutUs + RETRY_US)) return true
      const waitedMs = Math.round((model.nowUs - sinceUs) / 1000)
      return `${node.name} still forwards ${name} after ${waitedMs} ms, but its timeout is ${node.requestTimeoutUs / 1000} ms`
    }),
})
