/** The file that marks a student's project, and says how it is built and run. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Language } from '../../../lab/bilingual.ts'
import { jsonIn } from '../../../world/caught.ts'
import { InvalidFolder, readSourceFile } from '../../folder/course-folder.ts'

/** Its name among the assignments of `samsa grade`. */
export const PROJECT_NAME = 'broker'
export const PROJECT_FILE = 'samsa-broker.json'

export interface Project {
  readonly language: Language
  /** Lines for the system's shell. */
  readonly run: string
  readonly build?: string | undefined
}

/** Returns undefined if the folder has no such file. @throws {InvalidFolder} */
export function projectIn(folder: string): Project | undefined {
  const path = join(folder, PROJECT_FILE)
  return existsSync(path) ? parseProject(readSourceFile(path)) : undefined
}

function parseProject(text: string): Project {
  const { language = 'en', run, build, ...others }: Record<string, unknown> = Object(jsonIn(text))
  const isLine = (value: unknown): value is string =>
    typeof value === 'string' && value.trim() !== '' && !value.includes('\0')
  const isValid = (language === 'en' || language === 'ko') && isLine(run) && (build === undefined || isLine(build))
  if (isValid && Object.keys(others).length === 0) return { language, run: onThisSystem(run), build }
  throw new InvalidFolder(
    `${PROJECT_FILE} is invalid; it must be JSON such as { "language": "en", "build": "make", "run": "./broker" }, in which only "run" is required`,
  )
}

/** A project may be graded on another system. Only Windows has Python's launcher, and its shell does not take `./`. */
function onThisSystem(line: string): string {
  return process.platform === 'win32' ? line.replace(/^\.\//, '.\\') : line.replace(/^py /, 'python3 ')
}
