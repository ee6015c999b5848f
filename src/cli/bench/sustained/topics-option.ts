/** Checks `--topics` of `samsa bench run`, as far as that needs no cluster. */

import type { Workload } from '../../../bench/sustained/scenario.ts'
import { topicNameProblem } from '../../../broker/controller/topic-name.ts'
import { printable } from '../../../render/printable.ts'
import { wrongUsage } from '../../command-error.ts'
import type { SustainedFlags } from './options.ts'

/** The workload on the user's topics, if there are any. @throws {CommandError} */
export function onGivenTopics(workload: Workload, flags: SustainedFlags): Workload {
  if (flags.topics === undefined) {
    if (flags.allowWrites === true) throw wrongUsage('--allow-writes needs --topics')
    return workload
  }
  const names = [...new Set(flags.topics)]
  for (const name of names) {
    const problem = name.startsWith('__') ? 'such topics are internal to Kafka' : topicNameProblem(name)
    if (problem !== undefined) throw wrongUsage(printable(`--topics cannot take "${name}": ${problem}`))
  }
  if (flags.bootstrap === undefined || flags.against !== undefined)
    throw wrongUsage('--topics names the topics of one running cluster; give --bootstrap, and no --against')
  if (flags.replicas !== undefined) throw wrongUsage('the topics of --topics keep their replicas; leave out --replicas')
  if (flags.allowWrites !== true && flags.dryRun !== true) {
    throw wrongUsage(
      `the benchmark would add records to ${names.join(', ')}, where they stay and reach every consumer; add --allow-writes if that is intended`,
    )
  }
  return { ...workload, topics: names.length, existingTopics: names }
}
