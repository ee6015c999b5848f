import { beforeEach, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../src/broker/log/partition-log.ts'
import {
  configOf,
  createLog,
  flush,
  load,
  logFile,
  markerOf,
  read,
} from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { assignOffsets } from '../../../../src/protocol/record-batch-patch.ts'
import { decodeRecords } from '../../../../src/protocol/records.ts'
import { appendKeyed, clean, keyed, smallSegments } from '../../../support/broker/cleaner-fixture.ts'

let machine: SimulatedMachine
let log: PartitionLog

beforeEach(() => {
  machine = new SimulatedMachine()
  log = createLog(machine, smallSegments)
})

function append(batch: Uint8Array): void {
  assignOffsets(batch, 0, log.endOffset, 0)
  expect(log.appendReplicated(batch).kind).toBe('appended')
}

/** Starts a reader, and merges all finished segments while its `nth` read waits for the disk. */
async function mergeDuringRead(nth: number, start: () => void): Promise<void> {
  await flush(machine, log)
  let reads = 0
  machine.node.disk.injector = ({ kind }) =>
    kind === 'read' && ++reads === nth ? { kind: 'delay', us: 5_000_000 } : undefined
  start()
  while (reads < nth) await machine.runEvents(1)
  log.configure(configOf({ 'cleanup.policy': 'compact' }))
  await clean(machine, log)
  expect(log.segments).toHaveLength(2)
  await machine.runAll()
}

it.each([1, 2, 3, 4])(
  'a search finds each aborted transaction once if segments are merged during read %i',
  async (nth) => {
    const producerIds = [1, 2, 3, 4]
    for (const producerId of producerIds)
      append(keyed('a=1', { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true }))
    for (const producerId of producerIds) append(markerOf('ABORT', producerId))
    append(keyed('z=1'))
    const found: number[] = []
    await mergeDuringRead(nth, () =>
      log.abortedTransactions(0, 4, (_, aborted) => found.push(...aborted.map(({ producerId }) => producerId))),
    )
    expect(found).toEqual(producerIds)
  },
)

it('a read in a gap after a segment skips no records that are merged meanwhile', async () => {
  appendKeyed(log, ['a=1', 'b=1', 'c=1', 'd=1', 'e=1'])
  await flush(machine, log)
  machine.crash('kill')
  machine.startProcess().disk.remove(logFile(1))
  log = await load(machine, { settings: smallSegments, recoveryPoint: 5 })
  const asked = { offset: 1, upTo: 5, maxBytes: 1, atLeastOne: true }
  const offsets = [decodeRecords(await read(machine, log, asked), 0)[0]!.offset]
  await mergeDuringRead(1, () => log.read(asked, (_, bytes) => offsets.push(decodeRecords(bytes, 0)[0]!.offset)))
  expect(offsets).toEqual([2, 2])
})

it.each([
  ['an append', false, () => append(keyed('b=1'))],
  ['retention below its offset', false, () => log.moveStart(1)],
  ['retention beyond its offset', true, () => log.moveStart(2)],
  ['the cleaner', true, () => clean(machine, log)],
  ['a truncation', true, () => machine.run(log.truncate(2))],
])('a reader decides whether %s is a rewrite: %s', async (_, isRewrite, change) => {
  appendKeyed(log, ['a=1', 'a=2', 'a=3'])
  const wasRewritten = log.watchRewrites(1)
  await change()
  expect(wasRewritten()).toBe(isRewrite)
})
