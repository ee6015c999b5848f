/** All settings of one program, each with the value that wins: that of its command, its container, an env file, or its own files. */

import { basename, dirname, join } from 'node:path'
import { type Compose, requireValues } from '../compose.ts'
import { envFileOrExample, readEnvFile } from '../env-files/env-file.ts'
import { type FoundProgram, pathFrom, type SourceTree } from '../programs/found-program.ts'
import { foldersUpToRoot, isFile } from '../project-files.ts'
import type { Variables } from '../variables.ts'
import { codeSettings } from './code-settings.ts'
import { CONFIG_FILE, configDocuments, resolved } from './config-files.ts'
import type { Setting } from './setting.ts'

export interface ProgramSettings {
  readonly settings: readonly Setting[]
  /** Its command without the last flags, which are among the settings. */
  readonly command: readonly string[]
  /** The files of its configuration that are malformed. */
  readonly unreadable: readonly string[]
}

const ENV_FILES = ['.env', '.env.local', 'app.env', 'example.env', 'env.example']
const NAMED_ENV_FILE = /(?<=["'])[\w./-]{0,60}\.env(\.\w+)?(?=["'])/g
const OF_FRAMEWORK = /^src\/main\/resources\/(?:config\/)?(?:application|bootstrap)(?:-([\w-]+))?\.\w+$/
const USUAL_CONFIG = /^(\w+\/)?(conf\w*\/(local|dev\w*|default)|(conf\w*\/)?(config|settings))\.\w+$/
/** Variables that only fit a container. */
const OF_CONTAINER =
  /^(PATH|HOME|LANG|LC_ALL|VIRTUAL_ENV|JAVA_\w+|(PYTHON|PIP_|UV_|POETRY_|CGO_|DEBIAN_)\w+|GO[A-Z\d]+)$/

export function programSettings(program: FoundProgram, tree: SourceTree, compose: Compose): ProgramSettings {
  const code = program.sources.map(tree.textOf).join('\n')
  const { service } = program.start ?? {}
  requireValues(service)
  const { command, flags } = splitFlags(program)
  const envFiles = foldersUpToRoot(dirname(program.sources[0]!)).flatMap(
    (folder) =>
      [...(code.match(NAMED_ENV_FILE) ?? []), ...ENV_FILES].flatMap(
        (name) => envFileOrExample(join(folder, name)) ?? [],
      )[0] ?? [],
  )
  // The container's own env files have been read by Compose's rules. Only a library that overrides reads them again.
  const overrides = /override=True|dotenv\.Overload/.test(code)
  const ofFile = envFiles
    .filter((path) => overrides || !service?.envFiles.includes(path))
    .toReversed()
    .flatMap((path) => passed(readEnvFile(path, {}, program.folder), path))
  const ofContainer = passed(service?.env ?? {}, `${compose.files[0]}#${service?.name}`).filter(
    ({ name }) => !OF_CONTAINER.test(name),
  )
  const given = new Map(
    [...ofFile, ...ofContainer, ...flags].map((each) => [
      each.name,
      { ...each, value: onThisMachine(each.value, program.folder) },
    ]),
  )
  const { keys, unreadable } = configOf(program, tree, code, given)
  const own = [...program.sources.flatMap((path) => codeSettings(tree.textOf(path), path)), ...keys]
  const variables = new Map<string, Setting>()
  for (const each of own)
    if (each.variable !== undefined && (each.value !== '' || !variables.has(each.variable)))
      variables.set(each.variable, each)
  for (const [name, each] of given) {
    const isUnread = !variables.has(name) && !code.includes(name) && !name.startsWith('SPRING_')
    if (each.value !== '' || !variables.has(name)) variables.set(name, { ...variables.get(name), ...each, isUnread })
  }
  // With these, the file wins over the environment.
  const forced = overrides ? ofFile.filter(({ file }) => file.endsWith('.env')) : []
  for (const { name, value, file } of forced) variables.set(name, { name, value, file })
  return {
    settings: [...variables.values(), ...own.filter(({ variable }) => variable === undefined)],
    command,
    unreadable,
  }
}

function passed(variables: Variables, file: string): readonly Setting[] {
  return Object.entries(variables).map(([name, value]) => ({ name, variable: name, value, file, isPassed: true }))
}

/** A path in a container becomes that of the project's file. */
function onThisMachine(value: string, folder: string): string {
  if (!/^\/[\w./-]{1,200}$/.test(value)) return value
  return (
    value
      .split('/')
      .map((_, at, parts) => parts.slice(at + 1).join('/'))
      .find((path) => isFile(join(folder, path))) ?? value
  )
}

function splitFlags({ command, sources }: FoundProgram) {
  const words = [...command]
  const flags: Setting[] = []
  while (words[0] !== 'java') {
    const count = /^-.*=/.test(words.at(-1)!) ? 1 : 2
    const [, name, value] = /^--?(\w[\w.-]+)=(?!-)(.*)/.exec(words.slice(-count).join('=')) ?? []
    if (value === undefined) break
    flags.unshift(...passed({ [`--${name}`]: value }, sources[0]!))
    words.length -= count
  }
  const port = words.includes('uvicorn') ? '8000' : words.includes('flask') ? '5000' : undefined
  return { command: words, flags: [...passed(port === undefined ? {} : { '--port': port }, sources[0]!), ...flags] }
}

function configOf(program: FoundProgram, tree: SourceTree, code: string, given: ReadonlyMap<string, Setting>) {
  const { folder, bindsVariables } = program
  const all = tree.named(CONFIG_FILE, folder)
  const fits = (pattern: RegExp) => (path: string) => pattern.test(pathFrom(folder, path))
  const isGiven = (path: string) =>
    [...given.values()].some(
      ({ value }) =>
        join(folder, value) === path ||
        (/^[a-z]+$/i.test(value) && fits(new RegExp(`(conf|setting).*[/._-]${value}\\.\\w+$`, 'i'))(path)),
    )
  const isNamed = (path: string) => code.includes(basename(path)) && fits(/conf|setting|\.(properties|ini)$/)(path)
  const signs = bindsVariables
    ? [fits(OF_FRAMEWORK)]
    : [isGiven, (path: string) => isNamed(path) && fits(USUAL_CONFIG)(path), isNamed, fits(USUAL_CONFIG)]
  const files = signs.map((sign) => all.filter(sign)).find(({ length }) => length > 0) ?? []
  const documents = files.map((path) => configDocuments(tree.textOf(path), path))
  const ofAnnotations = [
    ...code.matchAll(/"\\?\$\{([\w.-]+):([^"]*)\}"|name = "([\w.-]+)", defaultValue = "(.*)"/g),
  ].map(([, first, second, name = first!, value = second!]) => ({ name, value, file: program.sources[0]! }))
  const raw = new Map(
    [
      ...ofAnnotations,
      ...ofActiveProfiles(
        documents.flatMap((each) => each ?? []),
        folder,
        given,
      ),
    ].map((each) => [each.name, each]),
  )
  const prefix = /SetEnvPrefix\("(\w+)"/.exec(code)?.[1]?.concat('_') ?? ''
  const binds = bindsVariables || (code.includes('AutomaticEnv') && code.includes('EnvKeyReplacer'))
  const bound = (name: string) => (prefix + name).replace(/[[\]]/g, '').replace(/\W/g, '_').toUpperCase()
  const lookUp = (name: string) => (given.get(name) ?? given.get(bound(name)))?.value || raw.get(name)?.value
  const keys = [...raw.values()].map(({ name, value, file }) => ({
    name,
    file,
    value: resolved(value, lookUp),
    // Spring adds a variable's imports to those of the file.
    variable: binds && name !== 'spring.config.import' ? bound(name) : /^\$\{(\w+)[^{}]*\}$/.exec(value)?.[1],
  }))
  return { keys, unreadable: files.filter((_, at) => documents[at] === undefined) }
}

/** The later ones win. A jar of Quarkus runs with the profile `prod`. */
function ofActiveProfiles(
  documents: readonly (readonly Setting[])[],
  folder: string,
  given: ReadonlyMap<string, Setting>,
): readonly Setting[] {
  const profileOf = (document: readonly Setting[]) =>
    document.find(({ name }) => /^spring\.(profiles|config\.activate\.on-profile)$/.test(name))?.value ??
    OF_FRAMEWORK.exec(pathFrom(folder, document[0]?.file ?? folder))?.[1]
  const common = documents.filter((each) => profileOf(each) === undefined).flat()
  const chosen = given.get('SPRING_PROFILES_ACTIVE') ?? common.find(({ name }) => name === 'spring.profiles.active')
  const added = common.filter(
    ({ name }) => name === 'spring.profiles.include' || name === `spring.profiles.group.${chosen?.value}`,
  )
  const active = resolved(
    [...added.map(({ value }) => value), chosen?.value ?? 'default'].join(),
    (name) => given.get(name)?.value,
  )
  return [
    ...common.filter(({ name }) => !name.startsWith('%')),
    ...common
      .filter(({ name }) => name.startsWith('%prod.'))
      .map((each) => ({ ...each, name: each.name.replace('%prod.', '') })),
    ...active.split(/, */).flatMap((profile) => documents.filter((each) => profileOf(each) === profile).flat()),
  ]
}
