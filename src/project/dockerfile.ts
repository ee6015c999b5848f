/** What a Dockerfile says about the start of its image, by the rules of BuildKit. The base image is not known. */

import { secrets } from '../real/secrets/secrets.ts'
import { type Instruction, instructionsOf } from './dockerfiles/instructions.ts'
import { splitWords, wordValue } from './dockerfiles/words.ts'
import { NOT_UTF8 } from './env-files/compose-env.ts'
import { ProjectError } from './project-error.ts'
import { isFile, portablePath, readText } from './project-files.ts'
import { type Variables, valueIn } from './variables.ts'

export interface ImageStart {
  /** The words of a line for the shell stand for themselves, without `sh -c`. */
  readonly entrypoint: readonly string[]
  readonly command: readonly string[]
  /** False if the entry point is a line for the shell, which ignores the command. */
  readonly takesArguments: boolean
  readonly env: Variables
  /** Clauses on the values that depend on the base image. */
  readonly notes: readonly string[]
  /** Why Docker would not build it, or why samsa cannot read it. The other fields are empty then. */
  readonly problem?: string
}

export interface BuildOptions {
  /** Default: the last stage. */
  readonly target?: string | undefined
  readonly args?: Variables
}

interface Stage {
  readonly name: string | undefined
  readonly base: string
  readonly instructions: Instruction[]
}

const EMPTY: ImageStart = { entrypoint: [], command: [], takesArguments: true, env: {}, notes: [] }
/** These often extend a variable of the base image, and only fit a container. */
const OF_IMAGE = /(PATH|HOME)$/

/** `source` is a path, or a text with the name that messages give it. A missing file says nothing. */
export function readDockerfile(
  source: string | { readonly name: string; readonly text: string },
  options: BuildOptions = {},
): ImageStart {
  if (typeof source === 'string' && !isFile(source)) return EMPTY
  try {
    const { name, text } = typeof source === 'string' ? { name: portablePath(source), text: readText(source) } : source
    return new Build(options.args ?? {}).run(instructionsOf(text, name), options.target, name)
  } catch (error) {
    if (error instanceof ProjectError) return { ...EMPTY, problem: error.message }
    throw error
  }
}

class Build {
  readonly #given: Variables
  /** The arguments before the first stage. A stage sees one only after it has named it. */
  readonly #global = new Map<string, string>()
  /** The arguments and variables of the stage, and of those on which it is based. */
  readonly #known = new Map<string, string>()
  readonly #declared = new Set<string>()
  readonly #env = new Map<string, string>()
  readonly #notes: string[] = []

  constructor(given: Variables) {
    this.#given = given
  }

