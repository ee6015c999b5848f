/**
 * Sits between a process and its disk. It applies injected faults, ignores operations of dead processes, and turns
 * completions into events.
 */

import { BUSY_PAUSE_MS, DiskError } from '../../../world/disk.ts'
import { hashText } from '../../draws/mixing.ts'
import type { Incarnation } from '../incarnation.ts'
import { type DiskOperationKind, type DiskVerdict, refusableOperations } from './disk-faults.ts'
import type { SimDisk } from './sim-disk.ts'

/** An operation that completes as an event. */
export interface AsyncOperation {
  readonly kind: DiskOperationKind
  readonly path: string
  readonly bytes?: number
  readonly position?: number
  /** The kind of the completion event. */
  readonly event: number
  /** The latency without a fault. */
  readonly latencyUs: number
  /** An operation on a closed file does not reach the device, so no fault affects it. Default: false. */
  readonly isOnClosedFile?: boolean
}

export class DiskGate {
  readonly incarnation: Incarnation
  readonly #disk: SimDisk

  constructor(disk: SimDisk, incarnation: Incarnation) {
    this.#disk = disk
    this.incarnation = incarnation
  }

  /** Performs a synchronous operation, unless a fault prevents it or the process is dead. Throws `DiskError`. */
  now(kind: DiskOperationKind, path: string, act: () => void): void {
    if (!this.incarnation.alive) return
    this.#refuseIfHeld(kind, path)
    const verdict = this.#disk.ask(kind, path, 0)
    // The injector may just have taken the path.
    this.#refuseIfHeld(kind, path)
    this.#disk.loop.hash.note(hashText(path))
    if (verdict !== undefined && !this.admit(verdict, path)) return
    act()
    if (verdict !== undefined) this.afterwards(verdict)
  }

  /**
   * Applies a verdict before a synchronous operation. Returns false if the process crashed, and throws injected errors.
   * The caller performs the partial write of `torn` and of a crash `during` an append.
   */
  admit(verdict: DiskVerdict, path: string): boolean {
    const { loop, node } = this.#disk
    loop.onDisturbance?.({ node, resource: 'disk', untilUs: loop.nowUs, ...effectOf(verdict) })
    switch (verdict.kind) {
      case 'delay':
      case 'stall':
        loop.pauseNode(node, loop.nowOf(this.incarnation) + verdict.us)
        loop.runsAhead(node)
        return true
      case 'error':
      case 'torn':
        throw new DiskError('IO', path, `${path}: the disk reports an error`)
      case 'full':
        throw new DiskError('FULL', path, `${path}: no space is left on the disk`)
      case 'crash':
        if (verdict.when !== 'before') return true
        this.#disk.crash(verdict.how)
        return false
    }
  }

  /** Applies a verdict after a synchronous operation. */
  afterwards(verdict: DiskVerdict): void {
    if (verdict.kind === 'crash' && verdict.when !== 'before') this.#disk.crash(verdict.how)
  }

  /**
   * Schedules the completion of an operation. `complete` receives the injected error, if any, applies the operation to
   * the disk, and returns a function that notifies the caller.
   */
  later(operation: AsyncOperation, complete: (failed: DiskError | undefined) => () => void): void {
    if (!this.incarnation.alive) return
    const { kind, path, bytes = 0, position, event, latencyUs, isOnClosedFile } = operation
    const { loop } = this.#disk
    if (isOnClosedFile) this.#disk.hashStart(kind, bytes)
    const verdict = isOnClosedFile ? undefined : this.#disk.ask(kind, path, bytes, position)
    if (verdict === undefined) {
      loop.schedule(latencyUs, event, this.incarnation, () => complete(undefined)())
      return
    }
    if (verdict.kind === 'crash' && verdict.when === 'before') {
      this.#disk.crash(verdict.how)
      return
    }
    if (verdict.kind === 'stall') this.admit(verdict, path)
    if (verdict.kind === 'crash' && verdict.when === 'during') {
      // Other events fire while the operation is in progress, and it never completes.
      loop.schedule(latencyUs >>> 1, event, this.incarnation, () => this.#disk.crash(verdict.how))
      return
    }
    const extraUs = verdict.kind === 'delay' ? verdict.us : 0
    loop.onDisturbance?.({
      node: this.#disk.node,
      resource: 'disk',
      untilUs: loop.nowOf(this.incarnation) + latencyUs + extraUs,
      ...effectOf(verdict),
    })
    loop.schedule(latencyUs + extraUs, event, this.incarnation, () => {
      const notify = complete(this.#failureOf(verdict, path))
      if (verdict.kind === 'crash') this.#disk.crash(verdict.how)
      else notify()
    })
  }

  #refuseIfHeld(kind: DiskOperationKind, path: string): void {
    const { heldUntilUs, loop, node } = this.#disk
    const untilUs = heldUntilUs.get(path)
    if (untilUs === undefined || untilUs <= loop.nowOf(this.incarnation) || !refusableOperations.includes(kind)) return
    this.admit({ kind: 'stall', us: BUSY_PAUSE_MS * 1000 }, path)
    loop.onDisturbance?.({ node, resource: 'disk', untilUs })
    throw new DiskError('BUSY', path, `${path} is in use by another program`)
  }

  #failureOf(verdict: DiskVerdict, path: string): DiskError | undefined {
    if (verdict.kind === 'full') return new DiskError('FULL', path, `${path}: no space is left on the disk`)
    if (verdict.kind !== 'error' && verdict.kind !== 'torn') return undefined
    return new DiskError('IO', path, `${path}: the disk reports an error`)
  }
}

function effectOf({ kind }: DiskVerdict): { readonly isFailure: boolean; readonly isStall: boolean } {
  return {
    isFailure: kind === 'error' || kind === 'torn' || kind === 'full',
    isStall: kind === 'delay' || kind === 'stall',
  }
}
