import { groupsGetStable } from './l6-groups-get-stable.ts'
import type { Obligation } from './obligation.ts'

export function newObligations(): readonly Obligation[] {
  return [groupsGetStable()]
}
