// handouts/assignor.md

import type { Member, Shares } from './types.js'

export function assign(members: Member[], partitions: string[]): Shares {
  return { [members[0].id]: partitions }
}
