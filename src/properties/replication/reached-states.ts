/** Counts the states that the brokers reach. */

import { errorCode, errorName } from '../../protocol/errors.ts'
import type { Stage } from './stage.ts'

export function countStates({ model, context: { reach } }: Stage): void {
  const responded = (api: string) => (fact: { readonly errorCode: number }) =>
    reach(`${api}: ${fact.errorCode === errorCode.NONE ? 'success' : errorName(fact.errorCode)}`)
  model.listen({
    StateEntered: ({ state }) => reach(state),
    LogBegunAnew: () => reach('restarted log'),
    Produced: responded('Produce'),
    Fetched: responded('Fetch'),
    RecordsDeleted: responded('DeleteRecords'),
  })
}
