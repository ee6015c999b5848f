import { property as coordinator } from '../../../src/properties/transactions/transaction-coordinator.property.ts'
import { property as verifier } from '../../../src/properties/transactions/transaction-verifier.property.ts'
import { testProperty } from './in-vitest.ts'

testProperty(coordinator, [
  'kip-98-markers-before-the-commit',
  'kip-98-prepared-transaction-forgotten',
  'kip-890-next-producer-id-is-unknown',
  'kip-890-empty-abort-is-fenced',
  'kafka-6119-timeout-does-not-fence',
  'kip-360-fenced-producer-gets-an-epoch',
  'kafka-17754-transactions-share-an-epoch',
  'kafka-14402-late-batch-not-verified',
  'redpanda-6019-partitions-only-in-memory',
])
testProperty(verifier, ['kafka-14402-late-batch-not-verified'])
