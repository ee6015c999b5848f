/** The faults that the simulator injects: each entry of the catalogue together with its injector. */

import { catalogue, kindsIn } from '../../../faults/catalogue.ts'
import type { Entry } from '../../../faults/entry.ts'
import { assert } from '../../../world/assert.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { DrawScope, Injector, Injectors, StrikeOf } from '../fault-kind.ts'
import { applicationInjectors } from './application.ts'
import { diskInjectors } from './disk.ts'
import { whileDown, whileRunning } from './durations.ts'
import { messageInjectors } from './message.ts'
import { networkInjectors } from './network.ts'
import { operatorInjectors } from './operator.ts'
import { processInjectors } from './process.ts'

const injectors: Injectors<typeof catalogue> = {
  ...processInjectors,
  ...networkInjectors,
  ...messageInjectors,
  ...diskInjectors,
  ...operatorInjectors,
  ...applicationInjectors,
}

export type StrikeKind = keyof typeof injectors

/** What a fault does. Durations are in milliseconds of virtual time. */
export type Strike = StrikeOf<StrikeKind>

export type AnyFaultKind = { readonly kind: StrikeKind } & Entry & Injector<Strike>

export const faultKinds: readonly AnyFaultKind[] = kindsIn('plan', 'application').map((kind) => ({
  kind,
  ...catalogue[kind],
  ...impliedBy(catalogue[kind]),
  ...injectors[kind],
}))

const byName: ReadonlyMap<StrikeKind, AnyFaultKind> = new Map(faultKinds.map((each) => [each.kind, each]))

export function kindOf({ kind }: Pick<Strike, 'kind'>): AnyFaultKind {
  return byName.get(kind)!
}

/** The parts of an injector that follow from the fields of its fault. */
function impliedBy({ fields }: Entry): Partial<Injector<never>> {
  if (Object.keys(fields).length === 0) return { draw: () => ({}) }
  if ('downMs' in fields) return { disturbs: whileDown }
  return 'forMs' in fields ? { disturbs: whileRunning } : {}
}

/** A fault of this kind with random fields. */
export function drawOfKind<K extends StrikeKind>(kind: K, choose: Chooser, scope: DrawScope): StrikeOf<K> {
  const { draw } = kindOf({ kind })
  assert(draw !== undefined, 'a generator uses only kinds that can be drawn')
  return { kind, ...draw(choose, scope) } as unknown as StrikeOf<K>
}
