/**
 * Reads the keys from an exam's folder. They are never drawn again, because another version of samsa may draw other papers from
 * the same seed. The letters come from `keys.csv`, which a lecturer may correct, and all else from `keys.html`.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { InvalidPaths } from '../../lab/node/grade/problems.ts'
import { LETTERS } from '../../lab/quiz/kind.ts'
import { readText } from '../../record-files/text-file.ts'
import { readTable } from '../gradebook/table-content.ts'
import { tableIn } from '../gradebook/table-file.ts'
import { KEYS_PAGE, KEYS_TABLE, SEED_FILE } from './pages.ts'

export interface Key {
  /** The letters that get the point. */
  readonly accepted: string
  /** The rule that the question tests. It is the same for all variants of a kind. */
  readonly rule: string
  /** For each of `LETTERS`, why it is wrong. A question with two parts can have two reasons. */
  readonly mistakes: readonly (readonly string[])[]
}

export interface Keys {
  /** The questions of each paper, from paper 1. */
  readonly papers: readonly (readonly Key[])[]
  /** The points of each open question. */
  readonly open: readonly number[]
  /** The letters in which the two files differ. */
  readonly correctedCount: number
}

const ADVICE = 'restore it, or write the exam again with its seed.txt and the same version of samsa'
/** 500 papers with every kind of question need about half of this. */
const PAGE_BYTES_MAX = 128 * 2 ** 20

/** One of these names could also be in a student's folder. */
export const isExamFolder = (path: string): boolean =>
  [KEYS_TABLE, KEYS_PAGE, SEED_FILE].filter((name) => existsSync(join(path, name))).length > 1

/** `marks` has at least as many as `keys`, in the same order. */
export function countRight(marks: readonly string[], keys: readonly Key[]): number {
  return keys.filter(({ accepted }, index) => accepted.includes(marks[index]!)).length
}

/** @throws {FileError | InvalidPaths} */
export async function readKeys(folder: string): Promise<Keys> {
  const pagePath = join(folder, KEYS_PAGE)
  const tablePath = join(folder, KEYS_TABLE)
  const page = readText(pagePath, ADVICE, { bytesMax: PAGE_BYTES_MAX })
  const [guides, ...explanations] = page.split('<details>')
  const printed = explanations.map((paper) => paper.match(/<ol class="why">.*?<\/ol>/gs)?.map(keyIn) ?? [])
  const count = printed[0]?.length ?? 0
  if (count === 0 || !page.includes('</html>') || printed.some(({ length }) => length !== count))
    throw new InvalidPaths(`${pagePath} is not as "samsa course exam" wrote it; ${ADVICE}`)
  const table = tableIn(tablePath, await readTable(tablePath), ([first]) => first === 'paper')
  const header = ['paper', ...printed[0]!.map((_, index) => index + 1)].join()
  if (table?.header.filter(Boolean).join() !== header || table.rows.length !== printed.length)
    throw new InvalidPaths(`${tablePath} must have ${printed.length} papers with ${count} questions; ${ADVICE}`)
  let correctedCount = 0
  const papers = printed.map((keys, paper) => {
    const cells = table.rows.find(({ cells: [number] }) => Number(number) === paper + 1)?.cells ?? []
    const corrected = keys.map((key, index) => {
      const accepted = cells[index + 1]?.toUpperCase() ?? ''
      if (!/^[A-D]+$/.test(accepted))
        throw new InvalidPaths(`${tablePath}: question ${index + 1} of paper ${paper + 1} needs letters from A to D`)
      if (accepted !== key.accepted) correctedCount++
      return { ...key, accepted }
    })
    // A correction concerns a few questions, but another paper's key has other letters for three quarters of them.
    const replaced = keys.filter(({ accepted }, index) => !corrected[index]!.accepted.includes(accepted)).length
    if (replaced > Math.max(2, count / 2))
      throw new InvalidPaths(
        `${tablePath} has other letters than ${KEYS_PAGE} for ${replaced} of the ${count} questions of paper ${paper + 1}, so one of them is of another exam or out of order; ${ADVICE}`,
      )
    return corrected
  })
  const open = [...guides!.matchAll(/\((\d+)(?: points|점)\)<\/h2>/g)].map(([, points]) => Number(points))
  return { papers, open, correctedCount }
}

function keyIn(list: string): Key {
  const verdicts = list.match(/(?<=<b>✓<\/b> |<\/b> ✗ )[^<]*/g)!.map((html) => {
    return html.replace(/&#(\d+);/g, (_, code) => String.fromCodePoint(Number(code))).trim()
  })
  const right = list.split('<li>').findIndex((item) => item.includes('<b>✓</b>')) - 1
  const reasonsIn = (text: string) => [...new Set(text.split(/ ?\(\d\)\u00a0/).filter(Boolean))]
  const mistakes = verdicts.map((text, index) => (index === right ? [] : reasonsIn(text)))
  return { accepted: LETTERS[right]!, rule: verdicts[right]!, mistakes }
}
