/** `samsa merge --state DIR`: adds other ledgers to that one, and prints what it has then. It runs no case, and gives no verdict. */

import { mergeLedgers } from '../../search/ledger/merge-ledgers.ts'
import { ledgerLines } from '../../search/ledger/summary-report.ts'
import { wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { print } from '../process/standard-output.ts'
import { checkLedgerOptions } from './ledger-options.ts'

/** `others` are the further options that the user has given. */
export async function mergeIntoLedger(state: string, sources: readonly string[], others: object): Promise<ExitCode> {
  checkLedgerOptions({ state })
  if (Object.keys(others).length > 0)
    throw wrongUsage('with --state, "samsa merge" combines ledgers and has no result; leave out the other options')
  for (const line of (await mergeLedgers(state, sources)).flatMap(ledgerLines)) print(line)
  return ExitCode.ok
}
