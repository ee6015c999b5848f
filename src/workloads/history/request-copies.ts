/**
 * The copies of change requests that were really sent on behalf of administrators and group members, and how long each
 * could still be applied. Only an observer of the wire knows this; a history does not.
 *
 * One administrative operation may cause several requests. A client without a response asks another broker. A broker
 * without a response from the active controller sends the request again, to the same controller or the next (KIP-590;
 * Kafka's `NodeToControllerChannelManager` does so after a disconnect). A change that one copy acknowledged can
 * therefore happen again through another copy, but in no other way: each copy is applied at most once, after it was
 * sent and before its response. This also holds for a record that a deposed controller appended and its successor
 * commits, because it precedes all later decisions in the log.
 */

import type { ActionName, CommittedPosition } from './operation.ts'

export type Change = Extract<ActionName, 'create-topic' | 'delete-topic' | 'set-config' | 'commit'>

/** The subject of a change. Only `set-config` and `commit` (see `commitSubject`) have `text` and `setting`. */
export interface ChangeSubject {
  readonly change: Change
  readonly topic: string
  readonly setting?: string
  readonly text?: string
}

/**
 * The subject of an offset commit. The partition takes the place of the topic, the group that of the setting, and the
 * offset that of the text.
 */
export function commitSubject(group: string, { key, offset }: CommittedPosition): ChangeSubject {
  return { change: 'commit', topic: key, setting: group, text: String(offset) }
}

export interface RequestCopy extends ChangeSubject {
  readonly sentUs: number
  /** The time of its response, or at which its receiver stopped, on the history's clock. Infinite until then. */
  readonly doneUs: number
  /**
   * How often it may be applied: never by a broker that forwards it, once by a controller that receives it, and
   * repeatedly by a combined node, whose internal retries cannot be observed.
   */
  readonly decides: 'never' | 'once' | 'often'
}

/** The time from an operation's invocation to its completion, both inclusive, on the history's clock. */
export interface RequestPeriod {
  readonly fromUs: number
  readonly toUs: number
}

/** An index of copies. If the wire was not observed, every retry counts as possible. */
export class RequestCopies {
  readonly #copies: readonly RequestCopy[] | undefined

  constructor(copies: readonly RequestCopy[] | undefined) {
    this.#copies = copies
  }

  /** Whether the wire was observed. */
  get areKnown(): boolean {
    return this.#copies !== undefined
  }

  /**
   * Whether a copy that was sent during the operation was in flight or being applied at `atUs` or later. If a broker
   * forwards a copy after that time, the client's own copy has had no response yet.
   */
  mayActAfter(subject: ChangeSubject, asked: RequestPeriod, atUs: number): boolean {
    return this.#sentDuring(subject, asked)?.some(({ doneUs }) => doneUs > atUs) ?? true
  }

  /** Whether the change may have been applied more than once during the operation. */
  mayActTwice(subject: ChangeSubject, asked: RequestPeriod): boolean {
    const within = this.#sentDuring(subject, asked)?.filter(({ decides }) => decides !== 'never')
    if (within === undefined) return true
    return within.length > 1 || within.some(({ decides }) => decides === 'often')
  }

  #sentDuring(subject: ChangeSubject, { fromUs, toUs }: RequestPeriod): readonly RequestCopy[] | undefined {
    return this.#copies?.filter((copy) => isOf(copy, subject) && copy.sentUs >= fromUs && copy.sentUs <= toUs)
  }
}

function isOf(copy: RequestCopy, { change, topic, setting, text }: ChangeSubject): boolean {
  return copy.change === change && copy.topic === topic && copy.setting === setting && copy.text === text
}
