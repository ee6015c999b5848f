/** Tells what the brokers do, and counts the states that they reach. */

import { errorCode, errorName } from '../../protocol/errors.ts'
import type { AtReplica } from '../../sim/model/facts.ts'
import type { Stage } from './stage.ts'

export function narrate({ model, context: { note, reach } }: Stage): void {
  const tell = ({ node, replica }: AtReplica, what: string) =>
    replica.isMetadata || note(`${replica.name} on broker ${node} ${what}`)
  const responded = (api: string) => (fact: AtReplica & { readonly errorCode: number }) => {
    const result = fact.errorCode === errorCode.NONE ? 'success' : errorName(fact.errorCode)
    reach(`${api}: ${result}`)
    tell(fact, `responds to ${api} with ${result}`)
  }
  model.listen({
    StateEntered: ({ state }) => reach(state),
    ProcessEnded: ({ node }) => note(`broker ${node} is down`),
    ReplicaRoleChanged: (fact) =>
      tell(fact, fact.role === 'none' ? 'is removed' : `is ${fact.role} in epoch ${fact.leaderEpoch}`),
    IsrChangeAsked: (fact) => tell(fact, `proposes the ISR [${fact.isr.map(({ brokerId }) => brokerId)}]`),
    IsrAdopted: (fact) => tell(fact, `has the ISR [${fact.isr}]`),
    BatchAppended: (fact) => tell(fact, `ends at ${fact.batch.header.lastOffset + 1}`),
    HighWatermarkMoved: (fact) => fact.replica.role === 'leader' && tell(fact, `commits up to ${fact.highWatermark}`),
    LogStartMoved: (fact) => tell(fact, `starts at ${fact.startOffset}`),
    LogLoaded: (fact) => tell(fact, `is loaded with [${fact.startOffset}, ${fact.endOffset})`),
    LogTruncated: (fact) => tell(fact, `is truncated to ${fact.endOffset}`),
    LogBegunAnew: (fact) => {
      reach('restarted log')
      tell(fact, `restarts at ${fact.offset}`)
    },
    Produced: responded('Produce'),
    Fetched: responded('Fetch'),
    RecordsDeleted: responded('DeleteRecords'),
  })
}
