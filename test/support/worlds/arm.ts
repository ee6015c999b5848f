/**
 * What a conformance suite needs of an implementation: machines on which processes start and end, and time that passes.
 *
 * A suite is written against `World` alone. It never sleeps: it waits for conditions, and for the moment when nothing
 * more would happen by itself.
 */

import type { World } from '../../../src/world/world.ts'

/** Two machines of one network. Each has a disk that survives its processes. */
export type Machine = 'a' | 'b'

export interface Arm {
  /** Starts a process on the disk that the previous one left. That one must have ended. */
  world(machine?: Machine): World
  /** Kills a process. */
  kill(world: World): void
  /** Lets events happen until the condition holds; fails, naming `what`, if it never does. */
  until(what: string, condition: () => boolean): Promise<void>
  /** Lets everything happen that would happen by itself by now. */
  settle(): Promise<void>
  /** The name under which both machines reach this one. */
  host(machine: Machine): string
  /** Ends all processes and removes their files. */
  end(): Promise<void>
}

export interface ArmOptions {
  /** What the files on each machine's disk may hold; unlimited by default. */
  readonly diskBytes?: number
}

/** One implementation under test. */
export interface ArmKind {
  readonly name: string
  /** False if the size of a disk cannot be limited, with the reason. */
  readonly smallDisks: true | { readonly reason: string }
  /** More than a connection holds in its buffers, if that is known to be less than what an operating system may hold. */
  readonly unbufferedBytes?: number
  begin(options?: ArmOptions): Arm
}
