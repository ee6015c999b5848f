/**
 * The subscription of a classic member: the topics that it names, and the topics in the metadata that match its
 * pattern. Internal topics never match.
 */

import { assert } from '../../world/assert.ts'
import type { Pattern } from '../../world/patterns.ts'
import type { Metadata } from '../metadata.ts'
import type { Services } from '../services.ts'
import type { GroupSettings } from './group-options.ts'

export class TopicSelection {
  readonly #metadata: Metadata
  readonly #named: readonly string[]
  readonly #pattern: Pattern | undefined
  #names: readonly string[]
  /** The topic list that was last matched. */
  #listed: readonly string[] | undefined

  constructor({ metadata, world }: Services, { topics, pattern }: GroupSettings) {
    this.#metadata = metadata
    this.#named = topics
    this.#names = topics
    if (pattern === null) return
    const compiled = world.patterns.compile(pattern)
    assert(typeof compiled !== 'string', `\`pattern\` must be a valid RE2 pattern: ${compiled}`)
    this.#pattern = compiled
    metadata.wantAll()
  }

  /** Whether the names depend on the metadata. */
  get isByPattern(): boolean {
    return this.#pattern !== undefined
  }

  /** The distinct names. Returns the same array as long as they are unchanged. */
  get names(): readonly string[] {
    const { listed } = this.#metadata
    if (this.#pattern === undefined || listed === this.#listed) return this.#names
    this.#listed = listed
    const matching = listed.filter((name) => this.#pattern?.matches(name))
    const names = [...new Set([...this.#named, ...matching])]
    if (String(names) !== String(this.#names)) this.#names = names
    return this.#names
  }
}
