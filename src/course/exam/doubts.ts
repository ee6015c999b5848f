/**
 * Answers that are compared with the wrong keys get the points of a guess. These checks notice a mistyped paper number, answers
 * that have slipped by a question, and another exam's table. A row that the lecturer has confirmed is never doubted.
 */

import { LETTERS } from '../../lab/quiz/kind.ts'
import type { Answers } from './answers.ts'
import { countRight, type Key, type Keys } from './keys.ts'

/** A score that guessing reaches less often than this is no accident. */
const CHANCE_MAX = 0.01
/** With fewer answers, a few weak students score as wrong keys would. */
const TABLE_ANSWERS_MIN = 100

/** Undefined unless the table as a whole is within three standard deviations of guessing. */
export function doubtAboutTable(path: string, rows: readonly Answers[], { papers }: Keys): string | undefined {
  const doubted = rows.filter(({ isConfirmed }) => !isConfirmed)
  const answered = countAnswered(doubted.flatMap(({ marks }) => marks))
  const right = doubted.reduce((sum, { marks, paper }) => sum + countRight(marks, papers[paper - 1]!), 0)
  const guessed = answered / LETTERS.length
  if (answered < TABLE_ANSWERS_MIN || right > guessed + 3 * Math.sqrt(guessed * (1 - 1 / LETTERS.length)))
    return undefined
  return `${path} has ${right} right of ${answered} answers, which guessing reaches too; check that the papers have the code at the top of keys.html, and that no column has moved, or confirm the rows with a ! after each paper's number`
}

export function doubtAboutRow(row: Answers, all: readonly Answers[], { papers }: Keys): string | undefined {
  if (row.isConfirmed) return undefined
  return doubtAboutPaper(row, all, papers) ?? doubtAboutOrder(row, papers[row.paper - 1]!)
}

function doubtAboutPaper(row: Answers, all: readonly Answers[], papers: Keys['papers']): string | undefined {
  const advice = `look at the paper, and correct the number or confirm it as "${row.paper}!"`
  const answered = countAnswered(row.marks)
  const scores = papers.map((paper) => countRight(row.marks, paper))
  const own = scores[row.paper - 1]!
  const best = Math.max(...scores)
  if (chanceOf(own, answered) > CHANCE_MAX && chanceOf(best, answered) * (papers.length - 1) < CHANCE_MAX && best > own)
    return `${row.place} has ${own} right on paper ${row.paper}, but ${best} on paper ${scores.indexOf(best) + 1}; ${advice}`
  // If there are fewer papers than students, they were meant to be shared.
  const other = all.length > papers.length ? undefined : all.find((each) => each !== row && each.paper === row.paper)
  return other && `${row.place} has paper ${row.paper}, as ${other.place} has; ${advice}`
}

/** After an answer that was skipped or typed twice, all later ones fit the neighbouring question. */
function doubtAboutOrder({ marks, place, paper }: Answers, keys: readonly Key[]): string | undefined {
  const slips = marks.flatMap((_, from) => {
    const own = countRight(marks.slice(from), keys.slice(from))
    if (chanceOf(own, countAnswered(marks.slice(from))) <= CHANCE_MAX) return []
    return [
      { moved: marks.slice(from, -1), against: keys.slice(from + 1), side: 'next' },
      { moved: marks.slice(from + 1), against: keys.slice(from, -1), side: 'previous' },
    ].map(({ moved, against, side }) => {
      const right = countRight(moved, against)
      return { from, own, right, side, chance: chanceOf(right, countAnswered(moved)) }
    })
  })
  const [best] = slips.sort((one, other) => one.chance - other.chance)
  if (best === undefined || best.chance * 2 * marks.length >= CHANCE_MAX) return undefined
  return `${place} has ${best.own} right from question ${best.from + 1} on, but ${best.right} if each answer is for the ${best.side} question; look at the paper, and correct the answers or confirm them with "${paper}!" as its number`
}

const countAnswered = (marks: readonly string[]): number => marks.filter((mark) => /[A-D]/.test(mark)).length

/** The probability that at least `right` of `count` guesses are right. */
function chanceOf(right: number, count: number): number {
  const odds = 1 / (LETTERS.length - 1)
  let exactly = (1 - 1 / LETTERS.length) ** count
  let below = 0
  for (let hits = 0; hits < right; hits++) {
    below += exactly
    exactly *= (odds * (count - hits)) / (hits + 1)
  }
  return 1 - below
}
