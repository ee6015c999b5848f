/**
 * The real world for one incarnation of a node: the machine's clock, network and randomness, and a directory or a disk
 * in memory.
 *
 * The incarnation ends with `close`, `halt` or the process. Its resources are released at once, as if the process had
 * died: nothing is flushed, and peers see their connections close.
 */

import { checkedOptions } from '../world/checked-options.ts'
import type { FieldKinds } from '../world/field-problem.ts'
import { Lanes } from '../world/lanes.ts'
import { re2Patterns } from '../world/re2-patterns.ts'
import type { Trace } from '../world/trace.ts'
import { silentTrace } from '../world/trace.ts'
import type { World } from '../world/world.ts'
import { RealClock } from './clock.ts'
import { nativeCodecs } from './codecs.ts'
import { realCryptography } from './cryptography.ts'
import { realBackground } from './decompression/threads.ts'
import { RealDisk } from './disk.ts'
import { Life } from './life.ts'
import { MemoryDisk } from './memory-disk.ts'
import { MemoryStorage } from './memory-storage.ts'
import { nativeSetImmediate } from './native-timers.ts'
import { RealNetwork } from './network.ts'
import { type HandleShares, openFilesMax, shareHandles } from './process-limits.ts'
import { realPromises } from './promises.ts'
import { RealRandom } from './random.ts'
import { localShell } from './shell.ts'
import { RealWorkspace } from './workspace.ts'

export { MemoryStorage }

/** The options of a real world. */
export interface RealWorldOptions {
  /**
   * The root directory of the node's disk, created if it is missing. 'memory' is a disk that lasts as long as this
   * world. A `MemoryStorage` outlives the world, so a restarted node can use it.
   */
  readonly directory: string | 'memory' | MemoryStorage
  /** Called once, asynchronously, after the node has halted itself. */
  readonly onHalt: (reason: Error) => void
  /** Receives the node's trace events. Default: no tracing. */
  readonly trace?: Trace
  /** Whether sockets read directly into the owner's buffers if possible (the default), or copy. */
  readonly reading?: 'direct' | 'copied'
  /** The descriptor limits for files and connections. Default: derived from the process's limit. */
  readonly handles?: HandleShares
}

/** A world that its creator can close. */
export interface RealWorld extends World {
  /** Ends the incarnation: all methods do nothing, and no more callbacks fire. Safe to call more than once. */
  close(): void
  /** Stops the incarnation as SIGSTOP stops a process: connections stay open, nothing is read, and no callback fires. */
  pause(): void
  /** Ends a pause. Timers that became due meanwhile fire now. */
  resume(): void
}

const fields: FieldKinds<RealWorldOptions> = {
  directory: 'text or an object',
  onHalt: 'a function',
  trace: 'an object',
  reading: ['direct', 'copied'],
  handles: 'an object',
}

/**
 * Creates a world.
 * @throws {DiskError} if the directory cannot be found or created.
 * @throws {TypeError} for an unknown or invalid option.
 */
export function createRealWorld(given: RealWorldOptions): RealWorld {
  const options = checkedOptions(given, 'the options object of createRealWorld', fields)
  const { directory, onHalt, trace = silentTrace, reading = 'direct', handles = shareHandles(openFilesMax()) } = options
  const life = new Life()
  const clock = new RealClock(life)
  return {
    clock,
    network: new RealNetwork(life, reading, handles.accepted),
    disk: createDisk(life, directory, handles.files),
    random: new RealRandom(),
    codecs: nativeCodecs,
    background: realBackground(life),
    lanes: new Lanes({ clock, openWorkspace: (bytes) => new RealWorkspace(bytes) }),
    cryptography: realCryptography(life, clock),
    patterns: re2Patterns,
    trace,
    promises: realPromises,
    shell: localShell,
    halt: (reason) => {
      if (life.isOver) return
      life.end()
      nativeSetImmediate(() => onHalt(reason))
    },
    close: () => life.end(),
    pause: () => life.pause(),
    resume: () => life.resume(),
  }
}

function createDisk(life: Life, directory: string | MemoryStorage, handlesMax: number): RealDisk | MemoryDisk {
  if (directory instanceof MemoryStorage) return new MemoryDisk(life, directory)
  return directory === 'memory' ? new MemoryDisk(life, new MemoryStorage()) : new RealDisk(life, directory, handlesMax)
}
