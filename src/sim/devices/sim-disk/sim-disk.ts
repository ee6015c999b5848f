/**
 * The disk of one machine. It outlives processes, and loses unsynced data when the power fails.
 *
 * Fault injection sets `injector` and calls methods such as `rot` and `slow`. Invariants inspect the disk with `peek`,
 * `durable` and `files`. A process uses it through `ProcessDisk`.
 */

import { DiskError, type DiskVolume } from '../../../world/disk.ts'
import type { DrawKey, KeyedDraws } from '../../draws/keyed-draws.ts'
import { type EventLoop, NEVER } from '../../loop/event-loop.ts'
import type { Incarnation } from '../incarnation.ts'
import type { DirectoryInode, Entry, Inode } from './directory-inode.ts'
import { DirectoryTree } from './directory-tree.ts'
import { type DiskInjector, type DiskOperationKind, type DiskVerdict, diskOperations } from './disk-faults.ts'
import { type DiskProfile, defaultDiskProfile } from './disk-profile.ts'
import type { FileInode } from './file-inode.ts'
import { contentsOf, type FileContents, losePower } from './power-loss.ts'

export interface SimDiskOptions {
  readonly loop: EventLoop
  readonly draws: KeyedDraws
  readonly node: number
  readonly profile?: Partial<DiskProfile> | undefined
  /** The machine's wall time, in milliseconds. */
  readonly wallMs: () => number
  /** Crashes the node's current process, for a `crash` verdict. */
  readonly crash: (how: 'kill' | 'powerLoss') => void
}

/** An open file, which is notified before a crash changes the disk's content. */
interface OpenFile {
  readonly path: string
  processEnded(): void
}

const NO_ENTRIES: readonly Entry[] = []

export class SimDisk {
  readonly loop: EventLoop
  readonly draws: KeyedDraws
  readonly node: number
  readonly profile: DiskProfile
  readonly wallMs: () => number
  readonly crash: (how: 'kill' | 'powerLoss') => void
  /** The total time for which a read was in progress. Reads that overlap count once. */
  readUs = 0
  #readingUntilUs = 0

  /** Called before every operation. The fault engine sets it. */
  injector: DiskInjector | undefined = undefined
  /** Called after a power loss. A recorded run sets it. */
  onPowerLoss: ((before: FileContents, after: FileContents) => void) | undefined = undefined
  /** The capacity, which may change during a run. */
  capacityBytes: number
  /** Until when other users keep the disk full, even if the other faults are healed. */
  staysFullUntilUs = 0
  tree: DirectoryTree
  /** Until when another program holds each path, so that it cannot be created, renamed or removed. */
  readonly heldUntilUs = new Map<string, number>()
  /** The holder of each directory lock. */
  readonly lockedBy = new Map<DirectoryInode, Incarnation>()
  /** The files that the current process has open. */
  readonly openFiles = new Set<OpenFile>()

  readonly #latency: DrawKey
  readonly #ordinals = new Map<DiskOperationKind, number>()
  #latencies = 0
  #usedBytes = 0
  #othersBytes = 0
  #slowByUs = 0
  #slowUntilUs = 0

  constructor(options: SimDiskOptions) {
    this.loop = options.loop
    this.draws = options.draws
    this.node = options.node
    this.wallMs = options.wallMs
    this.crash = options.crash
    this.profile = { ...defaultDiskProfile, ...options.profile }
    this.capacityBytes = this.profile.capacityBytes
    this.tree = new DirectoryTree(this.profile.ignoresCase)
    this.#latency = options.draws.of('disk.latency', options.node, 0)
  }

  /** Whether a process holds the lock of the root directory. */
  get isLocked(): boolean {
    return this.lockedBy.has(this.tree.root)
  }

  /** The total size of all linked files. */
  get usedBytes(): number {
    return this.#usedBytes
  }

  /** The bytes that other users of the volume take. */
  get othersBytes(): number {
    return this.#othersBytes
  }

