/** A cue's run up to a moment, and what the blocks that show one have in common. */

import { nodeHost } from '../../campaign/node-host.ts'
import { inBoth, type Language } from '../../lab/bilingual.ts'
import { unmetClaims } from '../../lab/claims/claim.ts'
import type { Played } from '../../lab/claims/view.ts'
import { numberOf } from '../../lab/lessons/table.ts'
import type { Frame } from '../../lab/motion/frame/frame.ts'
import { rounded } from '../../lab/motion/shape.ts'
import { markupOf } from '../../lab/motion/shape-markup.ts'
import type { RecordedScene } from '../../lab/recording/recorded-scene.ts'
import { SceneRun } from '../../lab/running/scene-run.ts'
import { textOfAddress } from '../../lab/sharing/address.ts'
import { escapeHtml } from '../../render/html.ts'
import type { Cue } from './cue.ts'
import { InvalidLecture, type Passage } from './lecture.ts'

export const LAB_PAGE = 'lab.html'

export interface Moment {
  readonly cue: Cue
  readonly run: RecordedScene
  readonly atUs: number
}

const KEPT_RUNS_MAX = 16
/** A lecture's slides, its chapter and its translation have the same runs. The oldest comes first. */
const keptRuns = new Map<string, RecordedScene>()

/** @throws {InvalidLecture} */
export async function momentOf(cue: Cue, atMs: number, line: number): Promise<Moment> {
  // A picture also shows messages that are on their way, so the run goes on until they have arrived.
  const endMs = Math.min(cue.scene.endMs, atMs + 1000)
  const key = `${endMs} ${textOfAddress(cue.address)}`
  const run = keptRuns.get(key) ?? (await new SceneRun(cue.scene, cue.address.done).advanceTo(endMs, nodeHost()))
  keptRuns.set(key, run)
  if (keptRuns.size > KEPT_RUNS_MAX) keptRuns.delete(keptRuns.keys().next().value!)
  if (run.problem !== undefined) throw new InvalidLecture(line, `the run stops early: ${run.problem}; change the scene`)
  return { cue, run, atUs: atMs * 1000 }
}

/** From the cue's start to the moment. */
export function playedUntil({ cue, run, atUs }: Moment, showsMetrics: boolean): Played {
  const { address, hasLargeLabels } = cue
  return { lesson: address.lesson, run, fromMs: address.atMs, untilMs: atUs / 1000, showsMetrics, hasLargeLabels }
}

/** @throws {InvalidLecture} for the first claim that the run does not show. */
export function checkClaims(rows: readonly Passage[], moment: Moment, showsMetrics: boolean): void {
  if (rows.length === 0) return
  const claims = rows.map(({ markdown }) => markdown)
  const [unmet] = unmetClaims(claims, playedUntil(moment, showsMetrics))
  if (unmet !== undefined) throw new InvalidLecture(rows[claims.indexOf(unmet.claim)]!.line, unmet.message)
}

export function svgOf({ width, height, isNarrow, shapes }: Frame, isFigure: boolean, label: string): string {
  const look = `cluster${isFigure ? ' figure' : ''}${isNarrow ? ' narrow' : ''}`
  const opening = `<svg class="${look}" viewBox="0 0 ${rounded(width)} ${rounded(height)}" role="img" aria-label="${escapeHtml(label)}">`
  return `${opening}${shapes.map((shape) => markupOf(shape)).join('')}</svg>`
}

/** `timesUs` has no time, one, or the ends of a period. */
export function sourceOf({ address: { lesson } }: Cue, timesUs: readonly number[], language: Language): string {
  const number = numberOf(lesson)
  const name = number === undefined ? lesson.title : inBoth(`lesson ${number}`, `레슨 ${number}`)
  const seconds = timesUs.map((us) => Math.round(us / 1000) / 1000).join('–')
  const time = seconds === '' ? inBoth('', '') : inBoth(`, at ${seconds} s`, `, ${seconds}초 시점`)
  return inBoth(`Simulated: ${name.en}${time.en}`, `시뮬레이션: ${name.ko}${time.ko}`)[language]
}

export function labLink({ address }: Cue, text: string): string {
  return `<a href="${escapeHtml(`${LAB_PAGE}#${textOfAddress(address)}`)}" target="_blank">${escapeHtml(text)}</a>`
}
