import { describe, it } from 'vitest'
import { realArm } from '../support/worlds/real-arm.ts'
import { diskSuite } from './disk.ts'
import { incarnationSuite } from './incarnation.ts'
import { onlySimulated } from './only-simulated.ts'
import { conformanceSuites } from './suites.ts'

conformanceSuites(realArm({ disk: 'directory', reading: 'direct' }))
conformanceSuites(realArm({ disk: 'memory', reading: 'copied' }))

const fewHandles = realArm({ disk: 'directory', reading: 'direct', fileHandlesMax: 1 })
// The limit concerns only files.
describe(fewHandles.name, () => {
  diskSuite(fewHandles)
  incarnationSuite(fewHandles)
})

describe('behaviour that cannot be provoked on a real device', () => {
  for (const { title, reason } of onlySimulated) it.skip(`${title} (${reason})`)
})
