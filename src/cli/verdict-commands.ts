/**
 * The commands that give a verdict, on which a script or a CI system may rely. `test/cli/verdicts` interrupts each of them, and
 * fails for a command that it does not know.
 */

import type { Command } from 'commander'

/** Whether a command gives a verdict with these options, by its name. */
const givesVerdictWith: Readonly<Record<string, (options: Readonly<Record<string, unknown>>) => boolean>> = {
  demo: () => true,
  init: (options) => options['try'] === true,
  'what-if': () => true,
  properties: ({ list }) => list !== true,
  chaos: () => true,
  replay: () => true,
  merge: () => true,
  mutants: ({ list }) => list !== true,
  bench: () => true,
  'bench run': ({ dryRun }) => dryRun !== true,
  'bench capacity': ({ dryRun }) => dryRun !== true,
  'bench compare': () => true,
  verify: () => true,
  doctor: () => true,
  'course check': () => true,
  'course broker': ({ up }) => up !== true,
  grade: () => true,
}

/** Call it after the options have been parsed. */
export function givesVerdict(command: Command): boolean {
  return givesVerdictWith[nameOf(command)]?.(command.optsWithGlobals()) ?? false
}

/** Such as `bench run`. */
export function nameOf(command: Command): string {
  return command.parent?.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name()
}
