/** Draws the features of a seed. Each rotates with its own step, so that all pairs occur within few consecutive seeds. */

import type { Features } from '../plan/features.ts'
import type { Topology } from '../plan/topology.ts'
import { rotatingChooserOf } from './draft.ts'

/** Repeat a value to make it more likely. */
const choices: { readonly [Name in keyof Features]: readonly Features[Name][] } = {
  cleanup: ['none', 'none', 'retention', 'both', 'compaction'],
  readers: ['none', 'none', 'classic', 'consumer', 'share', 'share'],
  administration: [false, true, true, true],
  reassignment: [true, false],
  security: ['none', 'none', 'none', 'none', 'none', 'none', 'none', 'sasl', 'acls', 'acls'],
  quotas: [false, false, false, true],
  quorum: ['any', 'any', 'any', 'static', 'dynamic', 'dynamic'],
}

export function drawFeatures(seed: number): Features {
  const draw = <Name extends keyof Features>(name: Name) => rotatingChooserOf(seed, name).pick(name, choices[name])
  return {
    cleanup: draw('cleanup'),
    readers: draw('readers'),
    administration: draw('administration'),
    reassignment: draw('reassignment'),
    security: draw('security'),
    quotas: draw('quotas'),
    quorum: draw('quorum'),
  }
}

/** The features of a seed, with security, quotas and a dynamic quorum only if the topology asks for them. */
export function featuresIn(seed: number, { isSecured = false, changesVoters = false, features }: Topology): Features {
  const drawn = drawFeatures(seed)
  const secured = drawn.security === 'sasl' ? 'sasl' : 'acls'
  const quorum = changesVoters ? 'dynamic' : 'any'
  return { ...drawn, security: isSecured ? secured : 'none', quotas: isSecured, quorum, ...features }
}
