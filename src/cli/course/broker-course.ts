/** `samsa course broker`: tests a student's own broker stage by stage, or runs it for real clients. */

import { createInterface } from 'node:readline'
import type { Command } from '../../course/broker/cluster/program.ts'
import { build } from '../../course/broker/project/build.ts'
import { PROJECT_FILE, type Project, projectIn } from '../../course/broker/project/project-file.ts'
import { mistakeText, runStage } from '../../course/broker/run-stage.ts'
import { serve } from '../../course/broker/serve.ts'
import { STAGE_POINTS, stages } from '../../course/broker/stages/table.ts'
import { InvalidFolder } from '../../course/folder/course-folder.ts'
import { inBoth, type Language } from '../../lab/bilingual.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { type StopOptions, StopRequests } from '../process/stop-requests.ts'
import { say } from './say.ts'

export interface BrokerOptions extends StopOptions {
  readonly stage?: number
  readonly seed?: number
  readonly all?: boolean
  readonly up?: boolean
  readonly lang?: Language
}

const ORDERS_MAX = 100

export async function brokerCourse(argv: readonly string[], options: BrokerOptions): Promise<ExitCode> {
  const project = currentProject()
  const { lang: language = project?.language ?? 'en', up = false } = options
  const line = argv.length > 0 ? argv : project?.run
  if (line === undefined || line[0] === '') {
    throw wrongUsage(
      `there is no command, and no ${PROJECT_FILE} in this folder; run: ${samsaCommand()} course broker -- COMMAND, or begin with: ${samsaCommand()} course start DIR --broker python`,
    )
  }
  const command = { argv: line, cwd: process.cwd() }
  // An exit kills the brokers and deletes their data.
  void new StopRequests(options).asked.then(() => process.exit(up ? ExitCode.ok : ExitCode.interrupted))
  const problem =
    argv.length === 0 && project?.build !== undefined ? await build(project.build, command.cwd, language) : undefined
  if (problem === undefined) return (up ? runForClients : check)(command, options, language)
  say(problem)
  return ExitCode.promiseBroken
}

function currentProject(): Project | undefined {
  try {
    return projectIn('.')
  } catch (error) {
    throw error instanceof InvalidFolder ? wrongUsage(error.message) : error
  }
}

async function check(
  command: Command,
  { stage: only, all, seed }: BrokerOptions,
  language: Language,
): Promise<ExitCode> {
  let points = 0
  let possible = 0
  for (const stage of stages.filter(({ number }) => only === undefined || number === only)) {
    const heading = `${stage.number}: ${stage.title[language]}`
    const isSkipped = points < possible && !all
    possible += STAGE_POINTS
    if (isSkipped) {
      say(`- ${heading}`)
      continue
    }
    const { passed, failure } = await runStage(stage, command, language, seed)
    say(`${failure === undefined ? '✓' : '✗'} ${heading}`)
    for (const title of passed) say(`✓ ${title}`, 4)
    if (failure === undefined) {
      points += STAGE_POINTS
      continue
    }
    say(`✗ ${failure.check}`, 4)
    say(`\n${failure.problem}\n\n${inBoth('The contract:', '명세:')[language]} handouts/${stage.handout}.md\n`, 6)
  }
  say(inBoth(`${points} of ${possible} points`, `${possible}점 중 ${points}점`)[language])
  return points === possible ? ExitCode.ok : ExitCode.promiseBroken
}

async function runForClients(command: Command, { stage = 1 }: BrokerOptions, language: Language): Promise<ExitCode> {
  const orders: string[] = []
  const input = createInterface({ input: process.stdin }).on(
    'line',
    (line) => orders.length < ORDERS_MAX && orders.push(line),
  )
  const mistake = await serve({
    command,
    size: stages[stage - 1]!.brokers,
    orders,
    onReady(addresses) {
      const brokers = addresses.join(',')
      say(`ready ${brokers}`)
      say(
        `kcat -b ${brokers} -L\necho hello | kcat -b ${brokers} -P -t orders -p 0\nkcat -b ${brokers} -C -t orders -p 0`,
        2,
      )
    },
    onNews: (text) => say(text[language]),
    onLine: (id, line) => say(`[${id}] ${line}`),
  })
  input.close()
  say(mistakeText(mistake, [], language))
  return ExitCode.promiseBroken
}
