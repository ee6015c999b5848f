/**
 * The disk's interface for fault injection. The injector is called before each operation and returns a verdict, or
 * undefined to let the operation pass.
 */

/** Operation kinds and the integers that represent them in the hash. */
export const diskOperations = {
  append: 1,
  read: 2,
  sync: 3,
  truncate: 4,
  create: 5,
  rename: 6,
  remove: 7,
  makeDirectory: 8,
  syncDirectory: 9,
  lock: 10,
  measure: 11,
} as const

export type DiskOperationKind = keyof typeof diskOperations

/** The operations that fail while another program holds their path. */
export const refusableOperations: readonly DiskOperationKind[] = ['rename', 'remove', 'create']

export interface DiskOperation {
  readonly node: number
  readonly kind: DiskOperationKind
  /** The path of the file or directory. For a rename, the old path. */
  readonly path: string
  /** The number of bytes to append or read, or the size to truncate to; otherwise 0. */
  readonly bytes: number
  /** Where a read starts. */
  readonly position?: number | undefined
  /** Counts the operations of this kind on this disk, from 1. */
  readonly ordinal: number
}

export type DiskVerdict =
  /** The operation takes this much longer. A synchronous operation pauses its node. */
  | { readonly kind: 'delay'; readonly us: number }
  /** The whole node pauses for this long, as in a write that the kernel throttles. */
  | { readonly kind: 'stall'; readonly us: number }
  /** The operation fails with `IO`. A failed sync drops the dirty pages. */
  | { readonly kind: 'error' }
  /** The operation fails with `IO`. An append leaves some of its bytes in the file. */
  | { readonly kind: 'torn' }
  /** The operation fails with `FULL`. */
  | { readonly kind: 'full' }
  /**
   * The process is killed or the power fails: `before` the operation has any effect, `during` it (after part of an
   * append, or half the latency of a read or sync), or `after` it completes but before the caller is notified.
   */
  | { readonly kind: 'crash'; readonly when: 'before' | 'during' | 'after'; readonly how: 'kill' | 'powerLoss' }

export type DiskInjector = (operation: DiskOperation) => DiskVerdict | undefined
