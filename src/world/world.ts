/**
 * A world is a node's only access to its environment. The node receives it at startup.
 *
 * Each incarnation of a node has its own world. When the incarnation ends (a kill, a power loss, `halt`), the world's
 * methods do nothing and its callbacks never fire, so the old incarnation cannot affect the next one.
 *
 * Each callback runs in a separate event, never inside the call that requested it.
 */

import type { Background } from './background.ts'
import type { Clock } from './clock.ts'
import type { Codecs } from './codecs.ts'
import type { Cryptography } from './cryptography.ts'
import type { Disk } from './disk.ts'
import type { Lanes } from './lanes.ts'
import type { Network } from './network.ts'
import type { Patterns } from './patterns.ts'
import type { Promises } from './promises.ts'
import type { Random } from './random.ts'
import type { Shell } from './shell.ts'
import type { Sizes } from './sizes.ts'
import type { Trace } from './trace.ts'

export interface World {
  readonly clock: Clock
  readonly network: Network
  readonly disk: Disk
  readonly random: Random
  readonly codecs: Codecs
  readonly background: Background
  readonly lanes: Lanes
  readonly cryptography: Cryptography
  readonly patterns: Patterns
  readonly trace: Trace
  readonly promises: Promises
  /**
   * If true, each state owner runs its `check()` after every transition, like the debug assertions of other languages.
   * The checks cost time and change no behaviour. Default: false.
   */
  readonly checksState?: boolean
  /** Default: all internal limits have their usual values. */
  readonly sizes?: Sizes | undefined
  /** The shell for which log lines quote the commands that they suggest. Default: `posix`. */
  readonly shell?: Shell
  /**
   * Ends this incarnation at once, like a process exit: nothing is flushed, and no more callbacks fire. It is for
   * failures after which continuing would be unsafe, such as a failed sync or an unwritable metadata log.
   */
  halt(reason: Error): void
}
