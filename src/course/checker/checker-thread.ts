/** The restricted thread in which a student's code runs. It answers each task with a verdict. */

import { parentPort, workerData } from 'node:worker_threads'
import { createBirpc } from 'birpc'
import { recordingPage } from '../../lab/node/recording-page.ts'
import { completeRestrictions } from '../../real/processes/isolation/restricted-thread.ts'
import { figureOf } from '../assignments/figures.ts'
import { assignmentNamed, trialsOf } from '../assignments/table.ts'
import { allStagesOf, randomStage, type Stage } from '../engine/assignment.ts'
import { Attempt, type Script } from '../engine/attempt.ts'
import { Failure } from '../engine/failure.ts'
import { type Compiled, Solution } from '../engine/solution.ts'
import { problemText, shortened, type Task, type Verdict } from './verdict.ts'
import { Watchdog, type Watched } from './watchdog.ts'

/** The seed of the stages that build their situation step by step. Any other would do. */
const CHOSEN_SEED = 1

const state: Watched = workerData.state
const { language } = state
const watchdog = new Watchdog(state)
/** That of the last task. */
let solution: Solution | undefined
/** The sweeps that it has passed. */
const swept = new Set<Script>()

completeRestrictions()
createBirpc(
  { verdictOf },
  { post: (message) => parentPort!.postMessage(message), on: (receive) => void parentPort!.on('message', receive) },
)

export type ThreadFunctions = { readonly verdictOf: typeof verdictOf }

async function verdictOf(task: Task, compiled: Compiled): Promise<Verdict> {
  const assignment = assignmentNamed(task.assignment)!
  const stage = allStagesOf(assignment).find(({ id }) => id === task.stage)!
  const { file, text } = task.source
  let attempt: Attempt | undefined
  const run = (script: Script, part: Stage, seed: number): Promise<void> => {
    watchdog.beginStage()
    attempt = new Attempt({ assignment, solution: solution!, watch: watchdog.watch }, part, seed)
    return script(attempt)
  }
  try {
    if (solution?.source.text !== text || solution.source.file !== file) {
      solution = new Solution(compiled)
      swept.clear()
    }
    const { scripts, sweeps } = await trialsOf(assignment)
    for (const seed of stage === randomStage ? task.seeds : [CHOSEN_SEED]) await run(scripts[stage.id]!, stage, seed)
    // The random stage includes every sweep, so that a wrong solution does not get its points with lucky seeds.
    for (const part of stage === randomStage ? assignment.stages : [stage]) {
      const sweep = sweeps[part.id]
      if (sweep === undefined || swept.has(sweep)) continue
      await run(sweep, part, CHOSEN_SEED)
      swept.add(sweep)
    }
    return {}
  } catch (failure) {
    if (!(failure instanceof Failure)) throw failure
    const call = failure.culprit(attempt?.calls ?? [])
    const footage = task.wantsPage ? attempt?.footage?.() : undefined
    // The figure comes first, because printing an index counts as reading it.
    const figure = task.wantsPage && attempt ? figureOf(attempt, call, footage) : []
    const problem = problemText(failure, call, language)
    const commentary = {
      language,
      title: `${file}: ${stage.title[language]}`,
      finding: problem,
      figure,
      causeUs: call?.atUs,
      story: footage?.story.map(({ atUs, what }) => ({ atUs, what: what[language] })) ?? [],
    }
    return {
      problem,
      seed: attempt?.stage === randomStage ? attempt.seed : undefined,
      printed: attempt?.printed.map(shortened) ?? [],
      page: footage || figure.length > 0 ? recordingPage(footage?.subject, commentary) : undefined,
    }
  }
}
