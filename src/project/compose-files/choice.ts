/** Which files Compose reads if it is run in a folder, and with which variables. It honors `COMPOSE_FILE` and the other settings. */

import { basename, delimiter, dirname, join, relative, resolve, sep } from 'node:path'
import { ProjectError } from '../project-error.ts'
import { filesBelow, filesIn, foldersUpToRoot, isFile, portablePath, readText } from '../project-files.ts'
import { composeDocuments } from './documents.ts'
import { missingFile, type Unit } from './merging.ts'
import { ProjectVariables } from './project-variables.ts'

export type Shell = Readonly<Record<string, string | undefined>>

const USUAL_FOLDERS = ['.', 'docker', '.docker', 'deploy', 'deployment', 'deployments', 'infra', 'src/main/docker']
/** In Compose's order of preference. */
const MAIN_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml']
const OVERRIDES = ['compose', 'docker-compose'].flatMap((name) => [`${name}.override.yml`, `${name}.override.yaml`])
const SETTINGS = ['FILE', 'PATH_SEPARATOR', 'PROFILES', 'PROJECT_NAME', 'DISABLE_ENV_FILE'].map(
  (name) => `COMPOSE_${name}`,
)
/** Compose reads these only with `-f`. */
const FOR_DEVELOPMENT = /^(docker-)?compose[.-](dev\w*|local)\.ya?ml$/

const OF_OTHERS = /^(\.|(node_modules|vendor|venv|target|dist|docs?|examples?|samples?|e2e|fixtures)$)|(^|[-_])test/i
const DEPTH_MAX = 3

/** Looks in a folder and in those above it, up to the root of the repository, and then below it. @throws {ProjectError} */
export function projectNear(folder: string, shell: Shell, looksBelow = true): Unit | undefined {
  // The shell's paths begin in the current folder.
  if (shell['COMPOSE_FILE']) return projectIn(resolve('.'), shell)
  const folders = foldersUpToRoot(folder).flatMap((above) => USUAL_FOLDERS.map((name) => join(above, name)))
  for (const each of folders) {
    const project = projectIn(each, shell)
    if (project !== undefined) return project
    const main = filesIn(each).find((path) => FOR_DEVELOPMENT.test(basename(path)))
    if (main !== undefined) return unitOf([main], variablesIn(each, shell))
  }
  return looksBelow ? onlyProjectIn(folder, shell) : undefined
}

/** Several files in unusual places may be alternatives, so none of them is taken. Tests and examples have their own. */
function onlyProjectIn(folder: string, shell: Shell): Unit | undefined {
  const isSkipped = (path: string) =>
    OF_OTHERS.test(basename(path)) || relative(folder, path).split(sep).length > DEPTH_MAX
  const folders = new Set(
    filesBelow(folder, isSkipped).flatMap((path) => (MAIN_FILES.includes(basename(path)) ? dirname(path) : [])),
  )
  return folders.size === 1 ? projectIn([...folders][0]!, shell) : undefined
}

/** The project whose first file this is, or else this file alone. `ProjectVariables` explains `keepsReferences`. @throws {ProjectError} */
export function projectOf(main: string, shell: Shell, keepsReferences = false): Unit {
  const { COMPOSE_FILE: chosen, ...others } = shell
  const ofShell = chosen?.includes(basename(main)) ? projectIn(resolve('.'), shell, keepsReferences) : undefined
  if (ofShell?.files[0] === main) return ofShell
  for (const folder of foldersUpToRoot(dirname(main))) {
    const project =
      folder === dirname(main) || choosesFiles(folder, others) ? projectIn(folder, others, keepsReferences) : undefined
    if (project?.files[0] === main) return project
  }
  return unitOf([main], variablesIn(dirname(main), shell, keepsReferences))
}

function projectIn(folder: string, shell: Shell, keepsReferences = false): Unit | undefined {
  const [main, override] = [MAIN_FILES, OVERRIDES].map((names) => names.map((name) => join(folder, name)).find(isFile))
  if (main === undefined && !choosesFiles(folder, shell)) return undefined
  const variables = variablesIn(folder, shell, keepsReferences)
  const { lookUp } = variables.references
  const names = lookUp('COMPOSE_FILE')?.split(lookUp('COMPOSE_PATH_SEPARATOR') || delimiter)
  if (names === undefined) return main === undefined ? undefined : unitOf([main, override ?? []].flat(), variables)
  const files = names.map((name) => resolve(folder, name))
  const missing = files.find((path) => !isFile(path))
  const place = `COMPOSE_FILE in ${shell['COMPOSE_FILE'] ? 'your shell' : portablePath(join(folder, '.env'))}`
  if (missing !== undefined) throw new ProjectError(missingFile(place, missing))
  const home = dirname(files[0]!)
  return unitOf(
    files,
    home === folder || shell['COMPOSE_ENV_FILES'] || disablesEnvFile(variables)
      ? variables
      : variables.withDefaultFile(join(home, '.env')),
  )
}

/** A folder without a compose file may have a `.env` that is not meant for Compose. */
function choosesFiles(folder: string, shell: Shell): boolean {
  const path = join(folder, '.env')
  return Boolean(shell['COMPOSE_FILE']) || (isFile(path) && /^[ \t]*(export )?COMPOSE_FILE\b/m.test(readText(path)))
}

function variablesIn(folder: string, shell: Shell, keepsReferences = false): ProjectVariables {
  const values = new Map(Object.entries(shell).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])))
  const variables = new ProjectVariables([{ values, title: 'your shell', keepsReferences }]).with('PWD', folder)
  const names = shell['COMPOSE_ENV_FILES']?.split(',').filter((name) => name !== '') ?? []
  if (names.length > 0)
    return variables.withFiles(
      names.map((name) => resolve(folder, name)),
      'COMPOSE_ENV_FILES',
    )
  if (disablesEnvFile(variables)) return variables
  const all = variables.withDefaultFile(join(folder, '.env'))
  if (!disablesEnvFile(all)) return all
  // A file that disables itself still gives Compose its settings.
  return SETTINGS.reduce((kept, name) => {
    const value = all.references.lookUp(name)
    return value === undefined ? kept : kept.with(name, value)
  }, variables)
}

function disablesEnvFile({ references }: ProjectVariables): boolean {
  return /^(1|t|true)$/i.test(references.lookUp('COMPOSE_DISABLE_ENV_FILE') ?? '')
}

function unitOf(files: readonly string[], variables: ProjectVariables): Unit {
  const folder = dirname(files[0]!)
  const { lookUp } = variables.references
  const names = files.flatMap((file) => composeDocuments(file, { lookUp })).map(({ content }) => content['name'])
  const name = lookUp('COMPOSE_PROJECT_NAME') || String(names.findLast(Boolean) ?? basename(folder))
  const normalized = name
    .toLowerCase()
    .replace(/[^a-z\d_-]/g, '')
    .replace(/^[_-]+/, '')
  return { files, folder, variables: variables.with('COMPOSE_PROJECT_NAME', normalized) }
}
