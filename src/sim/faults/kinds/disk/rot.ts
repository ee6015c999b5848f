/** One bit of a file flips permanently. The durability contract does not cover this. */

import { META_PROPERTIES } from '../../../../broker/log/directory/file-names.ts'
import { integer, text } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'

export interface Rot {
  readonly kind: 'rot'
  /** A part of the path of the file. */
  readonly path: string
  /** Selects the file among those that match, and the bit. */
  readonly at: number
}

export const rot: FaultKind<Rot> = {
  kind: 'rot',
  summary: 'a bit on the disk flips',
  fields: { path: text, at: integer(0) },
  needs: 'beyond-the-promise',
  weight: 4,
  draw: (choose) => ({
    path: choose.pick('path', ['.log', '.index', '.snapshot', META_PROPERTIES, 'quorum-state']),
    at: choose.between('at', 0, 4095),
  }),
  isAllowed: (_strike, budget) => budget.allowsDamage,
  inject: ({ path, at }, target) => {
    const { disk } = target.machines.node(target.node)
    const files = disk.files().filter((name) => name.includes(path) && disk.peek(name).length > 0)
    const file = files[at % Math.max(1, files.length)]
    if (file !== undefined && disk.rot(file, at % disk.peek(file).length, at % 8)) target.victim().rotted(file)
  },
  describe: ({ path }, victim) => `a bit flips in ${path}${victim.of}`,
}
