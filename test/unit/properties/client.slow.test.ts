import { property as classicMember } from '../../../src/properties/client/client-classic-member.property.ts'
import { property as consumer } from '../../../src/properties/client/client-consumer.property.ts'
import { property as consumerMember } from '../../../src/properties/client/client-consumer-member.property.ts'
import { property as producer } from '../../../src/properties/client/client-producer.property.ts'
import { property as transactions } from '../../../src/properties/client/client-transactions.property.ts'
import { testProperty, testRound } from './in-vitest.ts'

testProperty(producer, [
  'kafka-13574-unknown-outcome-reported-as-failure',
  'kip-360-numbers-used-twice',
  'kip-580-retry-without-a-backoff',
])
testProperty(transactions, ['client-forgets-a-retried-error', 'kip-266-lookup-outlasts-the-call'])
testProperty(consumer)
testProperty(classicMember, ['client-keeps-a-moved-coordinator'])
testProperty(consumerMember, ['samsa-refused-heartbeat-counts-as-sent'])
testRound('the work of a broker on a delayed fetch is no timer of the closed client', consumer, 176_786_297)
