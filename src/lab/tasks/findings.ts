/** Queries on a run that several tasks share. */

import type { Change } from '../recording/change.ts'
import type { Picture } from '../recording/picture.ts'
import type { RecordedScene } from '../recording/recorded-scene.ts'
import { type Act, endsProcess } from '../script/act.ts'
import { missed, type Verdict } from './task.ts'

export const leaderChanged: Verdict = missed(
  'Another broker leads now. Leave the leader alone.',
  '이제 다른 브로커가 리더입니다. 리더는 그대로 두세요.',
)

/**
 * Undefined once all records that the scene's producers planned are acknowledged. A goal about the end of a run needs
 * this. Records that the script sends are required too, so that they cannot stand in for planned ones.
 */
export function unsent(run: RecordedScene): Verdict | undefined {
  const planned = run.scene.producers.flatMap(({ sends }) => sends).reduce((sum, { count }) => sum + count, 0)
  const recordsOf = (kind: 'act' | 'act-failed'): number =>
    changesIn(run, kind).reduce(
      (sum, { act }) => sum + (act.kind === 'send' ? act.count : Number(act.kind === 'delete')),
      0,
    )
  if (run.deliveries.length >= planned + recordsOf('act') - recordsOf('act-failed')) return undefined
  return missed(
    'Not all records have reached Kafka. The goal counts only if they all do before the run ends.',
    '아직 Kafka에 도착하지 않은 레코드가 있습니다. 실행이 끝나기 전에 모두 도착해야 합니다.',
  )
}

/** The changes of one kind, each with its time. */
export function changesIn<Kind extends Change['kind']>({ steps }: Pick<RecordedScene, 'steps'>, kind: Kind) {
  return steps.flatMap(({ atUs, change }) =>
    change.kind === kind ? [{ ...(change as Extract<Change, { kind: Kind }>), atUs }] : [],
  )
}

/** The brokers that have led the first partition. */
export function leadersIn({ recording }: RecordedScene): ReadonlySet<number> {
  return new Set(changesIn(recording, 'committed').flatMap(({ leader }) => (leader >= 0 ? leader : [])))
}

export function lastPicture({ recording, endUs }: RecordedScene): Picture {
  return recording.pictureAt(endUs)
}

export function followersIn({ leader, replicas }: Picture): readonly number[] {
  return [...replicas.keys()].filter((node) => node !== leader).sort()
}

export function hasDone(acts: readonly Act[], kind: Act['kind']): boolean {
  return acts.some((act) => act.kind === kind)
}

/** The act that turns this spare machine on. */
export function startOf(acts: readonly Act[], who: string): Act | undefined {
  return acts.find((act) => act.kind === 'start' && act.who === who)
}

/** The acts that take a consumer down or pause it. */
export function absencesOf({ scene }: RecordedScene, acts: readonly Act[]): readonly Act[] {
  const isConsumer = (who: string): boolean => scene.consumers.some(({ name }) => name === who)
  return acts.filter((act) => (endsProcess(act) || act.kind === 'pause') && isConsumer(act.who))
}

/** The first records that a consumer starts to process after that time. @throws if there are none. */
export function workAfter(run: RecordedScene, fromUs: number) {
  const work = changesIn(run, 'processing').find(({ atUs }) => atUs > fromUs)
  if (work === undefined) throw new Error(`no consumer processes anything after ${fromUs} us`)
  return work
}

export const kill = (node: number, atMs: number): Act => ({ kind: 'kill', who: String(node), atMs })
