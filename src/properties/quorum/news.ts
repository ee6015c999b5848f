/** Which lines of the simulator's timeline the story of a quorum has. */

import type { Line } from '../../sim/story/entry.ts'
import { isNotable } from '../harness/narration.ts'

const UNTOLD = ['ControllerElected', 'ControllerResigned', 'ControllerResponded', 'MetadataBatchCommitted']

/** Leaves out the short-lived roles of an election, because its votes say more. */
export function isQuorumNews(line: Line, type: string): boolean {
  return isNotable(line) && !UNTOLD.includes(type) && !/^is (unattached|prospective)/.test(line.what)
}
