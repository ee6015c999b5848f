/** Runs one stage on fresh brokers, and explains its first failure. No process, socket or file is left afterwards. */

import { type Bilingual, inBoth, type Language } from '../../lab/bilingual.ts'
import { shortened } from '../checker/verdict.ts'
import type { Stage } from './checks/stage.ts'
import { Cluster } from './cluster/cluster.ts'
import type { Command } from './cluster/program.ts'
import { exchangeText } from './exchange-text.ts'
import { Mistake } from './mistake.ts'
import { Patience } from './patience.ts'

export interface StageResult {
  /** The titles of the checks that have passed. */
  readonly passed: readonly string[]
  readonly failure?: {
    readonly check: string
    /** Whether the program has not even registered. */
    readonly isUnstarted: boolean
    /** Its first line is the consequence. It has text from the student's program, which is not safe to print as it is. */
    readonly problem: string
  }
}

/** The seed of the rounds in grading, so that a student sees the points that the lecturer will. */
const GRADING_SEED = 1
const CHECK_SECONDS = 120
const STORY_LINES_MAX = 20
const PRINTED_LINES_MAX = 20
const PRINTED_LENGTH_MAX = 200

const starting = inBoth('the program starts and registers', '프로그램의 시작과 등록')

export async function runStage(
  stage: Stage,
  command: Command,
  language: Language,
  seed = GRADING_SEED,
): Promise<StageResult> {
  const printed = new Map<number, string[]>()
  const onLine = (id: number, line: string): void => {
    const lines = printed.getOrInsert(id, [])
    if (lines.push(line.slice(0, PRINTED_LENGTH_MAX)) > PRINTED_LINES_MAX) lines.shift()
  }
  const patience = new Patience(CHECK_SECONDS)
  const options = { command, size: stage.brokers, patience, isForClients: false, onLine }
  let cluster = new Cluster(options)
  const passed: string[] = []
  let check = starting
  let mistake: Mistake
  try {
    await cluster.open()
    for (const { title, startsAfresh, run } of stage.checks) {
      check = title
      if (startsAfresh && passed.length > 0) {
        await cluster.close()
        printed.clear()
        cluster = new Cluster(options)
        await cluster.open()
      }
      cluster.story.length = 0
      patience.beginCheck()
      await run(cluster, seed)
      passed.push(title[language])
    }
    return { passed }
  } catch (error) {
    if (!(error instanceof Mistake)) throw error
    mistake = error
  } finally {
    patience.close()
    await cluster.close()
  }
  const outputs = [...printed]
    .sort(([a], [b]) => a - b)
    .map(([id, lines]) =>
      section(inBoth(`The last lines of broker ${id}:`, `브로커 ${id}의 마지막 출력:`), lines, language),
    )
  return {
    passed,
    failure: {
      check: check[language],
      isUnstarted: check === starting,
      problem: [mistakeText(mistake, cluster.story, language), ...outputs].join('\n\n'),
    },
  }
}

export function mistakeText(
  { what, exchanges, field }: Mistake,
  story: readonly Bilingual[],
  language: Language,
): string {
  const steps = story.map((line) => line[language])
  const shown = steps.length > STORY_LINES_MAX ? ['…', ...steps.slice(-STORY_LINES_MAX)] : steps
  return [
    shortened(what[language]),
    ...(shown.length > 0 ? [section(inBoth('What happened before:', '그 전에 일어난 일:'), shown, language)] : []),
    ...exchanges.map((exchange, index) =>
      exchangeText(exchange, language, index === exchanges.length - 1 ? field : undefined),
    ),
  ].join('\n\n')
}

function section(heading: Bilingual, lines: readonly string[], language: Language): string {
  return [heading[language], ...lines].join('\n  ')
}
