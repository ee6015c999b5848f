/** A folder is no ledger, one of its files is damaged, or it is full. The message says what to do. */

export class LedgerError extends Error {
  override readonly name = 'LedgerError'
  readonly code = 'BAD_LEDGER'
}
