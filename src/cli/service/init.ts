/** `samsa init` for a service that does not run on Node: writes a first file for `--services`, and says how to run it. */

import { existsSync, writeFileSync } from 'node:fs'
import type { GivenSample } from '../../project/given-sample.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { asTyped } from '../../real/shell.ts'
import { SAMPLE_FORM } from '../../record-files/sample-lines.ts'
import { describeSample } from '../../record-files/samples.ts'
import { printable } from '../../render/printable.ts'
import { type FirstServices, firstServices } from '../../testing/live/init/first-services.ts'
import { messageOf } from '../../world/message-of.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { asUsage, readTextFile } from '../text-file.ts'

/** @throws {CommandError} */
export function initServices(folder: string, file: string, given: readonly GivenSample[]): ExitCode {
  if (existsSync(file)) throw wrongUsage(`${file} exists already; remove it, or name another file with --out`)
  const { text, findings, preparations, obstacles } = planned(folder, file, given)
  try {
    writeFileSync(file, text, { flag: 'wx' })
  } catch (error) {
    throw wrongUsage(`cannot write ${file}: ${messageOf(error)}; name another file with --out`)
  }
  const command = `${samsaCommand()} chaos --services ${asTyped(file)}`
  say(`Wrote ${file}.`, findings)
  say('init has not run anything. Before the test:', preparations)
  say('A command is commented out, because it may be unsafe to start:', obstacles)
  if (obstacles.length > 0)
    throw wrongUsage(
      `${file} gives no verdict yet; if each of those reasons is harmless, restore the command in that file, and run: ${command}\nOtherwise let the service take each address from a variable, delete ${file}, and run init again.`,
    )
  say('To test it, run:', [command])
  say('In CI, where an incomplete result should fail too, run:', [`${command} --strict`])
  return ExitCode.ok
}

function say(heading: string, lines: readonly string[]): void {
  if (lines.length > 0) process.stdout.write(`${[heading, ...lines].map(printable).join('\n  ')}\n`)
}

function planned(folder: string, file: string, given: readonly GivenSample[]): FirstServices {
  try {
    const samples = given.map((each) => ({
      ...each,
      ...describeSample(readTextFile(each.path, SAMPLE_FORM), each.path),
    }))
    return firstServices(folder, file, samples)
  } catch (error) {
    throw asUsage(error)
  }
}
