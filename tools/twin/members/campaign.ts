/** Many sequences of members of groups: classic ones, those of the new protocol, and both in one group, several at a time. */

import { serveGroups } from '../serve-groups.ts'
import { compareMembers, type MembersOptions } from './compare-members.ts'
import { compareMixedMembers } from './compare-mixed-members.ts'
import { compareNewConsumers } from './compare-new-consumers.ts'

/** Runs `sequences` of each kind; a story for each in which the brokers part. Lane n draws from `seed + n`. */
export async function runMembersCampaign(options: MembersOptions, lanes: number): Promise<readonly string[]> {
  await Promise.all([options.samsa, options.apache].map(serveGroups))
  const shares = Array.from({ length: Math.min(lanes, options.sequences) }, (_, lane) => ({
    ...options,
    seed: options.seed + lane,
    sequences: Math.ceil((options.sequences - lane) / lanes),
  }))
  const stories: string[] = []
  for (const compare of [compareMembers, compareNewConsumers, compareMixedMembers]) {
    stories.push(...(await Promise.all(shares.map(compare))).flat())
  }
  return stories
}
