/** The package's `simulate`: a run of the simulator, to which a user's extension can add a mutant or a design, and invariants. */

import type { Host } from '../sim/loop/host.ts'
import type { Plan } from '../sim/plan/plan.ts'
import { unusedParts } from '../sim/report/extension-counts.ts'
import { type SimulateOptions as RunOptions, simulate as run } from '../sim/run/simulate.ts'
import type { RunResult } from '../sim/run/verdict.ts'
import { isObject } from '../world/checks.ts'
import { didYouMean, similar } from '../world/nearest-name.ts'
import { shown } from '../world/problem.ts'
import type { Extension } from './extension.ts'
import { ExtensionError } from './extension-error.ts'
import { Guard } from './guard.ts'
import { checkedExtension, loadExtension } from './load-extension.ts'

/** The options of `simulate`. */
export interface SimulateOptions extends RunOptions {
  /** Your own mutants, designs and invariants, or the path of the file that exports them. The plan's `mutant` may name one. Default: none. */
  readonly extension?: Extension | string
}

/**
 * Runs a plan. A bug in the simulator is reported as a violation of the kind `simulator`. Rejects with a `TypeError` if the
 * plan, the host or an option is invalid, or if the code of the extension throws or returns something wrong.
 */
export async function simulate(planned: Plan, host: Host, given: SimulateOptions = {}): Promise<RunResult> {
  if (!isObject(given) || !('extension' in given)) return await run(planned, host, given)
  const { extension, ...options }: SimulateOptions = given
  if (extension === undefined || !isObject(planned)) return await run(planned, host, options)
  const loaded = typeof extension === 'string' ? loadExtension(extension) : checkedExtension(extension, 'the extension')
  const guard = new Guard(loaded)
  const mutant = typeof planned.mutant === 'string' ? guard.planted(planned.mutant) : undefined
  if (typeof planned.mutant === 'string' && mutant === undefined) {
    const hint = didYouMean(
      similar(
        planned.mutant,
        [...loaded.mutants, ...loaded.designs].map(({ name }) => name),
      ),
    )
    throw new ExtensionError(
      `the plan needs the mutant ${shown(planned.mutant)}, which ${loaded.file} does not have${hint}`,
    )
  }
  const plan = guard.judged(planned)
  if (plan.extension?.isAlone && loaded.invariants.length === 0)
    throw new ExtensionError(`${loaded.file} has no invariants, so nothing would be checked without the built-in ones`)
  const invariants = loaded.invariants.map((invariant) => guard.invariant(invariant))
  const result = await run(plan, host, options, {
    mutant,
    invariants,
    observe(models) {
      guard.models = models
    },
    isBroken: () => guard.mistake !== undefined,
  })
  if (guard.mistake !== undefined) throw guard.mistake
  const coverage = new Map([...result.coverage, ...guard.counts])
  return { ...result, coverage, unused: unusedParts({ coverage }) }
}
