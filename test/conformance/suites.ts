/** All contracts of a world, against one kind of it. */

import { describe } from 'vitest'
import type { ArmKind } from '../support/worlds/arm.ts'
import { clockSuite } from './clock.ts'
import { codecsSuite } from './codecs.ts'
import { cryptographySuite } from './cryptography.ts'
import { diskSuite } from './disk.ts'
import { incarnationSuite } from './incarnation.ts'
import { networkSuite } from './network.ts'
import { randomSuite } from './random.ts'

export function conformanceSuites(kind: ArmKind): void {
  describe(kind.name, () => {
    clockSuite(kind)
    networkSuite(kind)
    diskSuite(kind)
    randomSuite(kind)
    codecsSuite(kind)
    cryptographySuite(kind)
    incarnationSuite(kind)
  })
}
