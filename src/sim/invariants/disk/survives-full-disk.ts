import type { Invariant } from '../invariant.ts'

export const survivesFullDisk: Invariant = {
  name: 'a full disk ends no broker',
  statement: 'A broker with a full disk keeps running and can stop cleanly, because it is needed to free space.',
  source: 'docs/decisions/0018-room-in-reserve.md',
  scope: 'node',
  on: {
    DiskFilled: () => true,
    ProcessFailed: (_, { cause, message }) => (cause === 'full-disk' ? message : undefined),
  },
}
