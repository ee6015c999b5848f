/**
 * A `sequence` block: a scene, and then a line for each arrow or event of the diagram, as in `- shop -> 2: Produce | label`.
 * Each line chooses the first match after that of the line above, so the lines are also a claim about the run's order.
 * Lines without a dash are further claims.
 */

import type { Language } from '../../lab/bilingual.ts'
import { matcherOf } from '../../lab/claims/pattern.ts'
import { machineName } from '../../lab/explanations/explanation.ts'
import { drawDialogue } from '../../lab/figures/drawing/dialogue.ts'
import { Sheet } from '../../lab/figures/drawing/sheet.ts'
import type { Dialogue, Turn } from '../../lab/figures/figure.ts'
import { figureText } from '../../lab/figures/figure-text.ts'
import { NARROW } from '../../lab/motion/frame/layout.ts'
import { machinesOf, type Scene } from '../../lab/scenes/scene.ts'
import type { BlockContext } from './block-context.ts'
import { cueOf } from './cue.ts'
import { type Exchange, exchangesIn } from './exchanges.ts'
import { InvalidLecture, type Passage, rowsOf } from './lecture.ts'
import { checkClaims, labLink, momentOf, playedUntil, sourceOf, svgOf } from './moment.ts'

const TURNS_MAX = 12
const LANES_MAX = 4
const CANDIDATES_MAX = 60
/** In the picture's units. Its text then has 20 px on a slide. */
const WIDE = 840

/** @throws {InvalidLecture} */
export async function sequenceHtml(block: Passage, { language, isChapter }: BlockContext): Promise<string> {
  const [first, ...rows] = rowsOf(block)
  if (first === undefined) throw new InvalidLecture(block.line, 'this block needs one line with a scene')
  const cue = cueOf(first.markdown, first.line)
  const moment = await momentOf(cue, cue.untilMs, first.line)
  const all = exchangesIn(playedUntil(moment, false))
  const lines = rows.filter(({ markdown }) => markdown.startsWith('- '))
  if (lines.length === 0 || lines.length > TURNS_MAX) {
    const wanted = `choose 1 to ${TURNS_MAX} of these, each on a line that begins with "- "`
    throw new InvalidLecture(block.line, `${wanted}:${listOfExchanges(all)}`)
  }
  const chosen = choose(lines, all)
  checkClaims(
    rows.filter((row) => !lines.includes(row)),
    moment,
    false,
  )
  const dialogue = dialogueOf(chosen, moment.run.scene)
  if (dialogue.lanes.length < 2 || dialogue.lanes.length > LANES_MAX)
    throw new InvalidLecture(
      block.line,
      `a diagram needs 2 to ${LANES_MAX} machines, and this one has ${dialogue.lanes.length}`,
    )
  const pictures = (isChapter ? [WIDE, NARROW] : [WIDE]).map((width) => draw(dialogue, width, language))
  const caption = labLink(cue, sourceOf(cue, [chosen[0]!.atUs, chosen.at(-1)!.atUs], language))
  return `<figure class="still sequence"><div class="picture">${pictures.join('')}</div><figcaption>${caption}</figcaption></figure>`
}

/** Lines that a block can copy. Heartbeats and the metadata log's fetches are left out of a long list. */
export function listOfExchanges(all: readonly Exchange[], countMax = CANDIDATES_MAX): string {
  const telling = all.length <= countMax ? all : all.filter(({ text }) => !/Heartbeat re|Metadata log Fetch/.test(text))
  const lines = telling.slice(0, countMax).map(({ atUs, text }) => `\n    ${(atUs / 1e6).toFixed(3)} s  - ${text}`)
  if (telling.length > countMax) lines.push('\n    … and more; raise "at" to see them')
  return lines.join('') || ' there are none; raise "until"'
}

function choose(lines: readonly Passage[], all: readonly Exchange[]): readonly Exchange[] {
  let rest = all
  return lines.map(({ markdown, line }) => {
    const [pattern = '', label] = markdown.slice(2).split(' | ')
    const matches = matcherOf(pattern)
    const index = rest.findIndex(({ text }) => matches(text))
    if (index < 0) {
      const problem = `the run has no "${pattern}"${rest === all ? '' : ' after the line above'}`
      throw new InvalidLecture(line, `${problem}; choose one of these:${listOfExchanges(rest)}`)
    }
    const found = rest[index]!
    rest = rest.slice(index + 1)
    return label === undefined ? found : { ...found, words: { en: label, ko: label } }
  })
}

/** Producers have the first lanes, and the others follow in the order of their first turns. */
function dialogueOf(chosen: readonly Exchange[], scene: Scene): Dialogue {
  const numbers = machinesOf(scene)
  const isProducer = (machine: number): number =>
    Number(scene.producers.some(({ name }) => numbers.get(name) === machine))
  const machines = [...new Set(chosen.flatMap(({ from, to }) => [from, to]))]
  machines.sort((one, other) => isProducer(other) - isProducer(one))
  const turns = chosen.map(
    ({ from, to, words, isResponse, isBad }): Turn => ({
      from: machines.indexOf(from),
      to: machines.indexOf(to),
      words,
      tone: isBad ? 'bad' : from === to ? 'accent' : undefined,
      ...(isResponse && { arrow: 'response' }),
    }),
  )
  return { kind: 'dialogue', lanes: machines.map((machine) => machineName(scene, machine)), turns }
}

function draw(dialogue: Dialogue, width: number, language: Language): string {
  const isNarrow = width === NARROW
  const sheet = new Sheet({ width, language, isNarrow, isTall: true })
  drawDialogue(sheet, dialogue)
  const spoken = figureText([dialogue], language)[0]!.items.join('; ')
  return svgOf({ width, height: sheet.y, isNarrow, shapes: sheet.shapes }, true, spoken)
}
