/** Simulates damage at rest: bytes that change on a disk without a write. */

import { CLEAN_SHUTDOWN_MARKER, META_PROPERTIES } from '../../../broker/log/directory/file-names.ts'
import type { diskEntries } from '../../../faults/entries/disk.ts'
import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { Injectors } from '../fault-kind.ts'
import type { Target } from '../target.ts'

/** Parts of the paths of every kind of file. */
const rottingFiles = [
  ...['.log', '.index', '.timeindex', '.txnindex', '.snapshot'],
  ...['leader-epoch-checkpoint', 'partition.metadata', 'offset-checkpoint', 'offset-checkpoint'],
  ...[`${METADATA_PARTITION}/0`, `${METADATA_PARTITION}/0`, '.checkpoint', 'quorum-state'],
  ...[META_PROPERTIES, CLEAN_SHUTDOWN_MARKER],
]

export const rotInjectors: Injectors<Pick<typeof diskEntries, 'rot' | 'damaged-batch'>> = {
  rot: {
    draw: (choose) => ({
      path: choose.pick('path', rottingFiles),
      at: choose.between('at', 0, 999_999),
      bit: choose.between('bit', 0, 7),
    }),
    isAllowed: (_strike, budget, node) => budget.takeRot(node),
    inject: ({ path, at, bit, bytes = 1 }, target) => {
      const { disk } = target.machines.node(target.node)
      const isAllowed = (name: string): boolean => target.budget.allowsRot(target.node, partitionOf(name))
      const files = disk.files().filter((name) => name.includes(path) && disk.peek(name).length > 0 && isAllowed(name))
      const file = files[at % Math.max(1, files.length)]
      if (file === undefined) return
      const position = (bit === undefined ? at : Math.floor(at / files.length)) % disk.peek(file).length
      flip(target, file, { position, bytes, bit: bit ?? at % 8 })
    },
    describe: ({ path, bytes = 1 }, victim) =>
      `${bytes > 1 ? `${bytes} bytes change` : 'a bit flips'} in ${path}${victim.of}`,
  },
  'damaged-batch': {
    needs: 'replicas',
    draw: (choose) => ({
      at: choose.between('at', 0, 999_999),
      bytes: choose.pick('bytes', [1, 2, 2, 5, 40]),
      ...(choose.oneIn('is-anywhere', 4) ? {} : { prefers: choose.pick('prefers', ['marker', 'end'] as const) }),
    }),
    isAllowed: (_strike, budget) => budget.takeDamagedBatches(),
    inject: ({ at, bytes, prefers }, target) => {
      const all = target.replaceableBatches?.(target.node) ?? []
      const allowed = all.filter(({ file }) => target.budget.allowsDamagedBatch(partitionOf(file)!))
      const shared = preferring(allowed, ({ isDamagedElsewhere }) => isDamagedElsewhere)
      const markers = preferring(shared, ({ header }) => prefers === 'marker' && header.isControl)
      const batches = preferring(markers, ({ isNearEnd }) => prefers !== undefined && isNearEnd)
      const batch = batches[at % Math.max(1, batches.length)]
      if (batch === undefined) return
      const within = Math.floor(at / batches.length) % batch.header.sizeBytes
      const count = Math.min(bytes, batch.header.sizeBytes - within)
      flip(target, batch.file, { position: batch.position + within, bytes: count, bit: at % 8 })
    },
    describe: ({ bytes }, victim) => `up to ${bytes} bytes change in a flushed batch${victim.of}`,
  },
}

function flip(
  target: Target,
  file: string,
  { position, bytes, bit }: Record<'position' | 'bytes' | 'bit', number>,
): void {
  const { disk } = target.machines.node(target.node)
  for (let at = position; at < position + bytes; at++) if (disk.rot(file, at, bit)) target.victim().rotted(file, at)
}

function preferring<T>(all: readonly T[], isPreferred: (one: T) => boolean): readonly T[] {
  return all.some(isPreferred) ? all.filter(isPreferred) : all
}

/** Undefined for the files that belong to no topic. */
function partitionOf(path: string): string | undefined {
  const directory = path.slice(0, Math.max(0, path.indexOf('/')))
  return directory === '' || directory === METADATA_PARTITION ? undefined : directory
}
