/** `--state`, `--keep-going` and a repeated `--mutant`, for the searches that have them. */

import { type Command, Option } from 'commander'
import { wrongUsage } from '../command-error.ts'

export interface LedgerOptions {
  /** The folder of the ledger. */
  readonly state?: string
  readonly keepGoing?: boolean
}

export function addLedgerOptions(command: Command): Command {
  return command
    .option('--keep-going', 'go on after a failure, group the failures by cause, and shrink one of each')
    .option(
      '--state <dir>',
      'keep a ledger in this folder: replay its saved failures first, then take seeds that it has not used',
    )
}

/** The value is one name, in which `+` joins those of all mutants. */
export function mutantsOption(description: string): Option {
  return new Option('--mutant <name>', `${description}; may be repeated`).argParser((name, before?: string) =>
    before === undefined ? name : `${before}+${name}`,
  )
}

/** @throws {CommandError} */
export function checkLedgerOptions({ state, shard }: LedgerOptions & { readonly shard?: unknown }): void {
  if (state?.trim() === '') throw wrongUsage('--state needs the name of a folder')
  if (state !== undefined && shard !== undefined) {
    throw wrongUsage(
      '--state and --shard cannot be combined, because each run with a ledger takes seeds of its own; omit --shard, and merge the ledgers of the machines with "samsa merge --state DIR LEDGER..."',
    )
  }
}
