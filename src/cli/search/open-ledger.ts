/** Opens the ledger of `--state`. */

import { extensionDigest } from '../../extension/load-extension.ts'
import { counted } from '../../render/figures.ts'
import { type EarlierFailure, Ledger } from '../../search/ledger/ledger.ts'
import type { PlannedExtension } from '../../sim/plan/plan.ts'
import { print } from '../process/standard-output.ts'

const DIGEST_LENGTH = 8

/** `build` identifies the code that runs the search. A changed extension makes another build of the same search. @throws {LedgerError} */
export function openLedger(
  folder: string,
  search: string,
  build: string,
  extension: PlannedExtension | undefined,
): Promise<Ledger> {
  const ofExtension = extension === undefined ? '' : `+${extensionDigest(extension.file).slice(0, DIGEST_LENGTH)}`
  return Ledger.open({ folder, search, build: build + ofExtension })
}

export function announceReplays({ length }: readonly EarlierFailure[]): void {
  if (length > 0) print(`Replaying ${counted(length, 'earlier failure')}.`)
}
