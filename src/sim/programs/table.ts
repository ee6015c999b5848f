/** All kinds of services, by name. */

import { mirrorService } from './mirror/mirror.ts'
import { processors } from './processors/processors.ts'
import type { ServiceKind } from './program.ts'
import { registryService } from './registry/registry.ts'

/** By slot: 1 registry, 2 mirror, 3 processors. */
export const serviceKinds: readonly ServiceKind[] = [registryService, mirrorService, processors]

/** Undefined where there is none of that name. */
export function serviceNamed(name: string): ServiceKind | undefined {
  return serviceKinds.find((kind) => kind.name === name)
}
