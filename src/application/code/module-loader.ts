/** Loads what a bundle does not contain: Node's modules, native addons, and modules whose names are computed. */

import nodeModule from 'node:module'
import { currentSandbox, withoutSandbox } from '../sandbox/sandbox.ts'
import { nativeClients } from './bundle.ts'

/** Inside a run, `samsa/sim` only has to hand a definition through. */
const same = <T>(definition: T): T => definition
const samsaSim = { defineSimulation: same, defineWorkload: same, defineInvariant: same }

/** Returns a `require` for one evaluation of the bundle. Modules that Node loads are shared by all processes and runs. */
export function moduleLoader(require: NodeJS.Require, ownProcess: NodeJS.Process): NodeJS.Require {
  const load = (id: string): unknown => {
    const name = id.replace(/^node:/, '')
    if (name === 'process') return ownProcess
    if (name === 'samsa/sim') return samsaSim
    if (name === 'module') {
      const createRequire = (from: string | URL) => moduleLoader(nodeModule.createRequire(from), ownProcess)
      return { ...nodeModule, createRequire }
    }
    if (nativeClients.test(name)) {
      currentSandbox()?.refuse(
        `the native client ${name}`,
        'test it in real time with assertUnderFaults from samsa/fast-check, or use kafkajs or @platformatic/kafka',
      )
    }
    // Only the first process would otherwise pay for the random numbers and timers of a shared module.
    return withoutSandbox(() => require(id))
  }
  return Object.assign(load, { ...require, main: undefined })
}
