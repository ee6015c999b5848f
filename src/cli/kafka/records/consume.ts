/**
 * `samsa consume`: prints the records of a topic, one per line, and waits for new ones. As a group member it commits
 * what it has printed, and can subscribe to a pattern. If the reader of its pipe leaves, it takes the last commits back.
 * Without a group it reads every partition.
 */

import type { TopicDescription } from '../../../client/admin.ts'
import type { Client } from '../../../client/client.ts'
import type { Assignment } from '../../../client/consumer.ts'
import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { GroupConsumerOptions, GroupProtocol } from '../../../client/group/group-options.ts'
import type { IsolationLevel } from '../../../client/options.ts'
import type { EndOffset, TopicPartition } from '../../../client/topic-partition.ts'
import { abridged } from '../../../render/figures.ts'
import { re2Patterns } from '../../../world/re2-patterns.ts'
import { wrongUsage } from '../../command-error.ts'
import { ExitCode } from '../../exit-codes.ts'
import { sayFailure } from '../../process/log-lines.ts'
import type { StopOptions } from '../../process/stop-requests.ts'
import { type BootstrapOptions, resultOf, withClient } from '../connection.ts'
import { offsetsAt, type Place, partitionKey, selectedPartitions } from '../places.ts'
import { loneReader, MemberReader, type Reader } from './readers.ts'
import { RecentOutput } from './recent-output.ts'
import { RecordOutput } from './record-output.ts'
import { checkLineForm, type LineForm, linesOf } from './record-text.ts'
import { ShareReader, startShareGroup } from './share-reader.ts'

export interface ConsumeOptions extends StopOptions, BootstrapOptions, LineForm {
  /** With a group, this applies only to partitions without a committed offset. */
  readonly from: Place
  readonly group?: string
  /** A pattern to subscribe to instead of a topic. It also matches topics that are created later. */
  readonly include?: string
  /** Default: `classic`. */
  readonly protocol?: GroupProtocol | 'share'
  /** Default: all. */
  readonly partition?: number
  /** Stops after this many records. Default: no limit. */
  readonly count?: number
  /** Stops after the records that existed at the start. */
  readonly untilEnd?: boolean
  readonly isolationLevel: IsolationLevel
}

/** When to stop. */
interface Bounds {
  readonly count: number
  /** Only records of these partitions, below these offsets, are printed. Undefined means no bound. */
  readonly ends: readonly EndOffset[] | undefined
  /** Whether records beyond the ends are printed anyway. In a share group they would otherwise use up their deliveries. */
  readonly printsLater: boolean
}

/** Once reading has begun, wait long enough to survive a failover. */
const READING_TIMEOUT_MS = 60_000

export async function consume(topic: string | undefined, options: ConsumeOptions): Promise<ExitCode> {
  checkLineForm(options)
  const isRead = topicFilter(topic, options)
  const membership = membershipOf(topic, options)
  const shareGroup = options.protocol === 'share' ? options.group : undefined
  const count = options.count ?? Number.POSITIVE_INFINITY
  const { starts, ends } = await withClient(options, async (client) => {
    const found = resultOf(await client.describeTopics(topic === undefined ? undefined : [topic])).filter(isRead)
    const read = selectedPartitions(found, options)
    if (shareGroup !== undefined) await startShareGroup(client, shareGroup, read, options.from)
    return {
      starts: options.group === undefined ? await startsAt(client, read, options.from) : [],
      ends: options.untilEnd === true ? await endsOf(client, read, options) : undefined,
    }
  })
  if (ends?.length === 0) return ExitCode.ok
  const output = new RecordOutput(options)
  const read = async (client: Client): Promise<void> => {
    const reader =
      shareGroup !== undefined
        ? new ShareReader(client, { groupId: shareGroup, topic: topic!, count, lingers: output.watchesReader })
        : membership === undefined
          ? loneReader(client, starts, options.isolationLevel)
          : new MemberReader(client, membership)
    const recent = new RecentOutput()
    try {
      await print(reader, { output, recent }, { count, ends, printsLater: shareGroup !== undefined }, options)
    } finally {
      await output.finish()
      await reader.end(output.hasReaderLeft ? recent.starts() : [])
    }
  }
  await withClient(options, read, { defaultApiTimeoutMs: READING_TIMEOUT_MS })
  output.close()
  return ExitCode.ok
}

