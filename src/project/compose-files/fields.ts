/** The fields of a compose service that samsa uses, each in a form that can be merged with that of another file. */

import { homedir } from 'node:os'
import { resolve } from 'node:path'
import { isObject, type Json } from '../../world/checks.ts'
import type { ComposeDocument } from './documents.ts'

const FIELDS = new Set(
  `annotations attach blkio_config build cap_add cap_drop cgroup cgroup_parent command configs container_name cpu_count
  cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset credential_spec depends_on
  deploy develop device_cgroup_rules devices dns dns_opt dns_search domainname entrypoint env_file environment expose
  extends external_links extra_hosts gpus group_add healthcheck hostname image init ipc isolation label_file labels
  links logging mac_address mem_limit mem_reservation mem_swappiness memswap_limit models network_mode networks
  oom_kill_disable oom_score_adj pid pids_limit platform ports post_start pre_start pre_stop privileged profiles
  provider pull_policy pull_refresh_after read_only restart runtime scale secrets security_opt shm_size stdin_open
  stop_grace_period stop_signal storage_opt sysctls tmpfs tty ulimits use_api_socket user userns_mode uts volumes
  volumes_from working_dir`.split(/\s+/),
)
/** An address of Git or of a registry. */
export const REMOTE = /^([a-z]{2,}:\/\/|git@|github\.com\/)/

export interface Fields {
  readonly image?: string
  readonly build?: Build
  readonly entrypoint?: readonly string[] | null
  readonly command?: readonly string[] | null
  readonly working_dir?: string
  readonly environment?: Assignments
  /** The file and the line of each variable of `environment`, and of the service itself under an empty name. */
  readonly places?: Readonly<Record<string, string>>
  readonly scale?: string
  readonly deploy?: { readonly replicas?: string }
  readonly tmpfs?: readonly string[]
  readonly configs?: readonly string[]
  readonly env_file?: readonly EnvFile[]
  readonly networks?: Readonly<Record<string, { readonly aliases?: readonly string[] } | null>>
  readonly hostname?: string
  readonly container_name?: string
  readonly ports?: readonly Port[]
  readonly volumes?: readonly Mount[]
  readonly profiles?: readonly string[]
  readonly extends?: { readonly service: string; readonly file: string | undefined; readonly place: string }
  /** Why the other fields are not those of Compose. */
  readonly problems?: readonly string[]
}

export interface Build {
  readonly context?: string
  readonly dockerfile?: string
  readonly dockerfile_inline?: string
  readonly target?: string
  readonly args?: Assignments
}

/** A mapping, or a list of `NAME=VALUE` and `NAME`. Both forms are kept, because `!reset` of one variable works only on a mapping. */
export type Assignments = Readonly<Record<string, string | null>> | readonly string[]

export interface EnvFile {
  readonly path: string
  /** Compose reads a file twice if its path is written in two ways. */
  readonly written: string
  readonly isRequired: boolean
  readonly format: string | undefined
  readonly place: string
}

export interface Port {
  readonly published: number
  readonly target: number
}

export interface Mount {
  /** Undefined for a volume, which is no folder of the project. */
  readonly source: string | undefined
  readonly target: string
  readonly isInMemory?: boolean
}

/** What reads one field of one service. */
interface Reading {
  readonly folder: string
  readonly place: string
  /** Returns what stands in for the field. */
  readonly refuse: (problem: string) => undefined
}

type Reader = (value: unknown, reading: Reading) => unknown

/** Paths become absolute from `folder`. */
export function fieldsOf(name: string, written: unknown, document: ComposeDocument, folder: string): Fields {
  const problems = document.problems
    .filter(({ path }) => path[0] === 'services' && path[1] === name)
    .map(({ message }) => message)
  if (!isObject(written ?? {})) problems.push(`${document.placeAt('services', name)}: a service must be a mapping`)
  const entries = Object.entries(mapOf(written)).flatMap(([field, value]) => {
    const place = document.placeAt('services', name, field)
    const refuse = (problem: string) => void problems.push(`${place}: ${problem}`)
    if (!FIELDS.has(field) && !field.startsWith('x-'))
      refuse('samsa knows no such field of a service; correct its name or its indentation')
    if (!Object.hasOwn(readers, field)) return []
    if (value === null) return field === 'command' || field === 'entrypoint' ? [[field, null]] : []
    const read = readers[field]!(value, { folder, place, refuse })
    return read === undefined ? [] : [[field, read]]
  })
  return { problems, places: placesOf(name, mapOf(written)['environment'], document), ...Object.fromEntries(entries) }
}

function placesOf(service: string, environment: unknown, { placeAt }: ComposeDocument): Record<string, string> {
  const places = Object.entries(environment ?? {}).map(([key, value]) => [
    Array.isArray(environment) ? String(value).split('=', 1)[0] : key,
    placeAt('services', service, 'environment', key),
  ])
  return Object.fromEntries([...places, ['', placeAt('services', service)]])
}

/** As a list, in which a later entry wins. */
export function assignmentList(assignments: Assignments = []): readonly string[] {
  if (Array.isArray(assignments)) return assignments
  return Object.entries(assignments).map(([name, value]) => (value === null ? name : `${name}=${value}`))
}

export function mapOf(value: unknown): Json {
  return isObject(value) ? value : {}
}

export function listOf(value: unknown): readonly unknown[] {
  return [value ?? []].flat()
}

function pathIn(folder: string, path: string): string {
  return resolve(folder, path.replace(/^~(?=$|[\\/])/, homedir))
}

