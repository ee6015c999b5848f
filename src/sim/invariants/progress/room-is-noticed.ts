import { innerCheck } from '../invariant.ts'
import { Waits } from './waits.ts'

export const roomIsNoticed = innerCheck<{ readonly waits: Waits; isFull: boolean }>('L7 room is noticed', {
  statement: 'A broker that refuses records because its disk is full accepts them again soon after there is space.',
  source: 'docs/internals/decisions/0018-room-in-reserve.md',
  scope: 'node',
  initial: () => ({ waits: new Waits(), isFull: false }),
  on: {
    DiskFilled: (state) => void Object.assign(state, { isFull: true }),
    DiskHasRoom(state) {
      state.isFull = false
      return true
    },
    BrokerStarting: (state) => void Object.assign(state, { isFull: false }),
    NodeTick({ waits, isFull }, fact, model) {
      if (!isFull) return
      const node = model.node(fact.node)
      const waitedUs = waits.measure(model, node, 'full')
      if (waitedUs <= node.slackUs) return
      return `records are still rejected, although the disk has had free space for ${Math.round(waitedUs / 1000)} ms`
    },
  },
})