async function print(
  reader: Reader,
  { output, recent }: { readonly output: RecordOutput; readonly recent: RecentOutput },
  { count, ends, printsLater }: Bounds,
  form: LineForm,
): Promise<void> {
  const endOffsets = ends && new Map(ends.map((end) => [partitionKey(end), end.offset]))
  const isBelowEnd = (record: ConsumedRecord): boolean =>
    printsLater || endOffsets === undefined || record.offset < (endOffsets.get(partitionKey(record)) ?? 0)
  let left = count
  while (left > 0 && !output.isStopped && !(ends !== undefined && (await reader.hasReached(ends)))) {
    const wanted: ConsumedRecord[] = []
    const others: ConsumedRecord[] = []
    for (const record of await reader.poll()) {
      if (wanted.length < left && isBelowEnd(record)) wanted.push(record)
      else others.push(record)
    }
    if (wanted.length > 0) {
      const lines = linesOf(wanted, form)
      if (!(await output.write(lines))) return
      if (output.watchesReader) recent.add(wanted, lines.length)
    }
    if (output.hasReaderLeft) return
    left -= wanted.length
    await reader.printed(others)
  }
}

/** Warns if an open transaction keeps `read_committed` from reaching the end of a partition. */
async function endsOf(
  client: Client,
  partitions: readonly TopicPartition[],
  { isolationLevel }: ConsumeOptions,
): Promise<readonly EndOffset[]> {
  const ends = await offsetsAt(client, partitions, 'end')
  if (isolationLevel === 'read_uncommitted') return ends
  const stable = await offsetsAt(client, partitions, 'end', { isolationLevel })
  const blocked = stable
    .filter(({ offset }, index) => offset < ends[index]!.offset)
    .map(({ topic, partition, offset }) => `${topic}-${partition} at offset ${offset}`)
  if (blocked.length > 0) {
    sayFailure(`warning: reading stops at an open transaction in ${abridged(blocked, 5)}; see samsa transactions`)
  }
  return stable
}

/**
 * An offset beyond the end is clamped to the end. Otherwise it would be out of range, and the consumer would reset to
 * the beginning.
 */
async function startsAt(
  client: Client,
  partitions: readonly TopicPartition[],
  place: Place,
): Promise<readonly Assignment[]> {
  if (typeof place === 'number') {
    return (await offsetsAt(client, partitions, place)).map(({ offset, ...each }) => ({ ...each, from: offset }))
  }
  const from = place instanceof Date ? { timestampMs: place.getTime() } : place === 'end' ? 'latest' : 'earliest'
  return partitions.map((each) => ({ ...each, from }))
}

/** Returns a filter for the topics to read: the named one, or those that match the pattern. */
function topicFilter(
  topic: string | undefined,
  { include, group }: ConsumeOptions,
): (found: Pick<TopicDescription, 'name' | 'isInternal'>) => boolean {
  if ((topic === undefined) === (include === undefined)) throw wrongUsage('name either a topic or an --include pattern')
  if (include === undefined) return () => true
  if (group === undefined) throw wrongUsage('--include needs --group')
  const pattern = re2Patterns.compile(include)
  if (typeof pattern === 'string') throw wrongUsage(`--include is not a valid RE2 pattern: ${pattern}`)
  return ({ name, isInternal }) => !isInternal && pattern.matches(name)
}

/** The options for joining a consumer group, if there is one. @throws {CommandError} if the options conflict. */
function membershipOf(topic: string | undefined, options: ConsumeOptions): GroupConsumerOptions | undefined {
  const { group: groupId, from, partition, protocol, isolationLevel } = options
  if (groupId === undefined) {
    if (protocol !== undefined) throw wrongUsage('--protocol needs --group')
    return undefined
  }
  if (partition !== undefined)
    throw wrongUsage('--partition cannot be used with --group, because the group assigns the partitions')
  if (from !== 'beginning' && from !== 'end') {
    throw wrongUsage('with --group, --from must be beginning or end; samsa groups reset sets the offsets of a group')
  }
  if (protocol === 'share') {
    if (topic === undefined)
      throw wrongUsage('a share group cannot subscribe to a pattern; name a topic instead of --include')
    if (isolationLevel === 'read_committed')
      throw wrongUsage(
        'a share group has one isolation level; set its share.isolation.level instead of --isolation-level',
      )
    return undefined
  }
  const startAt = from === 'end' ? 'latest' : 'earliest'
  const what = topic === undefined ? { pattern: options.include! } : { topics: [topic] }
  return { groupId, protocol: protocol ?? 'classic', ...what, startAt, autoOffsetReset: startAt, isolationLevel }
}
