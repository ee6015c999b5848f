/**
 * Names the next thing that a service lacks if it fails without any fault, for both modes. Each need comes with the evidence for it.
 * If nothing fits, it is the service's own last error. Where a need is met differs between the modes, so the caller says that.
 */

import { abridged } from '../../render/figures.ts'
import type { StepFailure } from '../sites/step-health.ts'
import { missingVariablesIn } from './missing-variables.ts'

/** What one program has done in that run. */
export interface Symptoms {
  /** Such as `the service billing`. */
  readonly label: string
  /** Its output, without the frames of stack traces. */
  readonly lines: readonly string[]
  readonly lastError: string | undefined
  readonly hasExited: boolean
  readonly hasFetched: boolean
  readonly hasProduced: boolean
  /** The variables that it gets. */
  readonly env: Readonly<Record<string, string | undefined>>
  /** The variables that its files read, with their defaults. A value is empty if there is none. */
  readonly reads: readonly { readonly name: string; readonly value: string; readonly file: string }[]
  /** The statements that have always failed. */
  readonly failures: readonly (Pick<StepFailure, 'code' | 'text'> & { readonly site: string })[]
  /** The sites of the inputs' statements that have never found a row. */
  readonly emptyLookups: readonly string[]
}

export interface Need {
  readonly kind: (typeof SUREST_FIRST)[number]
  /** What the user must do, without the place: `set DB_URL`. */
  readonly todo: string
  /** A sentence. */
  readonly evidence: string
  /** The variables to set, each with its value if that is known. */
  readonly variables?: readonly (readonly [name: string, value?: string])[]
}

/** A `lookup` is a row that only an empty result shows. A `crash` is an error with an exit. */
const SUREST_FIRST = ['package', 'variable', 'table', 'row', 'crash', 'switch', 'lookup', 'error', 'unset'] as const
const NAMES_SHOWN = 6
const QUOTE_LENGTH_MAX = 300

const NO_PACKAGE =
  /No module named |Unable to access jarfile|Could not find or load main class|Cannot find (module|package) |can't open file /
