/** A log directory that is written, changed file by file and loaded again, and what its readers get. */

import { expect } from 'vitest'
import { RECOVERY_POINTS } from '../../../../src/broker/log/directory/file-names.ts'
import { LogDirectory } from '../../../../src/broker/log/directory/log-directory.ts'
import type { PartitionLog } from '../../../../src/broker/log/partition-log.ts'
import { logRules } from '../../../../src/broker/log/rules.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { findLogs } from '../../../../src/broker/replication/present-logs.ts'
import {
  appendAll,
  configOf,
  DIRECTORY,
  find,
  flush,
  hex,
  markerOf,
  read,
} from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { readBatchHeader } from '../../../../src/protocol/record-batch.ts'
import type { Uuid } from '../../../../src/protocol/uuid.ts'
import { promised } from '../../../../src/world/promises.ts'

const topicId = 'oNQbK3Q1TxiKpGVDqZ3CQA' as Uuid
const EPOCH_MAX = 5

export type Stop = 'a clean stop' | 'a kill'
export type Files = ReadonlyMap<string, Uint8Array>

export async function start(machine: SimulatedMachine, policy: string, lines: string[] = [], isReplicated = true) {
  const { world } = machine
  const config = configOf({ 'segment.bytes': '450', 'index.interval.bytes': '100', 'cleanup.policy': policy })
  const observer = new Observer(world.trace, (level, line) => level !== 'info' && lines.push(line))
  const directory = await LogDirectory.open({ world, observer, rules: logRules, nodeId: 1 })
  let log: PartitionLog | undefined
  await directory.start(async () => {
    const { present } = await findLogs(directory, new Map([[DIRECTORY, topicId]]))
    if (present.has(DIRECTORY)) log = await directory.load(DIRECTORY, config, { epochMax: EPOCH_MAX, isReplicated })
  })
  return { directory, log: log ?? directory.create(DIRECTORY, topicId, config) }
}

/** Four segments with three epochs, aborted transactions, timestamps out of order, and deleted records. */
export async function written(stop: Stop, policy = 'delete') {
  const machine = new SimulatedMachine()
  const { directory, log } = await machine.run(start(machine, policy))
  for (const [round, epoch] of [0, 0, 2, 2, 5].entries()) {
    const transactional = { producerId: 7, producerEpoch: 0, baseSequence: round, isTransactional: true }
    appendAll(log, [{ values: ['first', 'second'], timestamp: [1000, 3000, 2000, 4000, 3500][round]! }], epoch)
    appendAll(log, [{ values: ['inside'], timestamp: 1500, ...transactional }], epoch)
    log.append(markerOf(round % 2 === 0 ? 'ABORT' : 'COMMIT', 7), epoch)
    appendAll(log, [{ values: ['a', 'b', 'c'], timestamp: 1200 + round }], epoch)
  }
  await flush(machine, log)
  log.moveStart(2)
  const expected = await contentsOf(machine, log)
  const recoveryPoints = filesOf(machine).get(RECOVERY_POINTS)!
  await (stop === 'a clean stop' ? machine.run(directory.stop(1)) : checkpoint(machine, directory))
  const files = new Map(filesOf(machine))
  // The kill comes between two checkpoints, so the recovery point is still 0.
  if (stop === 'a kill') files.set(RECOVERY_POINTS, recoveryPoints)
  const { disk } = machine.node
  const paths = disk.files().filter((path) => !/^(meta\.properties|\.lock)$/.test(path))
  return { expected, files, paths }
}

export function machineWith(files: Files): SimulatedMachine {
  const machine = new SimulatedMachine()
  const { disk } = machine.world
  disk.makeDirectory(DIRECTORY)
  for (const [path, bytes] of files) {
    const file = disk.open(path, { create: true })
    file.append([bytes])
    file.close()
  }
  return machine
}

export async function loaded(files: Files, policy = 'delete') {
  const machine = machineWith(files)
  const lines: string[] = []
  const { directory, log } = await machine.run(start(machine, policy, lines))
  return { machine, directory, log, lines }
}

/** What readers get. A batch that cannot be read is undefined. */
export async function contentsOf(machine: SimulatedMachine, log: PartitionLog) {
  const { startOffset, endOffset } = log
  const unlessCorrupt = (error: unknown) => expect(error).toMatchObject({ code: 'CORRUPT' }) as undefined
  const batches = []
  for (let offset = startOffset; offset < endOffset; offset++) {
    const bytes = await read(machine, log, { offset, upTo: endOffset, maxBytes: 1, atLeastOne: true }).catch(
      (error) => void unlessCorrupt(error),
    )
    batches.push(bytes && { epoch: readBatchHeader(bytes, 0).leaderEpoch, rest: hex(bytes.slice().fill(0, 12, 16)) })
  }
  const times = []
  for (const time of [1100, 2500, 3200, 3700, -1])
    times.push(await find(machine, log, time).catch((error) => void unlessCorrupt(error)))
  const aborted = await machine
    .run(promised(machine.world.promises, (done) => log.abortedTransactions(startOffset, endOffset, done)))
    .catch((error) => void unlessCorrupt(error))
  return { startOffset, endOffset, batches, times, aborted, stableEnd: log.lastStableOffset(endOffset) }
}

type Contents = Awaited<ReturnType<typeof contentsOf>>

/** Returns the batches that cannot be read. */
export function unreadable(actual: Contents, expected: Contents, where: string): Set<string> {
  expect([actual.startOffset, actual.endOffset], where).toEqual([expected.startOffset, expected.endOffset])
  expect(
    actual.batches.map((batch, at) => (batch ?? expected.batches[at]!).rest),
    where,
  ).toEqual(expected.batches.map((batch) => batch!.rest))
  expect(
    actual.times.map((found, at) => found ?? expected.times[at]),
    where,
  ).toEqual(expected.times)
  return new Set(expected.batches.filter((_, at) => actual.batches[at] === undefined).map((batch) => batch!.rest))
}

export function changed(files: Files, path: string, change: (bytes: Uint8Array) => Uint8Array | undefined): Files {
  const bytes = change(files.get(path)!.slice())
  return new Map([...files].flatMap((file) => (file[0] !== path ? [file] : bytes === undefined ? [] : [[path, bytes]])))
}

export const flipped = (position: number, bits: number) => (bytes: Uint8Array) =>
  bytes.with(position, bytes[position]! ^ bits)

export const filesOf = ({ node: { disk } }: SimulatedMachine): Files =>
  new Map(disk.files().map((path) => [path, disk.peek(path).slice()]))

export const checkpoint = (machine: SimulatedMachine, directory: LogDirectory) =>
  machine.run(promised(machine.world.promises, (done) => directory.checkpoint((error) => done(error, 0))))
