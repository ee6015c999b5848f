/**
 * A machine on which an operator restores backups. It has no listeners and never contacts the cluster. This is how a run covers
 * damage that the cluster could not survive.
 */

import { syncDirectory, syncNamed } from '../../../broker/log/files.ts'
import { DiskError } from '../../../world/disk.ts'
import { silentTrace } from '../../../world/trace.ts'
import type { World } from '../../../world/world.ts'
import type { DiskInjector, DiskOperationKind } from '../../devices/sim-disk/disk-faults.ts'
import type { SimDisk } from '../../devices/sim-disk/sim-disk.ts'
import type { SimNode } from '../../devices/sim-node.ts'
import type { SimulatedMachines } from '../../devices/simulated-machines.ts'
import { EventKind } from '../../loop/event-kinds.ts'
import { nobody } from '../../loop/event-queue.ts'
import type { Backup } from './backup.ts'

export const SPARE = { id: 998, hostName: 'spare' } as const

/** No fault slows this machine, and its work takes at most some hundred syncs. */
const WORK_US = 20_000_000

const changesFiles = (kind: DiskOperationKind): boolean => kind !== 'read' && kind !== 'lock'

/** The operations at which each kind of interruption can happen. */
const INTERRUPTS = {
  kill: changesFiles,
  powerLoss: changesFiles,
  error: changesFiles,
  full: (kind) => kind === 'append' || kind === 'create' || kind === 'rename',
  read: (kind) => kind === 'read',
} satisfies Record<string, typeof changesFiles>

/** What a process has returned, or the message of its error. The error's name comes first, unless it is a plain `Error`. */
export type SpareOutcome<Result> = Result | { readonly error: string }

type Work<Result> = (world: World, disk: SimDisk) => Promise<Result>

/**
 * A fault at one read, or at one change or sync of a file. It does not happen if the work needs fewer. Once the process has
 * crashed or ended after it, `resume` runs in a new one.
 */
export interface Interruption<Result> {
  readonly afterOperations: number
  readonly how: keyof typeof INTERRUPTS
  readonly onStruck: () => void
  readonly resume: Work<Result>
}

export class SpareMachine {
  readonly #machines: SimulatedMachines
  #machine: SimNode | undefined
  #isRestarting = false

  constructor(machines: SimulatedMachines) {
    this.#machines = machines
  }

  get isIdle(): boolean {
    return this.#machine?.incarnation === undefined && !this.#isRestarting
  }

  /** Runs `work` in a new process, on a disk that has only the backup. The machine must be idle, and is again when `done` is called. */
  run<Result>(
    backup: Backup,
    work: Work<Result>,
    done: (outcome: SpareOutcome<Result>) => void,
    interruption?: Interruption<Result>,
  ): void {
    this.#machine ??= this.#machines.addNode(SPARE)
    const machine = this.#machine
    machine.disk.wipe()
    if (interruption === undefined) return write(this.#start(machine, work, done), backup)
    const { afterOperations, how, onStruck, resume } = interruption
    const { loop } = this.#machines
    let operations = 0
    const restart = () => void this.#start(machine, resume, done)
    const injector: DiskInjector = ({ kind }) => {
      if (!INTERRUPTS[how](kind) || operations++ !== afterOperations) return undefined
      onStruck()
      if (how === 'read') return { kind: 'error' }
      if (how === 'full' || how === 'error') return { kind: how }
      this.#isRestarting = true
      loop.scheduleAt(loop.nowUs, EventKind.harness, nobody, restart)
      return { kind: 'crash', when: 'before', how }
    }
    const workOnDurableFiles: Work<Result> = async (world, disk) => {
      await syncAll(world, backup)
      disk.injector = injector
      return work(world, disk)
    }
    const ended = (outcome: SpareOutcome<Result>, cause?: unknown) =>
      operations > afterOperations && (cause === undefined || cause instanceof DiskError) ? restart() : done(outcome)
    write(this.#start(machine, workOnDurableFiles, ended), backup)
  }

  #start<Result>(
    machine: SimNode,
    work: Work<Result>,
    done: (outcome: SpareOutcome<Result>, cause?: unknown) => void,
  ): World {
    this.#isRestarting = false
    machine.disk.injector = undefined
    const process = machine.startProcess()
    const end = (outcome: SpareOutcome<Result>, cause?: unknown): void => {
      if (!process.alive) return
      machine.kill()
      done(outcome, cause)
    }
    const fail = (error: unknown): void => end({ error: describeError(error) }, error)
    const world = { ...process, trace: silentTrace, halt: fail }
    world.clock.setTimer(WORK_US, () => fail('it neither succeeds nor fails'))
    // Faults are injected between events, where no promise may be settled.
    world.clock.setTimer(0, () => world.promises.whenSettled(work(world, machine.disk), end, fail))
    return world
  }
}

function describeError(error: unknown): string {
  return error instanceof Error && error.name === 'Error' ? error.message : String(error)
}

function directoriesOf(backup: Backup): ReadonlySet<string> {
  return new Set([...backup.keys()].filter((path) => path.includes('/')).map((path) => path.split('/')[0]!))
}

async function syncAll(world: World, backup: Backup): Promise<void> {
  await Promise.all([...backup.keys()].map((path) => syncNamed(world, path)))
  await Promise.all(['', ...directoriesOf(backup)].map((directory) => syncDirectory(world, directory)))
}

function write({ disk }: World, backup: Backup): void {
  for (const directory of directoriesOf(backup)) disk.makeDirectory(directory)
  for (const [path, bytes] of backup) {
    const file = disk.open(path, { create: true })
    if (bytes.length > 0) file.append([bytes])
    file.close()
  }
}
