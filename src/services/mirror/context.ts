/** The clients, settings and log that all parts of a mirror share. */

import type { Client } from '../../client/client.ts'
import { assert } from '../../world/assert.ts'
import type { World } from '../../world/world.ts'
import type { MirrorRules } from './rules.ts'
import type { MirrorSettings } from './settings.ts'

export interface MirrorContext {
  readonly world: World
  readonly source: Client
  readonly target: Client
  readonly settings: MirrorSettings
  readonly rules: MirrorRules
  /** A line for the operator. A warning is repeated for as long as its cause lasts; `debug` is for routine work. */
  readonly log: (level: 'debug' | 'info' | 'warn', message: string) => void
}

/** Whether a name matches the first pattern and not the second. */
export function nameFilter({ patterns }: World, include: string, exclude: string): (name: string) => boolean {
  const included = patterns.compile(include)
  const excluded = patterns.compile(exclude)
  assert(typeof included !== 'string' && typeof excluded !== 'string', 'the patterns of a mirror are valid')
  return (name) => included.matches(name) && !excluded.matches(name)
}
