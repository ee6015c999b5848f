/**
 * The code that a program's entry can reach. To import a module is not to run its functions, so a definition counts only if code that
 * is reached has its name. It knows no types: a method counts if its name and its class are both mentioned.
 */

import { basename, dirname } from 'node:path'
import type { FoundProgram, SourceTree } from './found-program.ts'

/** A function, a class without its methods, a method, a variable of a module, or the rest of a file. */
interface Definition {
  readonly path: string
  /** Empty for the rest of a file, which runs when the file is imported. */
  readonly name: string
  readonly owner?: string | undefined
  /** Whether an application object calls it, because it has a decorator such as `@app.agent`. */
  readonly isRegistered?: boolean
  readonly lines: string[]
}

const definitionStarts = {
  py: /^\s*(?:(?:async )?def|class) (?<name>\w+)|^(?<variable>if __name__|(?!(?:try|else|except|finally)\b)\w+(?= ?[:=.]))/,
  go: /^(?:func (?:\((?:\w+ )?\*?(?<owner>\w+)[^)]*\) )?|type |var )(?<name>\w+)/,
  jvm: /^(?:\w[\w ]{0,40} )?(?:class|interface|object|record|enum) (?<name>\w+)|^\s*(?:public|private|protected|static|override|suspend|fun|void)\b[\w <>[\],.?]{0,200}?\b(?<method>\w+) ?\(/,
}
const IMPORTS = /^[ \t]*(?:lazy )?(?:from [\w.]+ )?import (?:\([^)]*\)|[^\n;]*)/gm
const ALIAS = /(?<old>\w+) as (?<alias>\w+)|\b(?<short>\w+) "[^"\n]*?(?<last>[\w-]+)"/g
/** The language or a library calls these methods. */
const IMPLICIT = /^(__\w+__|run|call|handle|invoke)$/
const RUNS_APPLICATION = /\.(run|main|start|serve)\w*\(|\brun_app\(/
const RUNNER = /^(uvicorn|gunicorn|hypercorn|fastapi|flask|faust|faststream)$/
/** These find the classes of the program by themselves. */
const SCANS_CLASSES = /\b(SpringApplication\w*|runApplication|Quarkus\.run|Micronaut\.\w+)\b/

export class ReachedCode {
  readonly #tree: SourceTree
  readonly #definitions = new Map<string, readonly Definition[]>()
  readonly #aliases = new Map<string, ReadonlyMap<string, string>>()

  constructor(tree: SourceTree) {
    this.#tree = tree
  }

  /** A text for each source file. The entry comes first, and is whole. */
  of({ sources, command, bindsVariables }: FoundProgram): readonly string[] {
    const texts = sources.map(this.#tree.textOf)
    if (bindsVariables && (command.includes('-jar') || SCANS_CLASSES.test(texts[0]!))) return texts
    const all = sources.flatMap((path) => this.#definitions.getOrInsertComputed(path, () => this.#definitionsIn(path)))
    const locals = new Set(all.flatMap(({ path, name, owner }) => (owner === undefined ? localKey(path, name) : [])))
    const waiting = new Map<string, Definition[]>()
    for (const each of all) for (const key of this.#keysOf(each).flat()) waiting.getOrInsert(key, []).push(each)
    const mentioned = new Set<string>()
    const reached = new Set(all.filter(({ path, name }) => path === sources[0] || name === '' || isInit(path, name)))
    let isApplication = false
    const runApplication = () => {
      isApplication = true
      for (const each of all) if (each.isRegistered) reached.add(each)
    }
    if (command.some((word) => RUNNER.test(word))) runApplication()
    for (const { path, lines } of reached) {
      const text = lines.join('\n')
      if (!isApplication && RUNS_APPLICATION.test(text)) runApplication()
      for (const key of this.#mentionsIn(text, path, locals)) {
        if (mentioned.has(key)) continue
        mentioned.add(key)
        for (const each of waiting.get(key) ?? [])
          if (this.#keysOf(each).every((keys) => keys.some((one) => mentioned.has(one)))) reached.add(each)
      }
    }
    const byPath = Map.groupBy(
      all.filter((each) => reached.has(each)),
      ({ path }) => path,
    )
    return sources.map((path) => (byPath.get(path) ?? []).flatMap(({ lines }) => lines).join('\n'))
  }

  /** It is reached once a key of each list is mentioned. */
  #keysOf({ path, name, owner }: Definition): readonly (readonly string[])[] {
    const packages = () => [basename(dirname(path)), /^package (\w+)/m.exec(this.#tree.textOf(path))?.[1]]
    const outer = (each: string) => [
      localKey(path, each),
      ...(path.endsWith('.go') ? packages().map((one) => `${one}.${each}`) : [each]),
    ]
    if (owner === undefined) return [outer(name)]
    return name === owner || IMPLICIT.test(name) ? [outer(owner)] : [[name], outer(owner)]
  }

  #mentionsIn(text: string, path: string, locals: ReadonlySet<string>): readonly string[] {
    const aliases = this.#aliases.get(path)!
    return (text.match(/\.?\b\w+(?:(?:\.|::)\w+)*/g) ?? []).flatMap((chain) => {
      const [head = '', ...members] = chain.split(/\.|::/)
      const first = aliases.get(head) ?? head
      const own = first === head && locals.has(localKey(path, head)) ? localKey(path, head) : first
      return [own, ...members, `${first}.${members[0]}`]
    })
  }

  /** A definition ends at the next line that is indented no deeper than its first. */
  #definitionsIn(path: string): readonly Definition[] {
    const text = this.#tree.textOf(path)
    const aliases = [...(text.match(IMPORTS) ?? []).join('\n').matchAll(ALIAS)].map(({ groups = {} }) => groups)
    this.#aliases.set(path, new Map(aliases.map(({ old, alias, short, last }) => [alias ?? short!, old ?? last!])))
    const isPython = path.endsWith('.py')
    const start = definitionStarts[isPython ? 'py' : path.endsWith('.go') ? 'go' : 'jvm']
    const all: Definition[] = [{ path, name: '', lines: [] }]
    const open = [{ definition: all[0]!, depth: -1, hasMembers: true }]
    let decorators: string[] = []
    for (const line of text.replace(IMPORTS, '').split('\n')) {
      const depth = line.search(/\S/)
      if (depth < 0) continue
      while (depth <= open.at(-1)!.depth && !/[)\]}{]/.test(line[depth]!)) open.pop()
      const { definition: around, hasMembers } = open.at(-1)!
      const { name, variable, method, owner } = (hasMembers && start.exec(line)?.groups) || {}
      const own = name ?? variable ?? method
      if (own === undefined) {
        const isDecorator = hasMembers && isPython && (line[depth] === '@' || decorators.length > 0)
        ;(isDecorator ? decorators : around.lines).push(line)
        continue
      }
      const isRegistered = decorators.some((each) => /^\s*@\w+\./.test(each))
      const definition = {
        path,
        name: own,
        owner: owner ?? (around.name || undefined),
        isRegistered,
        lines: [...decorators, line],
      }
      decorators = []
      all.push(definition)
      open.push({ definition, depth, hasMembers: around.name === '' && /\b(class|object|record|enum) /.test(line) })
    }
    return all
  }
}

/** In Go, the files of a folder share their names. */
function localKey(path: string, name: string): string {
  return `${path.endsWith('.go') ? dirname(path) : path}#${name}`
}

function isInit(path: string, name: string): boolean {
  return name === 'init' && path.endsWith('.go')
}
