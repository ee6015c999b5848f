import { expect, test } from 'vitest'
import { crc32c } from '../../../../src/compression/crc32c.ts'
import { topicIdOf } from '../../../../src/properties/fixtures/metadata-records.ts'
import { ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import {
  consecutiveVersions,
  oneSchemaPerId,
  onlyCompatible,
} from '../../../../src/sim/programs/registry/committed-schemas.ts'
import { schemaNumbered } from '../../../../src/sim/programs/registry/schemas.ts'

/** A version, its id and the number of its schema. Without those two, it is deleted permanently. */
type Write = readonly [version: number, id?: number, schema?: number, deleted?: boolean]

const partition = '_schemas-0'
const bytesOf = (value: object) => new TextEncoder().encode(JSON.stringify(value))

function violatedBy(subject: string, writes: readonly Write[]): readonly string[] {
  const cluster = new ObservedCluster({ invariants: [oneSchemaPerId, onlyCompatible, consecutiveVersions] })
  const role = { role: 'leader', leaderEpoch: 0, highWatermark: 0 } as const
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition, topicId: topicIdOf(1), ...role })
  for (const [baseOffset, [version, id, schema, deleted = false]] of writes.entries()) {
    const key = bytesOf({ keytype: 'SCHEMA', subject, version, magic: 1 })
    const value = id === undefined ? null : bytesOf({ subject, version, id, schema: schemaNumbered(schema!), deleted })
    cluster.appendBatch(1, partition, encodeBatch({ baseOffset, records: [{ timestamp: 1, key, value }] }, crc32c))
    cluster.trace(1, { type: 'HighWatermarkMoved', partition, highWatermark: baseOffset + 1 })
  }
  return cluster.violations.map((line) => line.split(':')[0]!)
}

const first: Write = [1, 1, 1]
const softDeletion: Write = [1, 1, 1, true]
const withoutField: Write = [2, 2, 0]
const withOtherType: Write = [3, 3, 2]

test.each<[string, string, readonly Write[], readonly string[]]>([
  ['a field that returns with another type', 'BACKWARD', [first, withoutField, withOtherType], []],
  [
    'the same at a transitive level',
    'BACKWARD_TRANSITIVE',
    [first, withoutField, withOtherType],
    [onlyCompatible.name],
  ],
  ['a gap between versions', 'NONE', [first, withOtherType], [consecutiveVersions.name]],
  ['the number of a soft-deleted version', 'NONE', [first, softDeletion, first], [consecutiveVersions.name]],
  ['the number of a version that is gone', 'NONE', [first, softDeletion, [1], first], []],
  ['the id of a version that is gone', 'NONE', [first, softDeletion, [1], [1, 1, 2]], [oneSchemaPerId.name]],
])('the commit of %s', (_, subject, writes, violated) => {
  expect(violatedBy(subject, writes)).toEqual(violated)
})
