/** What a mode is asked to do with one service, and what it has seen. */

import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Damage } from '../oracle.ts'
import type { Design } from '../services/design.ts'

export const modes = ['simulated', 'real-time'] as const
export type Mode = (typeof modes)[number]

/** The faults at effects, with the names of their rounds in real time. */
export const effectFaults: Readonly<Record<string, readonly string[]>> = {
  'kill-before': ['kill-before-produce', 'kill-before-dependency', 'kill-before-commit'],
  'kill-after': ['kill-after-produce', 'kill-after-dependency', 'kill-after-commit', 'kill-after-response'],
  'hold-and-kill': ['hold-output', 'hold-dependency'],
  refuse: ['refuse-output', 'refuse-dependency', 'refuse-commit'],
  'lose-response': ['lost-answer', 'lost-dependency', 'lost-response'],
  'lose-retries': [],
  'slow-commit': [],
  'outlast-session': ['pause'],
  race: ['race'],
  outage: ['output-down', 'dependency-down'],
  'outage-at-start': ['start-without-dependency'],
  hang: ['hang-output', 'hang-dependency'],
  overtake: ['overtake-output', 'overtake-dependency'],
  backlog: ['kill-in-backlog'],
  stop: ['clean-restart'],
  'stop-in-hang': [],
  'stop-in-outage': [],
}

export interface Task {
  readonly mode: Mode
  readonly design: Design
  /** It has the service's files. */
  readonly folder: string
  /** The built checkout whose samsa is tested. */
  readonly checkout: string
  /** Keys of `effectFaults`. */
  readonly faults: readonly string[]
  /** For real time, such as `--outage=2s`. */
  readonly options: readonly string[]
}

export interface Search {
  /** One for each cell in the simulator. In real time, the whole test is one. */
  readonly runs: readonly Run[]
  /** One for each finding that samsa would print. */
  readonly diagnoses?: readonly Diagnosed[]
  /** How many cells or rounds were tried. */
  readonly tried: number
  /** Why samsa has given no verdict. */
  readonly refusal?: string
}

export interface Diagnosed {
  readonly name: string
  readonly mistake: string | undefined
  /** The lines of `service.cjs` that it shows. Undefined in real time. */
  readonly lines?: readonly number[]
}

export interface Run {
  readonly name: string
  /** samsa's headline, unless the run has passed. */
  readonly finding: string | undefined
  readonly unjudged: readonly { readonly name: string; readonly reason: string }[]
  readonly damage: readonly Damage[]
}

/** Imports a module of a checkout's build, by its path in `src` without the extension. */
export function builtModule<Module>({ checkout }: Task, path: string): Promise<Module> {
  return import(pathToFileURL(join(checkout, 'dist', `${path}.js`)).href)
}
