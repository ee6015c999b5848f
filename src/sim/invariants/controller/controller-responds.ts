import { apiByKey, apis } from '../../../protocol/apis.ts'
import { checkEach, type Invariant } from '../invariant.ts'

/** A request may be examined in this many slices, each in an event of its own. */
const SLICES_MAX = 40
/** A node whose controller is not active traces these too, and then waits for the one to which it forwards them. */
const forwarded: readonly number[] = [apis.alterConfigs.key, apis.incrementalAlterConfigs.key]

interface Pending {
  readonly api: number
  /** Since when nothing has been left to wait for, and where the metadata log ended then. */
  idle?: { readonly sinceUs: number; readonly endOffset: number } | undefined
}

interface State {
  readonly pending: Map<object, Pending>
  isActive: boolean
}

/** Brokers and clients retry a request that gets no response, so nothing else would show it. */
export const controllerResponds: Invariant<State> = {
  name: 'L2 the controller responds',
  statement: 'A controller responds to a request as soon as all its decisions are committed, or when it resigns.',
  source: 'KIP-631',
  kind: 'liveness',
  scope: 'node',
  initial: () => ({ pending: new Map(), isActive: false }),
  on: {
    ControllerRequestStarted({ pending, isActive }, { api, request }) {
      if (isActive || !forwarded.includes(api)) pending.set(request, { api })
    },
    ControllerRequestAnswered: ({ pending }, { request }) => pending.delete(request) || undefined,
    ControllerElected: (state) => restartWaits(state, true),
    ControllerResigned: (state) => restartWaits(state, false),
    ControllerDecided: (state) => restartWaits(state, true),
    ProcessEnded(state) {
      state.pending.clear()
      state.isActive = false
    },
    NodeTick({ pending, isActive }, { node: id }, model) {
      if (pending.size === 0) return undefined
      const node = model.node(id)
      const { endOffset } = node.metadataLog
      if (isActive && node.deliveredEnd < endOffset) return undefined
      return checkEach(pending.values(), (request) => {
        request.idle ??= { sinceUs: model.nowUs, endOffset }
        // A NoOp record is appended only between operations, so it shows that no long one is in progress.
        if (isActive && endOffset === request.idle.endOffset) return undefined
        const sinceUs = Math.max(request.idle.sinceUs, node.quietSinceUs())
        if (!node.hasWaited(sinceUs, node.slackUs + SLICES_MAX * node.momentUs)) return undefined
        const although = isActive ? 'all its decisions are committed' : 'it is not active'
        return `the controller has not responded to ${apiByKey(request.api)?.name}, although ${although}`
      })
    },
  },
}

function restartWaits(state: State, isActive: boolean): undefined {
  state.isActive = isActive
  for (const request of state.pending.values()) request.idle = undefined
}
