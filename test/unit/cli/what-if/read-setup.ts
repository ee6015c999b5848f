/** Reads a setup as `samsa what-if` does before its search. */

import { join } from 'node:path'
import { gatherCluster, gatherLocal, type SourceFlags } from '../../../../src/cli/what-if/gathered.ts'
import { setupText } from '../../../../src/cli/what-if/shown-setup.ts'
import { topicSetupsOf } from '../../../../src/cli/what-if/topic-setup.ts'
import { type TrafficFlags, trafficNotes } from '../../../../src/cli/what-if/traffic-notes.ts'
import { gapsOf } from '../../../../src/what-if/notes.ts'
import { projectWith } from '../../../support/project-with.ts'

/** `open` has the reasons of all gaps. */
export async function readSetup(flags: SourceFlags & TrafficFlags) {
  const local = gatherLocal(flags)
  const cluster = await gatherCluster(flags, local)
  const read = topicSetupsOf(cluster, local, flags)[0]!
  const open = [...read.gaps, ...gapsOf(read.setup)].map(({ reason }) => reason)
  return {
    ...read,
    ...read.setup,
    caveats: read.caveats,
    gaps: read.gaps,
    open,
    text: setupText(read, trafficNotes(flags, cluster, read)),
  }
}

/** Writes the files into a new folder, and returns their paths. */
export function written(files: Readonly<Record<string, string | Uint8Array>>): readonly [string, ...string[]] {
  const root = projectWith(files)
  const [first, ...others] = Object.keys(files).map((name) => join(root, name))
  return [first!, ...others]
}
