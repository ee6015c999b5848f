/** Test-only changes of the sources. One bundle of the simulator holds them all, each behind a switch. */

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { compileFunction } from 'node:vm'
import { build, type PluginBuild } from 'esbuild'
import { nodeHost } from '../../src/campaign/node-host.ts'
import type { Plan } from '../../src/sim/plan/plan.ts'
import type { simulate } from '../../src/sim/run/simulate.ts'

export interface Patch {
  /** Relative to `src`. */
  readonly file: string
  /** A whole expression. It must occur once in the file, unless `after` is given. */
  readonly replace: string
  /** Text that occurs once in the file. The first match after it is replaced. */
  readonly after?: string
  readonly by: string
}

const pathOf = (file: string): string => fileURLToPath(new URL(`../../src/${file}`, import.meta.url))

/** Where the replaced expression begins in its file. @throws if the patch no longer applies. */
export function positionOf({ file, replace, after = replace }: Patch): number {
  const text = readFileSync(pathOf(file), 'utf8')
  const count = text.split(after).length - 1
  if (count !== 1) throw new Error(`src/${file} has "${after}" ${count} times, not once; update pairings.ts`)
  const position = text.indexOf(replace, text.indexOf(after))
  if (position < 0) throw new Error(`src/${file} has no "${replace}" after "${after}"; update pairings.ts`)
  return position
}

/** Returns a function that runs a plan with some of these patches. Patches must not overlap, and neither must runs. */
export async function patchableSimulator(all: readonly Patch[]) {
  const sources = withSwitches(all)
  const setup = ({ onLoad }: PluginBuild) =>
    onLoad({ filter: /\.ts$/ }, ({ path }) =>
      sources.has(path) ? { contents: sources.get(path)!, loader: 'ts' } : undefined,
    )
  const { outputFiles } = await build({
    entryPoints: [pathOf('sim/run/simulate.ts')],
    bundle: true,
    globalName: 'simulator',
    write: false,
    plugins: [{ name: 'patches', setup }],
  })
  let active: readonly Patch[] = []
  const load = compileFunction(`${outputFiles[0]!.text}\nreturn simulator.simulate`, ['isPatched', 'identity'])
  const run: typeof simulate = load(
    (index: number) => active.includes(all[index]!),
    (value: unknown) => value,
  )
  return (plan: Plan, patches: readonly Patch[]) => {
    active = patches
    return run(plan, nodeHost())
  }
}

/** The text of each patched file, by path. */
function withSwitches(all: readonly Patch[]): ReadonlyMap<string, string> {
  const sources = new Map<string, string>()
  const lastFirst = all.map((patch, index) => ({ ...patch, index, at: positionOf(patch) })).sort((a, b) => b.at - a.at)
  for (const { file, replace, by, index, at } of lastFirst) {
    const text = sources.get(pathOf(file)) ?? readFileSync(pathOf(file), 'utf8')
    // A bare parenthesis at the start of a line would continue the previous statement.
    const switched = `identity(isPatched(${index}) ? (${by}) : (${replace}))`
    sources.set(pathOf(file), text.slice(0, at) + switched + text.slice(at + replace.length))
  }
  return sources
}
