/** Compiles Java programs of `test/compatibility/programs` once, so that restarting one is cheap. */

import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { output } from '../../../test/support/processes/commands.ts'
import { requireApache } from '../../runner/program.ts'
import type { CommandLine } from './child-program.ts'

export const PROGRAMS = fileURLToPath(new URL('../../../test/compatibility/programs/', import.meta.url))

/** Options for a program that has little work and shares the machine with others. */
export const SMALL_JVM = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']

/**
 * Compiles the classes into `directory`, and returns a function that makes a command line from the arguments of `java`.
 * The class path has Apache Kafka's jars and those in `jarFolders`.
 */
export async function compileJava(
  directory: string,
  classes: readonly string[],
  jarFolders: readonly string[] = [],
): Promise<(...args: readonly string[]) => CommandLine> {
  const apacheJars = (await output(requireApache(), ['install'])).trim()
  const classPath = [directory, ...[apacheJars, ...jarFolders].map((folder) => join(folder, '*'))].join(delimiter)
  const sources = classes.map((name) => join(PROGRAMS, `${name}.java`))
  await output('javac', ['-J-XX:TieredStopAtLevel=1', '-proc:none', '-cp', classPath, '-d', directory, ...sources])
  return (...args) => ['java', '-cp', classPath, ...args]
}
