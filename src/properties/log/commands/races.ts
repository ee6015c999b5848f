/** Something happens to a log between two steps of a longer operation. Independent commands would rarely meet these moments. */

import { counted } from '../../../render/figures.ts'
import type { Step } from '../../harness/stateful.ts'
import { progressInWords } from '../../harness/words.ts'
import type { Run } from '../log-command.ts'
import type { LogMachine } from '../log-machine.ts'
import { append, commitEverything, interleaveTransactions } from './appends.ts'
import { beginAgain, changeRole, configure, deleteRecords, flush, recreateTopic, truncate } from './changes.ts'
import { fillDisk, freeDisk, pass, restart } from './faults.ts'
import { fetch, fetchAsFollower, fetchToAborted } from './reads.ts'
import { search } from './searches.ts'

const crash: Run = (machine, step) => {
  if (machine.node.incarnation === undefined) return undefined
  const how = step.pick(['powerLoss', 'powerLoss', 'kill'])
  step.say(how === 'kill' ? 'the broker is killed' : 'the power fails')
  machine.node[how]()
  return machine.passEvents(0)
}

const failNext: Run = (machine, step) => {
  const skips = step.integer(0, 3)
  step.say(`a fault is prepared: the disk fails after ${counted(skips, 'more operation')}`)
  machine.trap = { skips, appliesTo: () => true, verdict: { kind: 'error' } }
}

const fillBriefly: Run = async (machine, step) => {
  fillDisk(machine, step)
  await machine.pass(40)
  await freeDisk(machine, step)
}

const CHANGES = [truncate, truncate, flush, restart, restart, deleteRecords, beginAgain, recreateTopic] as const
const OVERTAKERS = [append, append, truncate, deleteRecords, beginAgain, recreateTopic] as const
const INTRUDERS = [
  crash,
  crash,
  failNext,
  fillBriefly,
  restart,
  truncate,
  deleteRecords,
  fetch,
  recreateTopic,
  configure,
] as const

async function intrude(machine: LogMachine, step: Step, eventsMax: number): Promise<void> {
  const events = step.integer(0, eventsMax)
  await step.part(() => {
    step.say(`the broker works on for ${progressInWords(events + 1)}`)
    return machine.passEvents(events)
  })
  await step.part(() => step.pick(INTRUDERS)(machine, step))
}

export const raceChange: Run = async (machine, step) => {
  await step.part(() => step.pick(CHANGES)(machine, step))
  await intrude(machine, step, step.pick([4, 10, 30]))
}

/** The log changes while a read waits for the disk. */
export const raceRead: Run = async (machine, step) => {
  await step.part(() => step.pick([fetch, search])(machine, step))
  for (let left = step.integer(1, 3); left > 0; left--) await step.part(() => step.pick(OVERTAKERS)(machine, step))
  await step.part(() => pass(machine, step))
}

/** The end of the log is replaced while a read waits for the disk, or for the transaction index. */
export const raceTruncation: Run = async (machine, step) => {
  const reading = step.oneIn(2)
    ? [append, fetchAsFollower]
    : [interleaveTransactions, commitEverything, interleaveTransactions, fetch]
  for (const run of [...reading, truncate, append, pass]) await step.part(() => run(machine, step))
}

/** Reads end at aborted transactions, whose index may have been cut or rebuilt. */
export const readAborted: Run = async (machine, step) => {
  await step.part(() => interleaveTransactions(machine, step))
  if (step.oneIn(2)) await step.part(() => step.pick([truncate, truncate, restart])(machine, step))
  for (const run of [commitEverything, fetchToAborted]) await step.part(() => run(machine, step))
}

/** A change finds the disk full, while the log has records and a leader epoch to flush. */
export const changeWithoutRoom: Run = async (machine, step) => {
  for (const run of [changeRole, append, fillDisk, step.oneIn(2) ? flush : step.pick(CHANGES), pass, freeDisk])
    await step.part(() => run(machine, step))
  if (step.oneIn(2)) await step.part(() => restart(machine, step))
}

export const raceCleaner: Run = async (machine, step) => {
  if (!step.oneIn(4)) await step.part(() => commitEverything(machine, step))
  if (step.oneIn(2)) await step.part(() => step.pick([fetch, search])(machine, step))
  await startCleaner(machine, step)
  await intrude(machine, step, step.pick([8, 30, 60]))
}

/** The cleaner removes aborted transactions while a read of them waits for the disk, or for the transaction index. */
export const cleanUnderRead: Run = async (machine, step) => {
  for (const run of [
    interleaveTransactions,
    commitEverything,
    append,
    append,
    commitEverything,
    fetch,
    startCleaner,
    pass,
  ])
    await step.part(() => run(machine, step))
}

const startCleaner: Run = async (machine, step) => {
  step.say('the broker flushes its logs, and its log cleaner starts')
  let isAwake = false
  await machine.act(() => {
    const { process } = machine
    for (const { log } of process.held.values())
      log.flush(() => {
        isAwake = true
        process.cleaner.cleanNow(process.once('a cleaning'))
      })
  })
  await machine.passEvents(100, () => isAwake)
}
