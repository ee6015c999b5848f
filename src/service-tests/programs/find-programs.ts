/** Finds the programs of a project in Java, Kotlin, Python or Go. */

import { basename, dirname, join, resolve } from 'node:path'
import type { Compose } from '../../project/compose.ts'
import { commandWords, readDockerfile } from '../../project/dockerfile.ts'
import { ProjectError } from '../../project/project-error.ts'
import { filesIn, foldersUpToRoot, isFile, readText } from '../../project/project-files.ts'
import { expanded, type Variables } from '../../project/variables.ts'
import { type FoundProgram, type Image, SourceTree, type Start } from './found-program.ts'
import { goPrograms } from './go.ts'
import { jobSignOf } from './jobs.ts'
import { jvmPrograms } from './jvm.ts'
import { pythonPrograms } from './python.ts'
import { CODE_FILE } from './settings/code-settings.ts'

/** A sign of a client of Kafka. */
export const KAFKA = /kafka|sarama|franz-go|faust|quixstreams|goka/i
const MANIFEST = /^(pom\.xml|(build|settings)\.gradle(\.kts)?|go\.mod|requirements\.txt|pyproject\.toml|Pipfile)$/
const GO_MANIFEST = /^go\.mod$/
const OF_NODE = /^(package\.json|.*\.[cm]?[jt]s)$/

/** False for a Node service, even if it has tools in another language. */
export function isInOtherLanguage(folder: string): boolean {
  if (isFile(folder)) return CODE_FILE.test(folder)
  const files = [folder, join(folder, 'src')].flatMap(filesIn)
  const ofNode = files.filter((path) => OF_NODE.test(basename(path)))
  const manifests = files.filter((path) => MANIFEST.test(basename(path)))
  const namesKafka = (path: string) => KAFKA.test(readText(path))
  if (ofNode.length > 0) return manifests.some(namesKafka) && !ofNode.some(namesKafka)
  return manifests.length > 0 || new SourceTree(resolve(folder)).named(CODE_FILE).length > 0
}

/** The folder to read for a path that the user has named. A file of code, or a package of Go, needs the project around it. */
export function projectAround(path: string): string {
  const nearest = (start: string, manifest: RegExp) =>
    foldersUpToRoot(start).find((folder) => filesIn(folder).some((file) => manifest.test(basename(file)))) ?? start
  if (isFile(path)) return nearest(dirname(path), path.endsWith('.go') ? GO_MANIFEST : MANIFEST)
  return new SourceTree(path).named(/\.go$/).length > 0 ? nearest(path, GO_MANIFEST) : path
}

/** Their names are unique, and valid in a file of services. */
export function findPrograms(tree: SourceTree, compose: Compose): readonly FoundProgram[] {
  const starts = startsIn(tree, compose)
  const names = new Set<string>()
  const programs = [jvmPrograms, goPrograms, pythonPrograms].flatMap((find) => find(tree, starts))
  const byEntry = Map.groupBy(programs, ({ sources }) => sources[0])
  const images = starts.some(({ service }) => service !== undefined) ? [] : imagesOf(programs)
  return programs.map((program, at) => {
    const plain =
      program.name
        .replace(/[^\w-]/g, '-')
        .replace(/^[^a-z]+/i, '')
        .slice(0, 36) || 'service'
    const name = names.has(plain) ? `${plain}-${at + 1}` : plain
    names.add(name)
    const image = images[at]
    const commands = byEntry.get(program.sources[0])!.map(({ command }) => command)
    return { ...program, name, image, jobSign: jobSignOf({ ...program, image }, tree.root, commands) }
  })
}

/** For each program, the Dockerfile that starts it, or else the one in its folder if that starts no other program. */
function imagesOf(programs: readonly FoundProgram[]): readonly (Image | undefined)[] {
  const taken = new Set(programs.map(({ start }) => start?.dockerfile))
  const images = new Map<string, Image | undefined>()
  return programs.map(({ start, folder }) => {
    const file = start?.dockerfile ?? join(folder, 'Dockerfile')
    return start?.dockerfile === undefined && taken.has(file)
      ? undefined
      : images.getOrInsertComputed(file, () => imageOf(file))
  })
}

function imageOf(file: string): Image | undefined {
  if (!isFile(file)) return undefined
  const { env, notes, problem } = readDockerfile(file)
  return { file, env, notes: problem === undefined ? notes : [`The variables of an image are left out: ${problem}`] }
}

function startsIn(tree: SourceTree, { services }: Compose): readonly Start[] {
  const ofCompose = services
    .filter(({ isOwn }) => isOwn)
    .map((service) => ({
      name: service.name,
      folder: service.folder!,
      dockerfile: service.dockerfile,
      words: service.command,
      service,
    }))
  const ofProcfiles = tree.named(/^Procfile$/).flatMap((path) =>
    [...tree.textOf(path).matchAll(/^(?!release)([\w-]+):(.*)/gm)].map(([, name, line]) => ({
      name: name!,
      folder: dirname(path),
      words: commandWords(line),
      file: path,
    })),
  )
  const ofImages = tree.named(/^Dockerfile$/).map((dockerfile) => {
    const { entrypoint, command, env, problem } = readDockerfile(dockerfile)
    const isUsed = ofCompose.length + ofProcfiles.length === 0 && dirname(dockerfile) === tree.root
    if (problem !== undefined && isUsed) throw new ProjectError(problem)
    return {
      name: basename(dirname(dockerfile)),
      folder: dirname(dockerfile),
      dockerfile,
      words: [...entrypoint, ...command],
      file: dockerfile,
      env,
    }
  })
  const starts: readonly (Start & { readonly env?: Variables })[] =
    [ofCompose, ofProcfiles].find(({ length }) => length > 0) ?? ofImages
  return starts.map(({ env, ...start }) => {
    const variables = { PORT: '8000', ...env, ...start.service?.env }
    return { ...start, ...splitAssignments(lastCommandIn(start.words).map((word) => expanded(word, variables))) }
  })
}

function splitAssignments(words: readonly string[]): Pick<Start, 'words' | 'assigned'> {
  const line = words.slice(Number(words[0] === 'env'))
  const count = Math.max(
    line.findIndex((word) => !/^[a-z_]\w*=/i.test(word)),
    0,
  )
  return {
    words: line.slice(count),
    assigned: Object.fromEntries(line.slice(0, count).map((word) => word.split(/=(.*)/s, 2))),
  }
}

/** What comes before it waits for servers, or migrates a database. */
function lastCommandIn(words: readonly string[]): readonly string[] {
  const line = /sh$/.test(words[0] ?? '') && /^-\w*c$/.test(words[1] ?? '') ? commandWords(words[2]) : words
  return line.slice(line.findLastIndex((word) => /^(&&|--|exec)$|;$/.test(word)) + 1)
}
