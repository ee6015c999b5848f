/**
 * What the members of a consumer group did with one partition. The steps come from the run's history, because they are
 * not visible on the wire.
 */

import type { GroupNews, Operation } from '../../../workloads/history/operation.ts'
import { countWhile } from '../../../world/binary-search.ts'
import type { Change, Step } from '../change.ts'

export interface MembersOptions {
  /** The partition's name in the history, such as `orders-0`. */
  readonly partition: string
  /** The client name for a process of the history. Undefined for the setup and final-read processes. */
  readonly clientOf: (process: number) => string | undefined
}

export function stepsOfMembers(history: readonly Operation[], options: MembersOptions): readonly Step[] {
  const members = new Set<string>()
  return history.flatMap((operation): Step[] => {
    const client = options.clientOf(operation.process)
    if (client === undefined) return []
    if (operation.f === 'subscribe') members.add(client)
    if (!members.has(client)) return []
    const at = { atUs: operation.timeUs, event: 0 }
    return changesOf(operation, client, options).map((change) => ({ ...at, change }))
  })
}

/** Merges by time. At equal times, the members' steps come last. */
export function mergedSteps(steps: readonly Step[], ofMembers: readonly Step[]): readonly Step[] {
  if (ofMembers.length === 0) return steps
  const all: Step[] = []
  let at = 0
  for (const step of ofMembers) {
    const count = countWhile(steps, ({ atUs }) => atUs <= step.atUs)
    while (at < count) all.push(steps[at++]!)
    all.push({ ...step, event: all.at(-1)?.event ?? 0 })
  }
  return [...all, ...steps.slice(at)]
}

function changesOf(operation: Operation, client: string, options: MembersOptions): readonly Change[] {
  const { partition } = options
  const { f, type } = operation
  const isBrokenOff = type === 'info' && operation.error === 'crashed'
  const gone: readonly Change[] = isBrokenOff ? [{ kind: 'member', client, state: 'gone' }] : []
  if (f === 'subscribe') return type === 'invoke' ? [{ kind: 'member', client, state: 'joining' }] : []
  if (f === 'leave') return type === 'ok' ? [{ kind: 'member', client, state: 'gone' }] : []
  if (f === 'poll') return [...newsOf(operation.news, client, options), ...gone]
  if (f === 'process') {
    const offsets = operation.value.filter(({ key }) => key === partition).map(({ offset }) => offset)
    if (offsets.length === 0) return gone
    if (type === 'invoke') {
      return [{ kind: 'processing', client, baseOffset: offsets[0]!, endOffset: offsets.at(-1)! + 1 }]
    }
    return [{ kind: 'processed', client, isWhole: type === 'ok' }, ...gone]
  }
  if (f === 'commit' && type === 'ok') {
    const position = operation.value.find(({ key }) => key === partition)
    return position === undefined ? [] : [{ kind: 'position', client, offset: position.offset }]
  }
  return gone
}

function newsOf(news: GroupNews | undefined, client: string, options: MembersOptions): readonly Change[] {
  const partitions = news?.keys.filter((key) => key === options.partition) ?? []
  if (partitions.length === 0) return []
  return [{ kind: 'member', client, state: news?.what === 'assigned' ? 'reading' : 'idle', partitions }]
}
