/** The process that builds and tests the project in its current folder. It is inside the sandbox, because it shares the brokers' loopback. */

import type { Language } from '../../../lab/bilingual.ts'
import { serveParent } from '../../../real/processes/serve-parent.ts'
import { runStage } from '../run-stage.ts'
import { stages } from '../stages/table.ts'
import { build } from './build.ts'

const language = process.argv[2] as Language
const cwd = process.cwd()

const functions = {
  build: (line: string) => build(line, cwd, language),
  runStage: async (number: number, argv: string) =>
    (await runStage(stages[number - 1]!, { argv, cwd }, language)).failure,
}

export type ProjectFunctions = typeof functions

// The signal would open Node's debugger to the student's program.
process.on('SIGUSR1', () => undefined)
serveParent(functions)
