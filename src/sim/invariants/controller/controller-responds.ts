import { apiByKey, apis } from '../../../protocol/apis.ts'
import { checkEach, innerCheck } from '../invariant.ts'

/** A request may be examined in this many slices, each in an event of its own. */
const SLICES_MAX = 40
/** A node whose controller is not active traces these too, and then waits for the one to which it forwards them. */
const forwarded: readonly number[] = [apis.alterConfigs.key, apis.incrementalAlterConfigs.key]

interface Pending {
  readonly api: number
  /** Counts the node's requests from 1. */
  readonly ordinal: number
  /** Since when nothing has been left to wait for, where the metadata log ended then, and how many requests had arrived. */
  idle?: { readonly sinceUs: number; readonly endOffset: number; readonly arrived: number } | undefined
}

interface State {
  readonly pending: Map<object, Pending>
  isActive: boolean
  arrived: number
  /** The ordinal of the last heartbeat that got a response. */
  lastHeartbeat: number
}

/** Brokers and clients retry a request that gets no response, so nothing else would show it. */
export const controllerResponds = innerCheck<State>('L2 the controller responds', {
  statement: 'A controller responds to a request as soon as all its decisions are committed, or when it resigns.',
  source: 'KIP-631',
  scope: 'node',
  initial: () => ({ pending: new Map(), isActive: false, arrived: 0, lastHeartbeat: 0 }),
  on: {
    ControllerRequestStarted(state, { api, request }) {
      if (state.isActive || !forwarded.includes(api)) state.pending.set(request, { api, ordinal: ++state.arrived })
    },
    ControllerRequestAnswered(state, { api, request }) {
      if (api === apis.brokerHeartbeat.key) state.lastHeartbeat = state.pending.get(request)?.ordinal ?? 0
      return state.pending.delete(request) || undefined
    },
    ControllerElected: (state) => restartWaits(state, true),
    ControllerResigned: (state) => restartWaits(state, false),
    ControllerDecided: (state) => restartWaits(state, true),
    ProcessEnded(state) {
      state.pending.clear()
      state.isActive = false
    },
    NodeTick({ pending, isActive, arrived, lastHeartbeat }, { node: id }, model) {
      if (pending.size === 0) return undefined
      const node = model.node(id)
      const { endOffset } = node.metadataLog
      if (isActive && node.deliveredEnd < endOffset) return undefined
      return checkEach(pending.values(), (request) => {
        request.idle ??= { sinceUs: model.nowUs, endOffset, arrived }
        // NoOp records and heartbeats are handled only between operations, so they show that no long one is in progress.
        if (isActive && endOffset === request.idle.endOffset && lastHeartbeat <= request.idle.arrived) return undefined
        if (!node.isOverdue(request.idle.sinceUs, SLICES_MAX * node.momentUs)) return undefined
        const although = isActive ? 'all its decisions are committed' : 'it is not active'
        return `the controller has not responded to ${apiByKey(request.api)?.name}, although ${although}`
      })
    },
  },
})

function restartWaits(state: State, isActive: boolean): undefined {
  state.isActive = isActive
  for (const request of state.pending.values()) request.idle = undefined
}
