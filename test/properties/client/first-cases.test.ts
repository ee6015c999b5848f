/** `client.test.ts` is too slow for `npm test`. */

import { expect, test } from 'vitest'
import { failureOf } from '../harness/report.ts'
import { Trial } from '../harness/trial.ts'
import { property as classicMember } from './client-classic-member.property.ts'
import { property as consumerMember } from './client-consumer-member.property.ts'
import { property as producer } from './client-producer.property.ts'
import { property as transactions } from './client-transactions.property.ts'

test.for([producer, transactions, classicMember, consumerMember])(
  '$name holds in its first cases',
  async (property) => {
    const trial = new Trial({ ...property, cases: 2 }, { seed: 1 })
    await trial.runRound()
    expect(failureOf(trial)).toBeUndefined()
  },
)
