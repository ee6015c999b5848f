/** Simulates the faults of disks and files. */

import type { diskEntries } from '../../../faults/entries/disk.ts'
import { type DiskOperationKind, refusableOperations } from '../../devices/sim-disk/disk-faults.ts'
import { EventKind } from '../../loop/event-kinds.ts'
import { nobody } from '../../loop/event-queue.ts'
import type { Injectors } from '../fault-kind.ts'
import type { Target } from '../target.ts'
import { drawDownMs, drawForMs, drawLongMs, whileFrozen } from './durations.ts'
import { rotInjectors } from './rot.ts'

/** The ending of the path of a download. */
export const DOWNLOAD = '-download.checkpoint.part'

/** A batch's base offset, length, magic, checksum and record count. Nothing protects its leader epoch. */
const positions = [7, 11, 16, 18, 60]

export const diskInjectors: Injectors<typeof diskEntries> = {
  'slow-disk': {
    draw: (choose, scope) => ({ byMs: choose.pick('by', [5, 50, 400]), forMs: drawForMs(choose, scope) }),
    inject: ({ byMs, forMs }, { machines, node, after }) => machines.node(node).disk.slow(byMs * 1000, after(forMs)),
    describe: ({ byMs, forMs }, victim) => `the disk${victim.of} is ${byMs} ms slower for ${forMs} ms`,
  },
  'slow-operation': {
    operations: ['sync', 'sync', 'sync', 'read'],
    draw: (choose, scope) => ({ byMs: drawLongMs(choose, scope) }),
    onDisk: ({ byMs }) => ({ kind: 'delay', us: byMs * 1000 }),
    disturbs: ({ byMs }, node) => ({ nodes: [node], forMs: byMs, process: 'running' }),
    describe: ({ byMs }, victim) => `a disk operation${victim.of} takes ${byMs} ms longer`,
  },
  'stalled-append': {
    operations: ['append'],
    draw: (choose, scope) => ({ forMs: drawForMs(choose, scope) }),
    inject: ({ forMs }, { machines, node, after }) => machines.node(node).pause(after(forMs)),
    onDisk: ({ forMs }) => ({ kind: 'stall', us: forMs * 1000 }),
    disturbs: whileFrozen,
    describe: ({ forMs }, victim) => `an append blocks ${victim.name} for ${forMs} ms`,
  },
  'full-disk': {
    draw: (choose, scope) => ({
      leftBytes: choose.pick('left', [0, 0, 100, 700, 3000, 20_000]),
      forMs: drawForMs(choose, scope),
    }),
    inject: ({ leftBytes, forMs, outlastsHealing }, target) => {
      if (outlastsHealing) target.machines.node(target.node).disk.staysFullUntilUs = target.after(forMs)
      fill(leftBytes, forMs, target)
    },
    describe: ({ leftBytes }, victim) => `the disk${victim.of} has only ${leftBytes} bytes free`,
  },
  'no-space': {
    operations: ['append', 'create'],
    draw: (choose, scope) => ({ forMs: drawForMs(choose, scope) }),
    onDisk: ({ forMs }, target, { kind }) => {
      fill(0, forMs, target)
      return ['append', 'create', 'makeDirectory', 'rename'].includes(kind)
        ? { kind: 'full' }
        : { kind: 'delay', us: 0 }
    },
    describe: (_strike, victim) => `the disk${victim.of} runs out of space`,
  },
  'disk-error': {
    operations: ['append', 'append', 'sync', 'sync', 'read', 'rename', 'syncDirectory', 'create', 'truncate', 'remove'],
    isAllowed: (_strike, budget, node, operation) =>
      budget.allowsCrash(node) && (!isSync(operation) || budget.allowsPowerLoss([node])),
    onDisk: (_strike, target, { kind }) => {
      if (isSync(kind)) target.victim().syncFailed()
      return { kind: 'error' }
    },
    describe: (_strike, victim) => `a disk operation${victim.of} fails`,
  },
  'torn-append': {
    operations: ['append'],
    isAllowed: (_strike, budget, node) => budget.allowsCrash(node),
    onDisk: (_strike, _target, { kind }) => ({ kind: kind === 'append' ? 'torn' : 'error' }),
    describe: (_strike, victim) => `an append${victim.of} fails after a partial write`,
  },
  'busy-file': {
    operations: refusableOperations,
    draw: (choose) => ({ forMs: choose.pick('for', [10, 10, 100, 100, 1500]) }),
    onDisk: ({ forMs }, { machines, node, after }, { path }) => {
      machines.node(node).disk.heldUntilUs.set(path, after(forMs))
      return { kind: 'delay', us: 0 }
    },
    describe: ({ forMs }, victim) => `another program holds a file${victim.of} for ${forMs} ms`,
  },
  'damaged-download': {
    needs: 'several-nodes',
    operations: ['read'],
    draw: (choose) => ({ at: choose.between('at', 0, 39) }),
    onDisk: ({ at }, { machines, node }, { path, position = 0 }) => {
      if (path.endsWith(DOWNLOAD)) {
        // Each read starts with a batch, and those before it are already verified.
        machines.node(node).disk.rot(path, position + positions[at % positions.length]!, at % 8)
        machines.loop.onDisturbance?.({ node, resource: 'disk', untilUs: machines.loop.nowUs, isFailure: true })
      }
      return { kind: 'delay', us: 0 }
    },
    describe: (_strike, victim) => `a bit flips in a snapshot that ${victim.name} has downloaded`,
  },
  'replaced-disk': {
    needs: 'replicas',
    draw: (choose, scope) => ({ downMs: drawDownMs(choose, scope) }),
    isAllowed: (_strike, budget, node) => budget.allowsEmptyDisk(node),
    inject: ({ downMs }, target) => target.victim().wipe(downMs, true),
    describe: (_strike, victim) => `${victim.name} restarts on an empty disk`,
  },
  'lost-logs': {
    needs: 'several-nodes',
    isAllowed: (_strike, budget, node) => budget.allowsLossOfLogs(node),
    inject: ({ downMs }, target) => target.victim().loseLogs(downMs),
    describe: (_strike, victim) => `${victim.name} restarts without its logs`,
  },
  'lost-disk': {
    needs: 'several-nodes',
    isAllowed: (_strike, budget, node) => budget.takeDisk(node),
    inject: (_strike, target) => target.victim().loseDisk(),
    describe: (_strike, victim) => `the disk${victim.of} is lost permanently`,
  },
  'wiped-disk': {
    needs: 'beyond-the-promise',
    draw: (choose, scope) => ({ downMs: drawDownMs(choose, scope) }),
    isAllowed: (_strike, budget) => budget.allowsDamage,
    inject: ({ downMs }, target) => target.victim().wipe(downMs, false),
    describe: (_strike, victim) => `the disk${victim.of} is replaced by an empty one`,
  },
  ...rotInjectors,
}

function fill(leftBytes: number, forMs: number, { machines, node, after }: Target): void {
  const { disk } = machines.node(node)
  disk.othersBytes += disk.freeBytes - leftBytes
  machines.loop.scheduleAt(after(forMs), EventKind.fault, nobody, () => {
    if (machines.loop.nowUs >= disk.staysFullUntilUs) disk.othersBytes = 0
  })
}

function isSync(operation: DiskOperationKind | undefined): boolean {
  return operation === 'sync' || operation === 'syncDirectory'
}
