/** A program in a Maven, Gradle, Python or Go project, and what the finder of each language works with. Paths are absolute. */

import { statSync } from 'node:fs'
import { basename, dirname, relative, sep } from 'node:path'
import type { ComposeService } from '../../project/compose.ts'
import { readEnvFile } from '../../project/env-files/env-file.ts'
import { filesBelow, isFile, isInside, readText } from '../../project/project-files.ts'
import type { ProgramFiles, Setting } from '../../project/settings/setting.ts'
import type { Variables } from '../../project/variables.ts'
import { codeSettings, withoutComments } from './settings/code-settings.ts'

export interface FoundProgram extends ProgramFiles {
  readonly name: string
  readonly command: readonly string[]
  /** The command that builds or installs it, from the current folder. */
  readonly build: readonly string[] | undefined
  /** Whether its framework lets a variable replace any key of its configuration, as Spring Boot does. */
  readonly bindsVariables?: boolean
  readonly start: Start | undefined
  /** The Dockerfile that builds it, if no compose file does. */
  readonly image?: Image | undefined
  /** Whether other code imports its entry, which may then be a part of another program. */
  readonly isImported?: boolean
  /** A clause that says why it may be a job, such as a migration. */
  readonly jobSign?: string | undefined
}

/** How a compose file, a Procfile or a Dockerfile starts a program. */
export interface Start {
  readonly name: string
  readonly folder: string
  readonly words: readonly string[]
  readonly dockerfile?: string | undefined
  readonly service?: ComposeService
  /** The variables before its first word, as in `ROLE=relay python main.py`. */
  readonly assigned?: Variables
  /** The file that has it, unless that is a compose file. */
  readonly file?: string
}

export interface Image {
  readonly file: string
  /** It may have secrets. */
  readonly env: Variables
  /** Clauses on the values that are unknown. */
  readonly notes: readonly string[]
}

const SKIPPED =
  /(^|\/)(\.[^/]*|node_modules|vendor|venv|site-packages|__pycache__|target|dist|bin|build\/(classes|generated|resources|tmp)|tests?|testdata|e2e|mocks|examples|docs)$/
const TEST_FILE = /^(test_.*|conftest)\.py$|_test\.(go|py)$|_pb2\w*\.py$|\.pb\.go$/
const OF_INSTANCE = /(^|_)(INSTANCE|CLIENT|CONSUMER|WORKER|NODE)_ID$|^((HTTP|SERVER|APP|METRICS)_)?PORT$/
/** A larger file is generated, or is data. */
const FILE_BYTES_MAX = 2 ** 18

/** The files below a folder, without tests and libraries. Each is read once. */
export class SourceTree {
  readonly root: string
  readonly files: readonly string[]
  readonly #texts = new Map<string, string>()
  readonly #settings = new Map<string, readonly Setting[]>()
  readonly #variables = new Map<string, Variables>()
  readonly #named = new Map<string, readonly string[]>()
  /** For each folder, the files at any depth below it. */
  readonly #below = new Map<string, string[]>()

  constructor(root: string) {
    const isSkipped = (path: string) => !path.includes('src/main/') && SKIPPED.test(path)
    this.root = root
    this.files = filesBelow(root, (folder) => isSkipped(pathFrom(root, folder))).filter(
      (path) => !TEST_FILE.test(basename(path)),
    )
    for (const path of this.files)
      for (let folder = dirname(path); folder.length > root.length; folder = dirname(folder))
        this.#below.getOrInsert(folder, []).push(path)
  }

  /** Code comes without its comments. A missing file is empty. */
  readonly textOf = (path: string): string =>
    this.#texts.getOrInsertComputed(path, () =>
      isFile(path) && statSync(path).size <= FILE_BYTES_MAX ? withoutComments(readText(path), path) : '',
    )

  /** Those in a file of code. */
  readonly settingsOf = (path: string): readonly Setting[] =>
    this.#settings.getOrInsertComputed(path, () => codeSettings(this.textOf(path), path))

  /** The variables of an env file, as a program in `folder` reads them. @throws {ProjectError} */
  envOf(path: string, folder: string): Variables {
    return this.#variables.getOrInsertComputed(`${path}\0${folder}`, () => readEnvFile(path, {}, folder))
  }

  named(pattern: RegExp, folder = this.root): readonly string[] {
    return this.#named.getOrInsertComputed(`${pattern} ${folder}`, () => {
      const files = this.#below.get(folder) ?? (isInside(this.root, folder) ? this.files : [])
      return files.filter((path) => pattern.test(basename(path)))
    })
  }

  /** The folders that have such a file, the deepest first. */
  foldersWith(pattern: RegExp): readonly string[] {
    return [...new Set(this.named(pattern).map(dirname))].sort((a, b) => b.length - a.length)
  }
}

/** The files, and all that they lead to. */
export function withImports(
  files: readonly string[],
  importsOf: (path: string) => readonly string[],
): readonly string[] {
  const all = new Set(files)
  for (const path of all) for (const imported of importsOf(path)) all.add(imported)
  return [...all]
}

/** The starts that belong to the program in `folder`, by the surest sign that any has. */
export function startsOf(folder: string, starts: readonly Start[]): readonly Start[] {
  const name = basename(folder)
  const around = starts.filter((start) => isInside(folder, start.folder))
  const signs = [
    (start: Start) => start.folder === folder || dirname(start.dockerfile ?? '') === folder,
    (start: Start) => start.name === name || start.words.some((word) => basename(word) === name),
    (start: Start) => `${start.name} ${basename(start.dockerfile ?? '')}`.split(/\W/).includes(name),
  ]
  return signs.map((sign) => around.filter(sign)).find(({ length }) => length > 0) ?? []
}

/** Those of its container and of its command. */
export function variablesOf(start: Pick<Start, 'service' | 'assigned'> | undefined): Variables {
  return { ...start?.service?.env, ...start?.assigned }
}

/** It is equal for programs that differ at most in what tells the instances of one program apart. */
export function essenceOf({ folder, command, start }: FoundProgram): string {
  const variables = Object.entries(variablesOf(start)).filter(([name]) => !OF_INSTANCE.test(name))
  return JSON.stringify([folder, command, variables.sort()])
}

/** With slashes on every system, and `.` for the folder itself. */
export function pathFrom(folder: string, path: string): string {
  return relative(folder, path).replaceAll(sep, '/') || '.'
}
