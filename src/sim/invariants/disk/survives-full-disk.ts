import type { Node } from '../../model/nodes/node.ts'
import { guarantee, type Outcome } from '../invariant.ts'

const RESERVE = '.samsa-reserve'

/** The state says whether the broker refuses records. */
export const survivesFullDisk = guarantee<{ isFull: boolean }>('a full disk ends no broker', {
  statement:
    'A broker with a full disk keeps running and can stop cleanly, because it is needed to free space. It holds a reserve for that whenever it accepts records.',
  source: 'docs/internals/decisions/0018-room-in-reserve.md',
  scope: 'node',
  initial: () => ({ isFull: false }),
  on: {
    DiskFilled(state, { node }, model) {
      state.isFull = true
      return model.node(node).hasDiskFailed || 'the broker refuses records, but its disk is not full'
    },
    DiskHasRoom(state, { node }, model) {
      state.isFull = false
      return checkReserve(model.node(node))
    },
    ProcessEnded: (state) => void Object.assign(state, { isFull: false }),
    ProcessReady: ({ isFull }, { node }, model) => (isFull ? undefined : checkReserve(model.node(node))),
    NodeTick: ({ isFull }, { node }, model) =>
      isFull || !model.node(node).hadFullDisk ? undefined : checkReserve(model.node(node)),
    ProcessFailed: (_, { cause, message }) => (cause === 'full-disk' ? message : undefined),
  },
})

function checkReserve(node: Node): Outcome {
  if (node.setting('internal.disk.reserve.bytes') === 0) return undefined
  return (
    (node.disk().read('', RESERVE)?.length ?? 0) > 0 || 'the broker accepts records without a reserve of disk space'
  )
}