  set othersBytes(bytes: number) {
    const { loop, node } = this
    if (bytes === this.#othersBytes) return
    this.#othersBytes = bytes
    loop.onDisturbance?.({ node, resource: 'space', untilUs: bytes === 0 ? loop.nowUs : NEVER, isLifted: bytes === 0 })
  }

  /** The free space. It is negative if other users have taken more than was free. */
  get freeBytes(): number {
    return this.capacityBytes - this.othersBytes - this.#usedBytes
  }

  /** The volume as a process sees it. A disk of unlimited capacity reports -1. */
  get volume(): DiskVolume {
    const { capacityBytes } = this
    if (capacityBytes === Number.MAX_SAFE_INTEGER) return { totalBytes: -1, usableBytes: -1 }
    return { totalBytes: capacityBytes, usableBytes: Math.max(this.freeBytes, 0) }
  }

  hashStart(kind: DiskOperationKind, bytes: number): void {
    this.loop.hash.note(diskOperations[kind] + bytes * 16)
  }

  /** Hashes the start of an operation and returns the injector's verdict on it. */
  ask(kind: DiskOperationKind, path: string, bytes: number, position?: number): DiskVerdict | undefined {
    this.hashStart(kind, bytes)
    if (this.injector === undefined) return undefined
    const ordinal = (this.#ordinals.get(kind) ?? 0) + 1
    this.#ordinals.set(kind, ordinal)
    return this.injector({ node: this.node, kind, path, bytes, position, ordinal })
  }

  /** Accounts for a change of a file's size. */
  resized(file: FileInode, byBytes: number): void {
    if (file.linked) this.#usedBytes += byBytes
  }

  /** Accounts for an unlinked file. */
  unlinked(file: FileInode): void {
    if (!file.linked) return
    file.linked = false
    this.#usedBytes -= file.size
  }

  /** Draws the latency of the next sync or read. */
  latencyUs(kind: 'sync' | 'read', syncedPath?: string): number {
    const { syncMinUs, syncMeanUs, readMinUs, readMeanUs } = this.profile
    const least = kind === 'sync' ? syncMinUs : readMinUs
    const mean = kind === 'sync' ? syncMeanUs : readMeanUs
    const beyond = this.#latency.exponentialUs(Math.max(0, mean - least), this.#latencies++)
    const { loop, node } = this
    const isSlow = loop.nowUs < this.#slowUntilUs
    const latencyUs = least + beyond + (isSlow ? this.#slowByUs : 0)
    const untilUs = loop.nowUs + latencyUs
    loop.onDisturbance?.({ node, resource: isSlow ? 'disk' : 'busy', syncedPath, untilUs, isStall: isSlow })
    if (kind === 'read' && untilUs > this.#readingUntilUs) {
      this.readUs += untilUs - Math.max(loop.nowUs, this.#readingUntilUs)
      this.#readingUntilUs = untilUs
    }
    return latencyUs
  }

  /** Applies a kill. The page cache survives, except for pages that a failed sync dropped. `item` keys the draws. */
  processKill(item: number): void {
    this.#processEnded()
    this.tree.eachFile((file) => {
      const draws = this.draws.of('disk.dropped', this.node, item * 0x1_0000_0000 + file.id)
      file.afterKill((page) => draws.chance(this.profile.droppedRevertsPerMillion, page))
    })
  }

  /** Applies a power loss: unsynced data is kept, lost or torn. `item` (below 2^20) keys the draws. */
  powerLoss(item: number): void {
    this.#processEnded()
    const before = this.onPowerLoss && contentsOf(this.tree)
    losePower(this.tree, this.profile, { draws: this.draws, node: this.node, item })
    if (before !== undefined) this.onPowerLoss?.(before, contentsOf(this.tree))
    this.#usedBytes = 0
    this.tree.eachFile((file) => {
      file.linked = true
      this.#usedBytes += file.size
    })
  }

  /** Makes everything durable, as the operating system does by itself after some time. */
  writeBack(): void {
    this.tree.commitJournal(this.tree.operations)
    this.tree.eachFile((file) => file.completeSync(file.beginSync()))
  }

  /** Replaces the disk with an empty one. No process may be using it. */
  wipe(): void {
    this.#processEnded()
    this.tree = new DirectoryTree(this.profile.ignoresCase)
    this.#usedBytes = 0
  }

  /** Flips one bit, in [0, 8), permanently. Returns false if the byte does not exist. */
  rot(path: string, position: number, bit: number): boolean {
    const file = this.#find(path)
    if (file?.kind !== 'file' || position >= file.size) return false
    file.flip(position, 1 << bit)
    this.loop.hash.note(position)
    return true
  }

  /** Makes bytes `[from, to)` unreadable, once or permanently. Returns false if the file does not exist. */
  breakReads(path: string, range: { readonly from: number; readonly to: number; readonly once: boolean }): boolean {
    const file = this.#find(path)
    if (file?.kind !== 'file') return false
    file.unreadable = [...file.unreadable, range]
    return true
  }

  /** Until `untilUs` every sync and read takes `byUs` longer. */
  slow(byUs: number, untilUs: number): void {
    this.#slowByUs = byUs
    this.#slowUntilUs = untilUs
  }

  /** Ends read errors, slowness and any shortage of space. Flipped bits stay flipped. */
  repair(): void {
    this.tree.eachFile((file) => {
      file.unreadable = []
    })
    this.#slowUntilUs = 0
    this.capacityBytes = this.profile.capacityBytes
    this.othersBytes = 0
  }

  /** A copy of a file's current content. Throws `NOT_FOUND`. */
  peek(path: string): Uint8Array {
    return this.#file(path).content()
  }

  /** A view of a file in a top-level directory, valid until the file changes. Undefined if the file does not exist. */
  look(directory: string, name: string): Uint8Array | undefined {
    const inode = this.#directory(directory)?.get(name)
    return inode?.kind === 'file' ? inode.view() : undefined
  }

  /** The names in a top-level directory that survive any power loss. */
  durableNamesIn(directory: string): readonly string[] {
    return [...(this.#durableDirectory(directory)?.durableEntries.keys() ?? [])]
  }

  /** The size of the file that any power loss leaves under a name, and how much of it is the name's current content. */
  durableFile(directory: string, name: string): { readonly bytes: number; readonly currentBytes: number } | undefined {
    const within = this.#durableDirectory(directory)
    const inode = within?.durableEntries.get(name)
    if (inode?.kind !== 'file') return undefined
    return { bytes: inode.durableSize, currentBytes: within!.get(name) === inode ? inode.durablePrefix : 0 }
  }

  /** The names of the files in a top-level directory that have content which a power loss may take. */
  unsyncedIn(directory: string): readonly string[] {
    const isDirectoryDurable = this.#durableDirectory(directory) !== undefined
    const names: string[] = []
    for (const { name, inode, isDurable } of this.filesIn(directory)) {
      if (inode.kind !== 'file') continue
      if (inode.size > (isDirectoryDurable && isDurable ? inode.durablePrefix : 0)) names.push(name)
    }
    return names
  }

  /** A copy of the content that survives any power loss, provided that the file's name does. Throws `NOT_FOUND`. */
  durable(path: string): Uint8Array {
    return this.#file(path).durable()
  }

  /** The number of bytes in pages that are not durable, in one file or in all. Linear in the number of such pages. */
  unsyncedBytes(path?: string): number {
    if (path !== undefined) return this.#file(path).unsyncedBytes()
    let bytes = 0
    this.tree.eachFile((file) => {
      bytes += file.unsyncedBytes()
    })
    return bytes
  }

  /** The sorted names of the top-level directories. */
  directories(): readonly string[] {
    return this.tree.root.subdirectories
  }

  /** The entries of a top-level directory, sorted by name. Empty if the directory does not exist. */
  filesIn(directory: string): readonly Readonly<Entry>[] {
    return this.#directory(directory)?.listing ?? NO_ENTRIES
  }

  /** The paths of all files, sorted by path components. */
  files(): readonly string[] {
    const paths: string[] = []
    this.tree.eachFile((_, path) => paths.push(path))
    return paths
  }

  /** The root has the empty name. */
  #directory(name: string): DirectoryInode | undefined {
    const inode = name === '' ? this.tree.root : this.tree.root.get(name)
    return inode?.kind === 'directory' ? inode : undefined
  }

  /** A top-level directory, if its own name survives any power loss. */
  #durableDirectory(name: string): DirectoryInode | undefined {
    const inode = this.#directory(name)
    return name === '' || this.tree.root.durableEntries.get(name) === inode ? inode : undefined
  }

  #processEnded(): void {
    this.lockedBy.clear()
    for (const file of this.openFiles) file.processEnded()
    this.openFiles.clear()
  }

  #file(path: string): FileInode {
    const inode = this.tree.at(path)
    if (inode.kind === 'file') return inode
    throw new DiskError('NOT_FOUND', path, `${path} is a directory`)
  }

  #find(path: string): Inode | undefined {
    return this.tree.find(path)
  }
}
