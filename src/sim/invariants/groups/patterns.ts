import { errorCode } from '../../../protocol/errors.ts'
import { re2Patterns } from '../../../world/re2-patterns.ts'
import { MATCHER } from '../../facts/tenants.ts'
import { type Catalog, distinct } from '../../model/groups/catalog.ts'
import { type ConsumerGroup, membersOf } from '../../model/groups/consumer-group.ts'
import type { AtGroup } from '../../model/groups/facts.ts'
import type { GroupState } from '../../model/groups/term.ts'
import type { Model } from '../../model/model.ts'
import { isAllowed } from '../../model/security/permissions.ts'
import { differenceOf, type Finding, findProblem } from '../findings.ts'
import { checkEach, protocolRule } from '../invariant.ts'
import { inGroup } from './listeners.ts'

/** A matching takes a slice for each pattern, may take one for each topic, and waits for those of other groups. */
const SLICES_MAX = 20

/** When a heartbeat first found that the matches of a group lack `what`, and when the heartbeat arrived that had to start the matching. */
interface Lack {
  readonly what: string
  readonly sinceUs: number
  readonly dueUs?: number
}

/** Whether a pattern matches a topic, by both. Compiling a pattern is too slow for every heartbeat. */
type Matches = Map<string, boolean>

export const patternsAreMatched = protocolRule('L6 patterns are matched', {
  statement:
    'The stored matches of a pattern are the topics that match it, and that the member may describe. A new pattern or topic is matched within the refresh interval.',
  source: 'KIP-848',
  initial: () => ({ lacks: new WeakMap<GroupState, Lack>(), known: new Map() as Matches }),
  GroupWritten: ({ lacks, known }, fact, model) => {
    if (patternsOf(fact.before.consumer).join() !== patternsOf(fact.after.consumer).join()) lacks.delete(fact.group)
    return checkEach(fact.records, ({ record }) => {
      if (record.type !== 'ConsumerGroupRegularExpression' || record.value === null) return undefined
      const { regularExpression: pattern } = record.key
      const expected = matchesOf(known, model.catalogs.at(Number(record.value.version) + 1), pattern).filter(
        isVisibleTo(fact, model),
      )
      const problem = differenceOf(expected, record.value.topics, 'topics')
      return inGroup(fact, problem && `the matches of ${pattern} are wrong: ${problem}`)
    })
  },
  GroupCallAnswered: ({ lacks, known }, { call }, model) => {
    const { term, group } = call
    if (call.api !== 'ConsumerGroupHeartbeat' || call.error !== errorCode.NONE || !term || !group) return undefined
    // A coordinator does not try again if the matches were too large to be written.
    const what =
      group.consumer &&
      !term.hasRefusedBatch &&
      lackOf(known, term.catalog, group.consumer, isVisibleTo({ term, group }, model))
    const lack = lacks.get(group)
    if (!what) return void lacks.delete(group)
    if (lack?.what !== what) return void lacks.set(group, { what, sinceUs: term.nowUs })
    const ms = term.node.setting('internal.group.regex.interval.ms')
    // The matching starts with a heartbeat, which may have waited long for its response.
    // As in Kafka, one with which a member leaves need not start it.
    const interval = { sinceUs: lack.sinceUs, ms: ms + (term.nowUs - call.waitsSinceUs) / 1000 }
    const isDue = call.body.memberEpoch >= 0 && term.hasHadTime(interval)
    if (lack.dueUs === undefined) return void (isDue && lacks.set(group, { ...lack, dueUs: term.nowUs }))
    const slices = SLICES_MAX + term.groups.size * term.catalog.topics.length
    const isLate = term.mustHaveExpired({ sinceUs: lack.dueUs, ms: term.slicesMs(slices) })
    return inGroup({ term, group }, isLate && `${what} is still not matched after the refresh interval of ${ms} ms`)
  },
})

/** The members of all other groups may describe every topic. */
function isVisibleTo({ term, group }: Pick<AtGroup, 'term' | 'group'>, { metadata }: Model) {
  const sender = { user: MATCHER, tenant: '' }
  return (name: string) =>
    group.id !== MATCHER ||
    isAllowed(metadata.security, term.node.options.settings, sender, { operation: 'Describe', type: 'Topic', name })
}

function patternsOf(group: ConsumerGroup | undefined): readonly string[] {
  return [
    ...new Set(
      membersOf(group)
        .map((one) => one.pattern)
        .filter(Boolean),
    ),
  ].sort()
}

function lackOf(
  known: Matches,
  catalog: Catalog,
  group: ConsumerGroup,
  isVisible: (topic: string) => boolean,
): Finding {
  return findProblem(patternsOf(group), (pattern) => {
    const matches = group.matches.get(pattern)
    if (matches === undefined) return `the pattern ${pattern}`
    const missing = matchesOf(known, catalog, pattern).find((name) => !matches.includes(name) && isVisible(name))
    return missing && `the topic ${missing}`
  })
}

function matchesOf(known: Matches, { topics }: Catalog, text: string): readonly string[] {
  return distinct(topics.map(({ name }) => name)).filter((name) => {
    const pattern = known.has(`${name}/${text}`) ? undefined : re2Patterns.compile(text)
    if (pattern !== undefined) known.set(`${name}/${text}`, typeof pattern !== 'string' && pattern.matches(name))
    return known.get(`${name}/${text}`)
  })
}
