import type { Node } from '../../model/nodes/node.ts'
import type { Invariant, Outcome } from '../invariant.ts'

const RESERVE = '.samsa-reserve'

export const survivesFullDisk: Invariant = {
  name: 'a full disk ends no broker',
  statement:
    'A broker with a full disk keeps running and can stop cleanly, because it is needed to free space. It holds a reserve for that whenever it accepts records.',
  source: 'docs/decisions/0018-room-in-reserve.md',
  scope: 'node',
  on: {
    DiskFilled: (_, { node }, model) =>
      model.node(node).hasDiskFailed || 'the broker refuses records, but its disk is not full',
    DiskHasRoom: (_, { node }, model) => checkReserve(model.node(node)),
    ProcessReady: (_, { node }, model) =>
      model.node(node).hadDiskTrouble ? undefined : checkReserve(model.node(node)),
    ProcessFailed: (_, { cause, message }) => (cause === 'full-disk' ? message : undefined),
  },
}

function checkReserve(node: Node): Outcome {
  if (node.setting('internal.disk.reserve.bytes') === 0) return undefined
  return (
    (node.disk().read('', RESERVE)?.length ?? 0) > 0 || 'the broker accepts records without a reserve of disk space'
  )
}