const NO_TABLE =
  /(relation|table|column|type|schema) ["'`].{1,200} (does not|doesn't) exist|no such table|Schema.validation: missing (table|column)/i
const NO_ROW = /violates foreign key|foreign key constraint (fails|failed|violated)/i
/** A service that looks for a repeat logs these too. */
const NOT_FOUND =
  /no rows in result set|record not found|NoResultFound|\.DoesNotExist|EntityNotFound|EmptyResultDataAccess/
/** Migrations and Hibernate log this when they drop what is not there. */
const HARMLESS = /, skipping|Error executing DDL|\bdrop (table|constraint)\b/i
/** Clients log these at each start, and go on. */
const ROUTINE = /coordinator|leadership|rebalanc/i
const OFF = /^(false|0|no|off|none|noop|disabled|(in.?)?memory|mock|stub)$/i
const ON = /^(true|1|yes|on)$/i
const SWITCH = /(^|_)(enabled?|use|start|run|auto_?start(up)?|active)(_|$)/i
const NEGATED = /(^|_)(disabled?|skip|no|mock)(_|$)/i
const CHOICE = /_(type|driver|provider|backend|transport|mode)$/i
/** These switch a feature of a client, and not the client. */
const FEATURE =
  /ssl|tls|sasl|auth|commit|idempot|create|debug|log|trac|metric|health|observ|retr[yi]|dl[qt]|schema|admin|batch|transaction/i
const OF_CONSUMER = /consum|listen|subscri|worker|stream/i
const OF_PRODUCER = /produc(er|e|ing)|publish|outbox|relay/i
const OF_KAFKA = /kafka|broker|messag|event|queue|bus/i

/** The surest need of any of the programs. */
export function nextNeed<T extends Symptoms>(programs: readonly T[]): (Need & { readonly of: T }) | undefined {
  const needs = programs.flatMap((of) => needsOf(of).map((need) => ({ ...need, of })))
  return needs.sort((a, b) => SUREST_FIRST.indexOf(a.kind) - SUREST_FIRST.indexOf(b.kind))[0]
}

function needsOf(symptoms: Symptoms): readonly Need[] {
  const { label, lines, hasExited, hasFetched, hasProduced, env, reads, failures, emptyLookups } = symptoms
  const lastError = hasExited || !ROUTINE.test(symptoms.lastError ?? '') ? symptoms.lastError : undefined
  const isSet = (name: string) => Boolean(env[name])
  const defaulted = new Set(reads.flatMap(({ name, value }) => (value === '' ? [] : name)))
  const unset = [...new Set(reads.map(({ name }) => name))].filter((name) => !isSet(name) && !defaulted.has(name))
  const hasStalled = hasExited || !(hasFetched || hasProduced)
  const logged = (line: string) => `${capitalized(label)} logs: ${quoted(line)}`
  const shown = (kind: Need['kind'], todo: string, pattern: RegExp): readonly Need[] => {
    const failure = failures.find(({ text }) => pattern.test(text))
    // A service that goes on may have recovered from an earlier error.
    const line = (hasExited ? lines : [lastError ?? '']).findLast((each) => pattern.test(each) && !HARMLESS.test(each))
    if (failure !== undefined) return [{ kind, todo, evidence: `${failure.site} fails: ${quoted(failure.text)}` }]
    return line === undefined ? [] : [{ kind, todo, evidence: logged(line) }]
  }
  const missing = missingVariablesIn(lines, isSet, unset, hasStalled)
  const ofUnset = `It reads ${abridged(unset, NAMES_SHOWN)}, which nothing sets.`
  const suspects = unset.length > 0 && hasStalled
  const needs: readonly (Need | readonly Need[] | false)[] = [
    hasExited && shown('package', `build ${label} or install its packages, or correct its command`, NO_PACKAGE),
    missing !== undefined && {
      kind: 'variable',
      todo: `set ${abridged(missing.names, NAMES_SHOWN)}`,
      evidence: logged(missing.line),
      variables: missing.names.map((name) => [name]),
    },
    shown('table', 'create the tables', NO_TABLE),
    shown('row', 'insert the rows to which the sample refers', NO_ROW),
    switchOf(symptoms, unset),
    emptyLookups.length > 0 && {
      kind: 'lookup',
      todo: 'insert the rows to which the sample refers',
      evidence: `${abridged(emptyLookups, 3)} found no row for any input.${lastError === undefined ? '' : ` ${logged(lastError)}`}`,
    },
    shown('lookup', 'insert the rows to which the sample refers', NOT_FOUND),
    lastError !== undefined && {
      kind: hasExited ? 'crash' : 'error',
      todo: hasExited
        ? `remove the cause of the last error of ${label}`
        : `check whether the last error of ${label} is the cause`,
      evidence: `${suspects ? `${ofUnset} ` : ''}Its last error is: ${quoted(lastError)}`,
    },
    suspects && { kind: 'unset', todo: `check whether ${label} needs one of its variables`, evidence: ofUnset },
  ]
  return needs.flatMap((need) => need || [])
}

/** A switch counts only if the part that its name stands for has done nothing. One that nothing sets may be on by default. */
function switchOf({ label, env, reads, hasFetched, hasProduced }: Symptoms, unset: readonly string[]): readonly Need[] {
  const idlenessOf = (name: string) =>
    OF_CONSUMER.test(name)
      ? !hasFetched && 'reads no topic'
      : OF_PRODUCER.test(name)
        ? !hasProduced && 'writes no record'
        : OF_KAFKA.test(name) && !(hasFetched && hasProduced) && (hasFetched ? 'writes no record' : 'reads no topic')
  const all = [
    ...Object.entries(env).map(([name, value = '']) => ({ name, value, origin: `It gets ${name}=${value}` })),
    ...reads
      .filter(({ name }) => !env[name])
      .map(({ name, value, file }) => ({
        name,
        value,
        origin:
          value === '' ? `${file} reads ${name}, which nothing sets` : `${name} is ${value} by default, in ${file}`,
      })),
  ]
  const needs = all.flatMap(({ name, value, origin }) => {
    const isUnset = value === '' && unset.includes(name) && !hasFetched && !hasProduced
    const wanted = NEGATED.test(name)
      ? ON.test(value) && opposite(value)
      : SWITCH.test(name)
        ? (OFF.test(value) || isUnset) && opposite(value)
        : CHOICE.test(name) && OFF.test(value) && 'kafka'
    const idleness = wanted && !FEATURE.test(name) && idlenessOf(name)
    if (!wanted || !idleness) return []
    const what = hasFetched || hasProduced ? idleness : 'neither reads nor writes a topic'
    const evidence = `${origin}, and ${label} ${what}.`
    return {
      isUnset,
      need: { kind: 'switch', todo: `set ${name}=${wanted}`, evidence, variables: [[name, wanted]] } as const,
    }
  })
  return needs.sort((a, b) => Number(a.isUnset) - Number(b.isUnset)).map(({ need }) => need)
}

function opposite(value: string): string {
  return /^\d$/.test(value) ? String(1 - Number(value)) : String(!ON.test(value))
}

/** The end of a long line has the innermost cause. */
function quoted(line: string): string {
  const text = line.trim()
  const half = QUOTE_LENGTH_MAX / 2
  return text.length > QUOTE_LENGTH_MAX ? `${text.slice(0, half)} … ${text.slice(-half)}` : text
}

function capitalized(text: string): string {
  return text.replace(/^the /, 'The ')
}