  run(instructions: readonly Instruction[], target: string | undefined, file: string): ImageStart {
    const stages: Stage[] = []
    for (const instruction of instructions) {
      if (instruction.keyword === 'FROM') stages.push(this.#stageOf(instruction))
      else if (stages.length > 0) stages.at(-1)!.instructions.push(instruction)
      else if (instruction.keyword === 'ARG') this.#declare(instruction, this.#global)
    }
    const named = (name: string, end: number) =>
      stages.findLastIndex((each, at) => at < end && each.name === name.toLowerCase())
    const last = target ? named(target, stages.length) : stages.length - 1
    if (last < 0 && target) throw new ProjectError(`${file} has no stage ${target}; correct the target of the build`)
    const line: Stage[] = []
    for (let at = last; at >= 0; at = named(stages[at]!.base, at)) line.unshift(stages[at]!)
    const start = line.reduce((before, stage) => this.#startOf(stage, before), EMPTY)
    secrets.learnSettings(Object.fromEntries([...this.#global, ...this.#known]))
    return {
      ...start,
      command: start.takesArguments ? start.command : [],
      env: Object.fromEntries(this.#env),
      notes: this.#notes,
    }
  }

  #stageOf(from: Instruction): Stage {
    const [base = '', , name] = from.rest.split(/\s+/).filter((word) => !word.startsWith('--'))
    return {
      name: name?.toLowerCase(),
      base: wordValue(base, from, (each) => this.#global.get(each)),
      instructions: [],
    }
  }

  #startOf({ instructions }: Stage, before: ImageStart): ImageStart {
    let start = before
    let hasCommand = false
    // A stage begins with the variables of its base, even if an argument has hidden one there.
    for (const [name, value] of this.#env) this.#known.set(name, value)
    for (const instruction of instructions) {
      const { keyword, rest } = instruction
      if (keyword === 'ARG') this.#declare(instruction, this.#known)
      if (keyword === 'ENV') this.#assign(instruction)
      if (keyword !== 'CMD' && keyword !== 'ENTRYPOINT') continue
      const list = listIn(rest)
      const words = commandWords(list ?? rest)
      hasCommand ||= keyword === 'CMD'
      // An entry point drops the command of an earlier stage.
      start =
        keyword === 'CMD'
          ? { ...start, command: words }
          : {
              ...start,
              entrypoint: words,
              takesArguments: list !== undefined,
              command: hasCommand ? start.command : [],
            }
    }
    return start
  }

  #declare(instruction: Instruction, known: Map<string, string>): void {
    for (const word of splitWords(instruction)) {
      const [, name = '', written] = /^([^=]*)(?:=(.*))?$/s.exec(word)!
      const value =
        valueIn(this.#given, name) ??
        (written === undefined ? this.#global.get(name) : wordValue(written, instruction, (each) => known.get(each)))
      if (value !== undefined) known.set(name, value)
      if (!/^(TARGET|BUILD)(PLATFORM|OS|ARCH|VARIANT)$/.test(name)) this.#declared.add(name)
    }
  }

  /** All values of one instruction see the variables as they were before it. */
  #assign(instruction: Instruction): void {
    const { rest, place, refuse } = instruction
    if (rest.startsWith('--')) refuse('samsa reads no option of ENV; remove it')
    if (rest.includes('\ufffd')) refuse(NOT_UTF8)
    const words = splitWords(instruction)
    const pairs = words[0]?.includes('=')
      ? words.map((word) => /^([^=]+)=(.*)$/s.exec(word))
      : [/^(\S+)\s+(.*)$/s.exec(rest)]
    const assigned = pairs.map((pair) => {
      const [, name = '', written = ''] = pair ?? refuse('ENV needs NAME=VALUE; put a value with spaces in quotes')
      const lookUp = (wanted: string) => this.#known.get(wanted)
      const onUnset = (wanted: string) => {
        if (this.#declared.has(wanted) || OF_IMAGE.test(name)) return
        this.#notes.push(
          `${place}: ${name} refers to a variable that only Docker or the base image can set, so that part is empty`,
        )
      }
      return [wordValue(name, instruction, lookUp), wordValue(written, instruction, lookUp, onUnset)] as const
    })
    for (const [name, value] of assigned) {
      this.#known.set(name, value)
      this.#env.set(name, value)
    }
  }
}

/** What is not exactly a list in JSON is a line for the shell. */
function listIn(text: string): readonly unknown[] | undefined {
  try {
    return text.startsWith('[') ? JSON.parse(text) : undefined
  } catch {
    return undefined
  }
}

/** The words of a list, or of a line for the shell without their quotes. Operators such as `&&` stay words. */
export function commandWords(command: unknown): readonly string[] {
  if (Array.isArray(command)) return command.filter((word) => typeof word === 'string')
  if (typeof command !== 'string') return []
  // Any other backslash may be that of a path on Windows.
  const parts = /"((?:[^"\\]|\\.)*)"|'([^']*)'|\\([ "'])/gs
  const words = command.replace(/\\\r?\n/g, '').match(/(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\[ "']|\S)+/gs) ?? []
  return words.map((word) =>
    word.replace(parts, (_, double, single, escaped) => double?.replace(/\\(["\\])/g, '$1') ?? single ?? escaped),
  )
}

/** The variables among words of the form `NAME=VALUE`. */
export function assignmentsIn(words: readonly string[]): Variables {
  const matches = words.map((word) => /^(\w[\w.-]*)=(.*)$/s.exec(word)).filter((match) => match !== null)
  return Object.fromEntries(matches.map(([, name, value]) => [name, value]))
}