const readers: Readonly<Record<string, Reader>> = {
  image: text,
  working_dir: text,
  hostname: text,
  container_name: text,
  entrypoint: command,
  command,
  environment: assignments,
  scale: String,
  deploy: (value) => {
    const { mode, replicas = mode === 'global' ? mode : undefined } = mapOf(value)
    return replicas == null ? {} : { replicas: String(replicas) }
  },
  tmpfs: (value) => listOf(value).map((each) => String(each).replace(/\/?(:.*)?$/, '')),
  configs: (value) => listOf(value).flatMap((each) => mapOf(each)['target'] ?? []),
  profiles: (value) => listOf(value).map(String),
  build: (value, reading) => {
    const { context, args, ...rest } = isObject(value) ? value : { context: value, args: undefined }
    const named = Object.entries(rest).filter(([name, each]) => /^(dockerfile|target)/.test(name) && isText(each))
    return {
      ...Object.fromEntries(named),
      ...(isText(context) && { context: REMOTE.test(context) ? context : pathIn(reading.folder, context) }),
      ...(args != null && { args: assignments(args, reading) }),
    }
  },
  env_file: (value, { folder, place, refuse }) =>
    listOf(value).flatMap((each): EnvFile | [] => {
      const { path, required = 'true', format } = isObject(each) ? each : ({ path: each } as Json)
      if (!isText(path)) return refuse('an env_file has no path; give it one') ?? []
      if (format && format !== 'raw') return refuse('samsa knows no format of env_file but raw; remove it') ?? []
      const isRequired = !/^(false|no?|off)$/i.test(String(required))
      return { path: pathIn(folder, path), written: path, isRequired, format: format ? 'raw' : undefined, place }
    }),
  networks: (value) =>
    Object.fromEntries(
      isObject(value)
        ? Object.entries(value).map(([name, each]) => [name, { aliases: listOf(mapOf(each)['aliases']).map(String) }])
        : listOf(value).map((name) => [name, {}]),
    ),
  ports: (value) => listOf(value).flatMap(portsOf),
  volumes: (value, { folder }) => listOf(value).map((each) => mountOf(each, folder)),
  extends: (value, { folder, place, refuse }) => {
    const { service, file } = isObject(value) ? value : ({ service: value } as Json)
    if (!isText(service)) return refuse('extends names no service; give it one')
    if (isText(file) && REMOTE.test(file)) return refuse('samsa does not fetch a remote file; extend a copy of it')
    return { service, place, file: isText(file) ? resolve(folder, file) : undefined }
  },
}

function isText(value: unknown): value is string {
  return typeof value === 'string'
}

function text(value: unknown, { refuse }: Reading): string | undefined {
  return isText(value) ? value : refuse('this field must be text; put its value in quotes')
}

function assignments(value: unknown, { refuse }: Reading): unknown {
  const isValid = Array.isArray(value)
    ? value.every((each) => isText(each) && !/^[^=]*\s(=|$)/.test(each))
    : isObject(value) && Object.values(value).every((each) => each === null || isText(each))
  return isValid
    ? value
    : refuse('each variable must be NAME: VALUE or - NAME=VALUE; put a value with brackets or a colon in quotes')
}

/** Compose splits a line into words without a shell, and drops all from the first operator on. */
const COMMAND_PART =
  /[ \t\r\n]+|'([^']*)'|"((?:[^"\\]|\\.)*)"|(\$\([^()]*\)|`[^`()]*`)|((?:[^ \t\r\n'"\\;&|<>()`$]|\\.|\$(?!\())+)|(.)/gs

function command(value: unknown, { refuse }: Reading): readonly string[] | undefined {
  if (Array.isArray(value) && value.every(isText)) return value
  if (!isText(value)) return refuse('a command must be text or a list of words; put a word with a colon in quotes')
  const words: (string | undefined)[] = [undefined]
  for (const [, single, double, substitution, plain, other] of value.matchAll(COMMAND_PART)) {
    if (other === '>' && /^\d+$/.test(words.at(-1) ?? '')) words.pop()
    if (other !== undefined && ';&|<>'.includes(other)) break
    if (other !== undefined)
      return refuse('a quote is open, or a bracket is outside quotes; write the command as a list')
    const part =
      single ?? substitution ?? (double ?? plain)?.replace(/\\(.)/gs, (_, next) => '\n\t'['nt'.indexOf(next)] ?? next)
    words.push(part === undefined ? undefined : (words.pop() ?? '') + part)
  }
  return words.filter(isText)
}

/** Only the ports of TCP whose number on this machine is fixed. */
function portsOf(port: unknown): readonly Port[] {
  const short = isObject(port) ? `${port['published']}:${port['target']}/${port['protocol'] ?? 'tcp'}` : String(port)
  const match = /(?:^|:)(\d{1,5})(?:-(\d{1,5}))?:(\d{1,5})(?:-(\d{1,5}))?(?:\/tcp)?$/i.exec(short)
  if (match === null) return []
  const [, first, last = first, target, lastTarget = target] = match
  const length = Number(lastTarget) - Number(target) + 1
  if (Number(first) === 0 || Number(last) - Number(first) + 1 !== length) return []
  return Array.from({ length }, (_, at) => ({ published: Number(first) + at, target: Number(target) + at }))
}

function mountOf(mount: unknown, folder: string): Mount {
  const [, short, shortTarget] = /^(?:((?:[A-Za-z]:(?=[\\/].*:))?[^:]*):)?([^:]*)/.exec(String(mount))!
  const isBind = isObject(mount) ? mount['type'] === 'bind' : /^([./~\\]|[A-Za-z]:)/.test(short ?? '')
  const [source, target] = isObject(mount) ? [mount['source'], mount['target']] : [short, shortTarget]
  return {
    source: isBind ? pathIn(folder, String(source)) : undefined,
    target: String(target).replace(/(?<=.)\/$/, ''),
    ...(mapOf(mount)['type'] === 'tmpfs' && { isInMemory: true }),
  }
}
