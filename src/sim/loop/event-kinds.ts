/** The kinds of events. The numbers are hashed, so they are never reused; add new kinds at the end. */

/** Event kinds and the integers that represent them in the hash. */
export const EventKind = {
  /** A timer of a node. */
  timer: 1,
  /** Data, a FIN or a reset arrives on a connection. */
  delivery: 2,
  /** A listener accepts a connection. */
  accept: 3,
  /** A connection closes, or a connection attempt fails. */
  closed: 4,
  /** A connection's send buffer has drained. */
  writable: 5,
  /** An event inside the network: a SYN arrives, a window opens, or a kernel responds for a dead process. */
  network: 6,
  /** A listener receives its bound address. */
  listening: 7,
  /** A file read completes. */
  diskRead: 8,
  /** A file sync completes. */
  diskSync: 9,
  /** A directory sync completes. */
  diskSyncDirectory: 10,
  /** A directory lock is granted or denied. */
  diskLock: 11,
  /** A paused node resumes. */
  resume: 12,
  /** A timed fault of the plan is injected. */
  fault: 13,
  /** A step of the code that runs the simulation. */
  harness: 14,
  /** A query for the size of a volume completes. */
  diskVolume: 15,
} as const

/** One of the numbers of {@link EventKind}. */
export type EventKind = (typeof EventKind)[keyof typeof EventKind]

/** The name of a kind, or `kind 99` for an unknown number. */
export function eventKindName(kind: number): string {
  for (const [name, value] of Object.entries(EventKind)) if (value === kind) return name
  return `kind ${kind}`
}
