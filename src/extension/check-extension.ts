/** Validates an extension. Anything that is misspelt is an error, because it would be ignored and the tests would pass. */

import { mutantNamed } from '../sim/mutants/table.ts'
import { noticedByClients, statementOf } from '../sim/report/invariant-catalog.ts'
import { isObject } from '../world/checks.ts'
import { type FieldKinds, fieldProblem } from '../world/field-problem.ts'
import { didYouMean, nearestName, similar } from '../world/nearest-name.ts'
import { shown, shownName } from '../world/problem.ts'
import type { AnyProperty, Extension, MutantDefinition } from './extension.ts'
import { factTypes } from './fact-listeners.ts'
import type { AnyInvariant } from './facts.ts'
import { propertyPlan } from './property-plan.ts'
import { publicRules } from './public-rules.ts'

const extensionFields: FieldKinds<Extension> = {
  mutants: 'a list',
  designs: 'a list',
  invariants: 'a list',
  properties: 'a list',
}
const mutantFields: FieldKinds<MutantDefinition> = { name: 'text', story: 'text', source: 'text', rules: 'an object' }
const invariantFields: FieldKinds<AnyInvariant> = {
  name: 'text',
  statement: 'text',
  source: 'text',
  initial: 'a function',
  on: 'an object',
}
const propertyFields: FieldKinds<AnyProperty> = {
  name: 'text',
  statement: 'text',
  guarantees: 'a list',
  cluster: 'an object',
  invariants: 'a list',
  states: 'a list',
  stepsMax: 'a number',
  start: 'a function',
  commands: 'an object',
  afterStep: 'a function',
  finish: 'a function',
}

const guarantees = ['ordering', 'durability', 'rebalance', 'atomicity', 'leadership', 'security']
/** A name becomes a word of a command and a part of a path. */
const NAME = /^[a-z0-9][a-z0-9-]{0,79}$/
const STEPS_MAX = 1000

/** Describes the first problem, or returns undefined. */
export function extensionProblem(extension: Extension): string | undefined {
  const problem = fieldProblem(extension, 'the extension', extensionFields)
  if (problem !== undefined)
    return `${problem}; write defineExtension({ mutants: […], invariants: […], properties: […] })`
  const { mutants = [], designs = [], invariants = [], properties = [] } = extension
  if (mutants.length + designs.length + invariants.length + properties.length === 0)
    return 'the extension is empty; give it mutants, designs, invariants or properties'
  return (
    firstProblem(mutants, (mutant) => variantProblem('mutant', mutant)) ??
    firstProblem(designs, (design) => variantProblem('design', design)) ??
    firstProblem(invariants, ownInvariantProblem) ??
    firstProblem(properties, propertyProblem) ??
    repeatedName('mutants', mutants) ??
    repeatedName('mutants or designs', [...mutants, ...designs]) ??
    repeatedName('invariants', invariants) ??
    repeatedName('properties', properties)
  )
}

/** A misspelt fact would never be delivered, and the invariant would always pass. */
export function invariantProblem(invariant: AnyInvariant): string | undefined {
  const problem = fieldProblem(invariant, 'an invariant', invariantFields)
  if (problem !== undefined) return problem
  const { name, on = {} } = invariant
  if (name === undefined || Object.keys(on).length === 0) return 'an invariant needs a name, and a listener in `on`'
  const [type] =
    Object.entries(on).find(([each, listener]) => !factTypes.includes(each) || typeof listener !== 'function') ?? []
  if (type === undefined) return undefined
  if (factTypes.includes(type)) return `${type} in the invariant "${name}" must be a function`
  return `the invariant "${name}" listens to ${type}, which is no fact; try ${nearestName(type, factTypes) ?? factTypes[0]}`
}

function ownInvariantProblem(invariant: AnyInvariant): string | undefined {
  const problem = invariantProblem(invariant)
  if (problem !== undefined) return problem
  const { name, initial, on } = invariant
  if (name.trim() === '') return 'an invariant needs a name, such as "no offset is acknowledged twice"'
  if ((statementOf(name) ?? noticedByClients(name)) !== undefined)
    return `"${name}" is the name of a built-in invariant; give yours another one`
  return asyncProblem({ initial, ...on }, `the invariant "${name}"`)
}

