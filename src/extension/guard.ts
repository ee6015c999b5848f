/**
 * Stands between a user's mutants and invariants and the simulator. It checks what they return, and counts how often each was used.
 *
 * A mistake of theirs is kept here and is never thrown into the broker, where it would look like the broker's own bug. The caller of
 * the simulation must stop once `mistake` is set, and throw it.
 */

import type { AnyInvariant as ModelInvariant, Outcome } from '../sim/invariants/invariant.ts'
import { combinedMutant } from '../sim/mutants/combined.ts'
import type { Mutant } from '../sim/mutants/mutant.ts'
import { mutantNamed } from '../sim/mutants/table.ts'
import type { Topology } from '../sim/plan/topology.ts'
import { type ExtensionCount, extensionCounter } from '../sim/run/counters.ts'
import { shown } from '../world/problem.ts'
import type { MutantDefinition } from './extension.ts'
import { ExtensionError } from './extension-error.ts'
import { factListeners, type Listener } from './fact-listeners.ts'
import type { AnyInvariant, Fact } from './facts.ts'
import type { LoadedExtension } from './load-extension.ts'
import { publicRules, type Rule, type RuleName } from './public-rules.ts'

export class Guard {
  /** The first one. */
  mistake: ExtensionError | undefined
  /** Counters for the coverage of a run. Several guards may share them. */
  readonly counts: Map<string, number>
  readonly extension: LoadedExtension

  constructor(extension: LoadedExtension, counts = new Map<string, number>()) {
    this.extension = extension
    this.counts = counts
  }

  /** Returns undefined if the extension has no mutant with this name. */
  mutantNamed(name: string | null): Mutant | undefined {
    const own = this.extension.mutants.find((mutant) => mutant.name === name)
    if (own === undefined) return undefined
    const names = Object.keys(own.rules) as RuleName[]
    for (const rule of names) this.count('rule', rule)
    const topology = topologyOf(names)
    return {
      name: own.name,
      story: own.story ?? `It replaces ${names.join(' and ')}.`,
      source: own.source ?? this.extension.file,
      fault: 'unknown',
      ...(topology && { topology }),
      invariants: [],
      replace: (rules) =>
        names.reduce((all, rule) => publicRules[rule].install(all, this.#rule(own, rule) as never), rules),
    }
  }

  /** The name may join several mutants, also built-in ones. Returns undefined if one is unknown. */
  planted(name: string): Mutant | undefined {
    return combinedMutant(name, (one) => this.mutantNamed(one) ?? mutantNamed(one))
  }

  /** The result has its own state, so it serves one run. */
  invariant({ name, statement = name, source = '', initial, on }: AnyInvariant): ModelInvariant {
    this.count('invariant', name)
    if (on.RunEnded !== undefined) this.count('awaits the end', name)
    const what = `the invariant "${name}"`
    let state: { readonly value: unknown } | undefined
    const deliver = (listener: Listener, fact: Fact, where: string): Outcome => {
      if (fact.type === 'RunEnded') this.count('saw the end', name)
      const result = this.#call(`at ${where}, ${what}`, () => {
        state ??= { value: initial?.() }
        return listener(state.value, fact)
      })
      if (result === false || result === '') return `"${name}" does not hold at ${where}`
      if (result === true) this.count('checked', name)
      if (result === undefined || result === true || typeof result === 'string') return result
      // An error or a list of problems would otherwise count as a pass.
      this.reject(`at ${where}, ${what} must return true, false, a message or nothing, not ${shown(result)}`)
      return undefined
    }
    return { name, statement, source, isOwn: true, survivesDamage: true, on: factListeners(on, deliver) }
  }

  count(what: ExtensionCount, name: string): void {
    const counter = extensionCounter(what, name)
    this.counts.set(counter, (this.counts.get(counter) ?? 0) + 1)
  }

  /** Keeps a mistake in the extension's code. */
  reject(problem: string, cause?: unknown): void {
    this.mistake ??= new ExtensionError(`${this.extension.file}: ${problem}`, { cause })
  }

  /** Keeps what the extension's code has thrown. */
  threw(who: string, error: unknown): void {
    this.reject(`${who} throws ${this.extension.describe(error)}`, error)
  }

  #rule({ name, rules }: MutantDefinition, rule: RuleName): Rule<never, unknown> {
    const what = `${rule} in the mutant ${name}`
    const decide = rules[rule] as Rule<never, unknown>
    return (given, correct) => {
      const range = publicRules[rule].range?.(given)
      const result = this.#call(what, () => decide(given, correct))
      this.count('called', rule)
      if (result === correct) return correct
      if (!isValid(result, range)) {
        const expected = range === undefined ? 'true or false' : `a whole number from ${range[0]} to ${range[1]}`
        this.reject(`${what} must return ${expected}, not ${shown(result)}`)
        return correct
      }
      this.count('changed', rule)
      return result
    }
  }

  /** Returns undefined after a mistake. */
  #call(who: string, run: () => unknown): unknown {
    if (this.mistake !== undefined) return undefined
    try {
      const result = run()
      if (!(result instanceof Promise)) return result
      // Its rejection would end the process.
      result.catch(() => undefined)
      this.reject(`${who} returns a promise; make it synchronous, because the simulation cannot wait for it`)
    } catch (error) {
      this.threw(who, error)
    }
    return undefined
  }
}

function isValid(result: unknown, range: readonly [number, number] | undefined): boolean {
  if (range === undefined) return typeof result === 'boolean'
  return Number.isInteger(result) && Number(result) >= range[0] && Number(result) <= range[1]
}

/** The smallest clusters in which all these rules are used. */
function topologyOf(names: readonly RuleName[]): Topology | undefined {
  const all = [...new Set(names.map((name) => publicRules[name].topology))]
  const most = (role: 'controllers' | 'brokers') => Math.max(...all.map((topology) => topology?.[role] ?? 1))
  return all.length === 1 ? all[0] : { controllers: most('controllers'), brokers: most('brokers') }
}
