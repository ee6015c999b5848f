import { expect, it } from 'vitest'
import { partitionOfId } from '../../../../src/broker/coordinator/partition-of-id.ts'

it.each([
  ['', 0],
  ['my-group', 12],
  ['console-consumer-12345', 6],
  // Its hash is the smallest int.
  ['polygenelubricants', 0],
  ['Überraschung 🎉', 31],
])('an id maps to the same partition as in Kafka: %j', (id, partition) => {
  expect(partitionOfId(id, 50)).toBe(partition)
})