function variantProblem(kind: 'mutant' | 'design', mutant: MutantDefinition): string | undefined {
  const problem = fieldProblem(mutant, `a ${kind}`, mutantFields) ?? nameProblem(`a ${kind}`, mutant.name)
  if (problem !== undefined) return problem
  const { name, rules = {} } = mutant
  if (mutantNamed(name) !== undefined) return `${name} is the name of a built-in mutant; give yours another one`
  const known = Object.keys(publicRules)
  const all = `the rules are ${known.join(', ')}`
  if (Object.keys(rules).length === 0)
    return `the ${kind} ${name} changes nothing, because its \`rules\` are empty; ${all}`
  const wrongRule = firstProblem(Object.entries(rules), ([rule, value]) => {
    if (!known.includes(rule))
      return `the ${kind} ${name} replaces ${shownName(rule)}, which is no rule${didYouMean(similar(rule, known)) || `; ${all}`}`
    if (typeof value === 'function') return undefined
    return `${rule} in the ${kind} ${name} must be a function such as (given, correct) => !correct, not ${shown(value)}`
  })
  return wrongRule ?? asyncProblem(rules, `the ${kind} ${name}`)
}

function propertyProblem(property: AnyProperty): string | undefined {
  const problem = fieldProblem(property, 'a property', propertyFields) ?? nameProblem('a property', property.name)
  if (problem !== undefined) return problem
  const { name, statement, commands = {}, invariants = [], states = [], stepsMax = 1 } = property
  const what = `the property ${name}`
  if (!statement) return `${what} needs a statement: what must hold, in one sentence`
  if (Object.keys(commands).length === 0) return `${what} needs commands, such as { send(state, step) { … } }`
  if (!Number.isInteger(stepsMax) || stepsMax < 1 || stepsMax > STEPS_MAX)
    return `stepsMax of ${what} must be a whole number from 1 to ${STEPS_MAX}, not ${stepsMax}`
  if (states.some((state) => typeof state !== 'string')) return `the states of ${what} must be texts`
  const planned = propertyPlan(property.cluster ?? {})
  if ('problem' in planned) return `the cluster of ${what} is not valid: ${planned.problem}`
  return (
    firstProblem(property.guarantees ?? [], (word) =>
      guarantees.includes(word)
        ? undefined
        : `the guarantees of ${what} may be ${guarantees.join(', ')}, not ${shown(word)}`,
    ) ??
    firstProblem(Object.entries(commands), ([command, value]) =>
      isCommand(value)
        ? undefined
        : `the command ${shownName(command)} of ${what} must be a function, or { weight, run } with a weight above 0`,
    ) ??
    firstProblem(invariants, ownInvariantProblem)
  )
}

function isCommand(value: unknown): boolean {
  if (!isObject(value)) return typeof value === 'function'
  const { weight, run, ...rest } = value
  return typeof run === 'function' && Number.isFinite(weight) && Number(weight) > 0 && Object.keys(rest).length === 0
}

function nameProblem(what: string, name: string | undefined): string | undefined {
  if (name !== undefined && NAME.test(name)) return undefined
  const given = name === undefined ? '' : `, not ${shown(name)}`
  return `${what} needs a name of at most 80 lower-case letters, digits and hyphens${given}`
}

function asyncProblem(functions: object, what: string): string | undefined {
  const [name] = Object.entries(functions).find(([, each]) => each?.[Symbol.toStringTag] === 'AsyncFunction') ?? []
  return name && `${name} in ${what} is async; make it synchronous, because the simulation cannot wait for it`
}

function repeatedName(what: string, items: readonly { readonly name: string }[]): string | undefined {
  const names = items.map(({ name }) => name)
  const repeated = names.find((name, index) => names.indexOf(name) !== index)
  return repeated && `two ${what} are called ${shownName(repeated)}; give each its own name`
}

function firstProblem<Item>(items: readonly Item[], problemOf: (item: Item) => string | undefined): string | undefined {
  return Array.from(items, (item) => problemOf(item)).find((problem) => problem !== undefined)
}
