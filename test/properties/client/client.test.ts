import { testProperty } from '../harness/in-vitest.ts'
import { property as classicMember } from './client-classic-member.property.ts'
import { property as consumerMember } from './client-consumer-member.property.ts'
import { property as producer } from './client-producer.property.ts'
import { property as transactions } from './client-transactions.property.ts'

testProperty(producer, [
  'kafka-13574-unknown-outcome-reported-as-failure',
  'kip-360-numbers-used-twice',
  'kip-580-retry-without-a-backoff',
])
testProperty(transactions, ['client-forgets-a-retried-error', 'kip-266-lookup-outlasts-the-call'])
testProperty(classicMember, ['client-keeps-a-moved-coordinator'])
testProperty(consumerMember, ['samsa-refused-heartbeat-counts-as-sent'])
