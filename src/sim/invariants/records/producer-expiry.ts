import type { AtReplica } from '../../model/facts.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, protocolRule } from '../invariant.ts'
import { Waits } from '../progress/waits.ts'

interface State {
  readonly waits: Waits
  /** The wall time at which a replica was last written, loaded or truncated. Its producers may be retrying as of then. */
  readonly activeMs: WeakMap<Replica, number>
}

export const producerExpiry = protocolRule<State>('S10 producers expire on time', {
  statement:
    'A log forgets a producer soon after producer.id.expiration.ms, but not before, and not during its transaction.',
  source: 'KIP-98; KIP-854',
  scope: 'node',
  initial: () => ({ waits: new Waits(), activeMs: new WeakMap() }),
  on: {
    BatchAppended: noteActive,
    LogLoaded: noteActive,
    LogTruncated: noteActive,
    ProducerExpired(_, { replica, producerId }) {
      const { last, openTransaction } = replica.producers.get(producerId) ?? {}
      if (last === undefined) return undefined
      const forgets = `${replica.name} forgets producer ${producerId}`
      if (openTransaction !== undefined) return `${forgets}, whose transaction is open`
      const idleMs = replica.node.wallMs - last.maxTimestamp
      return (
        idleMs >= replica.node.setting('producer.id.expiration.ms') ||
        `${forgets} only ${idleMs} ms after its last batch`
      )
    },
    NodeTick({ waits, activeMs }, fact, model) {
      const node = model.node(fact.node)
      const expiredBelowMs = node.wallMs - node.setting('producer.id.expiration.ms')
      return checkEach(node.replicas.values(), (replica) => {
        if (replica.log === undefined || (activeMs.get(replica) ?? Infinity) > expiredBelowMs) return undefined
        return checkEach(replica.producers, ([producerId, { last, openTransaction, mayBeForgotten }]) => {
          if (mayBeForgotten || openTransaction !== undefined || last.maxTimestamp > expiredBelowMs) return undefined
          const waitedUs = waits.measure(model, node, `${replica.log!.key}/${producerId}`)
          if (waitedUs <= node.setting('log.retention.check.interval.ms') * 1000 + node.slackUs) return undefined
          return {
            message: `${replica.name} still remembers the expired producer ${producerId}`,
            partition: replica.name,
            about: 'too late',
          }
        })
      })
    },
  },
})

function noteActive({ activeMs }: State, { replica }: AtReplica): void {
  activeMs.set(replica, Math.max(activeMs.get(replica) ?? 0, replica.node.wallMs))
}
