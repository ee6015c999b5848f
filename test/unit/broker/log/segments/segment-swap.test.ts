import { expect, it } from 'vitest'
import { parseOffsetFileName } from '../../../../../src/broker/log/files.ts'
import { finishSwap } from '../../../../../src/broker/log/recovery/swap-recovery.ts'
import {
  configOf,
  createLog,
  DIRECTORY,
  file,
  flush,
  hex,
  markerOf,
} from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import { amount } from '../../../../support/amount.ts'
import { appendKeyed, beginCleaning, clean, smallSegments } from '../../../../support/broker/cleaner-fixture.ts'

/** 130 seeds reach every pair of moments for the two power losses. */
const SEEDS = amount(600, 130)

/** Segments that one cleaning makes one of, and the active one. */
async function dirtyLog(seed: number, hasAborted: boolean) {
  const machine = new SimulatedMachine(seed)
  const log = createLog(machine, smallSegments)
  const roomy = configOf({ 'cleanup.policy': 'compact', 'index.interval.bytes': '0' })
  if (hasAborted) {
    // The first cleaning takes the transaction's batch and keeps its entry; the next one takes the entry.
    appendKeyed(log, ['x=1'], { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true })
    log.append(markerOf('ABORT', 7, 1), 0)
    appendKeyed(log, ['y=1'])
    log.configure(roomy)
    await clean(machine, log)
    log.configure(configOf(smallSegments))
  }
  appendKeyed(log, ['a=1', 'a=2', 'b=1', 'c=1'])
  await flush(machine, log)
  log.configure(roomy)
  return { machine, log }
}

/** Names and contents of the files of those segments. */
function segmentFiles(machine: SimulatedMachine, activeOffset: number): string {
  const names = machine.names(DIRECTORY).filter((name) => {
    const parsed = parseOffsetFileName(name)
    return parsed !== undefined && parsed.kind !== 'snapshot' && parsed.offset < activeOffset
  })
  // A marker's delete horizon depends on the seed.
  const content = (name: string, bytes: Uint8Array) => (name.endsWith('.log') ? bytes.length : hex(bytes))
  return names.map((name) => `${name} ${content(name, machine.peek(file(name)))}`).join('\n')
}

/** Lets the work run until the power fails: after so many renames and removals, or at its end. */
async function losePower(machine: SimulatedMachine, changes: number, work: () => unknown): Promise<void> {
  let left = changes
  machine.node.disk.injector = ({ kind }) =>
    (kind === 'rename' || kind === 'remove') && --left === 0
      ? { kind: 'crash', how: 'powerLoss', when: 'after' }
      : undefined
  work()
  await machine.runAll()
  machine.node.disk.injector = undefined
  if (left > 0) machine.crash('powerLoss')
  machine.startProcess()
}

it.each([false, true])(
  'two power losses in a swap leave all old files or all new (aborted: %s)',
  async (hasAborted) => {
    const whole = await dirtyLog(0, hasAborted)
    const active = whole.log.endOffset - 1
    const old = segmentFiles(whole.machine, active)
    await whole.machine.run(beginCleaning(whole.machine, whole.log)!)
    const expected = [old, segmentFiles(whole.machine, active)]
    const seen = new Set<string>()
    for (let seed = 0; seed < SEEDS; seed++) {
      const { machine, log } = await dirtyLog(seed, hasAborted)
      const recover = () => finishSwap(machine.world, DIRECTORY, machine.names(DIRECTORY))
      await losePower(machine, 1 + (seed % (hasAborted ? 26 : 17)), () => beginCleaning(machine, log))
      await losePower(machine, 1 + (seed % 5), recover)
      await machine.run(recover())
      expect(expected, `seed ${seed}`).toContain(segmentFiles(machine, active))
      seen.add(segmentFiles(machine, active))
    }
    expect(seen.size).toBe(2)
  },
)
