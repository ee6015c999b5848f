/** `samsa init`: writes a first simulation file, and says whether it runs. A service in another language gets a file of services. */

import { nodeHost } from '../../campaign/node-host.ts'
import { givenSample } from '../../project/given-sample.ts'
import { isInOtherLanguage } from '../../project/programs/find-programs.ts'
import { isFile } from '../../project/project-files.ts'
import { CODE_FILE } from '../../project/settings/code-settings.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { asTyped } from '../../real/shell.ts'
import { printable } from '../../render/printable.ts'
import { ApplicationError } from '../../testing/simulated/application-error.ts'
import { writeFirstSimulation } from '../../testing/simulated/init/first-simulation.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { initServices } from '../service/init.ts'
import { asUsage } from '../text-file.ts'

export async function init(
  entry: string | undefined,
  out: string | undefined,
  given: readonly string[],
): Promise<ExitCode> {
  const samples = given.map(givenSample)
  const folder = entry ?? '.'
  const isSimulation = /\.[cm]?[jt]s$/.test(out ?? '')
  if (isSimulation && CODE_FILE.test(folder) && isFile(folder))
    throw wrongUsage(`${entry} is no file of a Node service, so it cannot be simulated; give --out a YAML file`)
  if (/\.ya?ml$/.test(out ?? '') || (!isSimulation && isInOtherLanguage(folder)))
    return initServices(folder, out ?? 'samsa-services.yaml', samples)
  const file = out ?? 'service.sim.mjs'
  if (process.stderr.isTTY) process.stderr.write('Reading the project, and trying it in the simulator…\n')
  const { findings, emptySample, problem } = await writeFirstSimulation({ entry, file, samples }, nodeHost()).catch(
    (error: unknown) => {
      throw error instanceof ApplicationError ? wrongUsage(error.message) : asUsage(error)
    },
  )
  const command = `${samsaCommand()} chaos --app ${asTyped(file)}`
  process.stdout.write(`Wrote ${file}.\n${findings.map((finding) => `  ${printable(finding)}\n`).join('')}`)
  if (problem !== undefined)
    throw wrongUsage(
      `${file} gives no verdict yet: ${problem}\nIf a package or a setting of the service is missing, add it, delete ${file}, and run init again. Otherwise change that file or the sample, and run: ${command}`,
    )
  const next =
    emptySample === undefined
      ? 'It runs. To test it'
      : `Nothing can be tested until ${emptySample} has real input. Fill it in, and then`
  process.stdout.write(`${next}${emptySample === undefined ? ',' : ''} run:\n  ${command}\n`)
  process.stdout.write(`In CI, where an incomplete result should fail too, run:\n  ${command} --strict\n`)
  return ExitCode.ok
}
