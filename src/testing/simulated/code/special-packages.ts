/** The packages that are not evaluated for each incarnation as they are. */

import type { Sandbox } from '../sandbox/sandbox.ts'

/**
 * Packages that Node loads once for all processes. They keep their state in the objects of their callers. Loading the client
 * takes longer than a whole run. Each copy of reflect-metadata adds itself to a global list, which would keep all modules of
 * its incarnation in memory for ever.
 */
export const sharedPackages = ['@platformatic/kafka', 'reflect-metadata', 'reflect-metadata/lite']

/** Returns the exports. */
type StandIn = (sandbox: Sandbox, id: string) => unknown

const same = <T>(definition: T): T => definition
const nothing = (): void => undefined

const standIns: readonly (readonly [RegExp, StandIn])[] = [
  // Inside a run, it only has to hand a definition through.
  [/^samsa\/sim$/, () => ({ defineSimulation: same, defineWorkload: same, defineInvariant: same })],
  // The loader does their work already.
  [
    /^(ts-node|tsx|tsconfig-paths|source-map-support|esbuild-register|@(babel|swc|swc-node)\/register)(\/(register.*|cjs|esm))?$/,
    () => Object.assign(() => undefined, { register: nothing, install: nothing }),
  ],
  // Their work is done by native threads.
  [
    /^(node-rdkafka|@confluentinc\/kafka-javascript|kafka-crab-js)(\/|$)/,
    (sandbox, id) =>
      sandbox.refuse(
        `the native client ${id}`,
        'test it in real time with assertUnderFaults from samsa/fast-check, or use kafkajs or @platformatic/kafka',
      ),
  ],
]

export function standInFor(id: string): StandIn | undefined {
  return id.startsWith('.') ? undefined : standIns.find(([pattern]) => pattern.test(id))?.[1]
}
