/** The request for the first run of an application, which has no faults, and its result. Both pass between threads. */

import type { ApplicationChoice, FindingSettings } from '../../../campaign/simulator.ts'
import type { ApplicationProfile } from '../plans/profile.ts'

export type ProfiledChoice = ApplicationChoice<ApplicationProfile>

export interface RehearsalTask extends FindingSettings {
  readonly file: string
  /** No later seed is run, and no random one. Default: any may be. */
  readonly lastSeed?: number | undefined
}

/** What a first run without faults has shown, or why the application cannot be simulated. */
export type Rehearsal = (ProfiledChoice | { readonly problem: string }) & {
  /** How each sample was understood, as one line. */
  readonly samples: readonly string[]
}
