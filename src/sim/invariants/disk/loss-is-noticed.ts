import { guarantee } from '../invariant.ts'

/** A recovery that a crash interrupted may have truncated the log without reporting it, so the state counts the starts. */
export const lossIsNoticed = guarantee<{ starts: number }>('S1 loss is noticed', {
  statement: 'A corrupted log may lose durable records, but its recovery reports the truncation.',
  source: 'durability contract',
  scope: 'node',
  survivesDamage: true,
  initial: () => ({ starts: 0 }),
  on: {
    BrokerStarting: (state) => void state.starts++,
    ProcessReady: (state) => void Object.assign(state, { starts: 0 }),
    LogLoaded({ starts }, { replica, startOffset, endOffset, truncatedBytes }) {
      if (!replica.node.damage.affects(replica.name) || starts > 1) return
      if (truncatedBytes > 0 || (endOffset >= replica.durableEnd && startOffset <= replica.startOffset)) return true
      const message = `${replica.name} had durably stored [${replica.startOffset}, ${replica.durableEnd}) but was loaded with [${startOffset}, ${endOffset}), and no truncation was reported`
      return { message, offset: endOffset }
    },
  },
})
