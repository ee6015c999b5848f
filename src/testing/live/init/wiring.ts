/**
 * Points a program at samsa's brokers and relays. Every address that it gets is on this machine. An address elsewhere that no
 * variable replaces is an obstacle, and a program with one must not be started.
 */

import { portablePath } from '../../../project/project-files.ts'
import { type Setting, snakeCase } from '../../../project/settings/setting.ts'
import { isLoopback, kinds, NAMES_DATABASE, type NamedAddress } from './addresses.ts'
import { RANDOM } from './secret-table.ts'
import type { Survey } from './survey.ts'

export interface Server {
  /** That of the dependency. */
  readonly name: string
  /** A URL or an address. It may have a password. */
  readonly target: string
  readonly port: number
  readonly address: NamedAddress
}

/** A server runs this far above its usual port if the relay takes that, or if it is privileged. */
const PORT_SHIFT = 10_000
/** A server that a program does not seem to use gets this port. If it does use it, it fails, and no effect goes unseen. */
const CLOSED_PORT = '1'
/** For each library, the variables that keep it from calling other servers, or from keeping state between tests. */
const libraries: readonly (readonly [RegExp, Readonly<Record<string, string>>])[] = [
  [/spring-boot-docker-compose/, { SPRING_DOCKER_COMPOSE_ENABLED: 'false' }],
  [/eureka-client/, { EUREKA_CLIENT_ENABLED: 'false' }],
  [/opentelemetry(?!\.io)/, { OTEL_SDK_DISABLED: 'true' }],
  [/@EnableKafkaStreams/, { SPRING_KAFKA_STREAMS_STATE_DIR: `\${SAMSA_INPUTS}.state-\${SAMSA_INSTANCE}` }],
]
/** For each part of a login: the end of its setting's name, and its variable in the image of PostgreSQL. */
const loginParts = {
  user: [/user(_?name)?$/, 'POSTGRES_USER'],
  password: [/(pass(word|wd)?|pwd)$/, 'POSTGRES_PASSWORD'],
  dbname: [/(db|database|(db|database|postgres|pg)_?name)$/, 'POSTGRES_DB'],
} as const

export class Wiring {
  /** By variable or `--flag`. The values may have secrets. */
  readonly values = new Map<string, string>()
  readonly servers: Server[] = []
  /** A clause for each reason not to start the program. */
  readonly obstacles: string[]
  readonly notes: string[] = []
  /** The fixed port at which it looks for the brokers. */
  port: number | undefined
  readonly #survey: Survey

  constructor(survey: Survey) {
    this.#survey = survey
    this.obstacles = survey.unreadable.map((path) => `${portablePath(path)} is malformed, so its addresses are unknown`)
    for (const setting of survey.settings) {
      if (setting.isPassed && setting.value !== '') this.#set(setting, setting.value)
      if (/security_protocol$/.test(snakeCase(setting.name))) this.#set(setting, 'PLAINTEXT')
    }
    for (const [pattern, variables] of libraries)
      if (pattern.test(survey.text)) for (const [name, value] of Object.entries(variables)) this.values.set(name, value)
    // A URL tells more than a host, which may only be a part of it.
    for (const address of survey.addresses.toSorted((a, b) => b.template.length - a.template.length)) {
      if (address.setting.variable === undefined) this.#meet(address)
      else this.#redirect(this.#withDefault(address))
    }
    // That is the default of most clients. Spring Boot and Quarkus read the variables that samsa always sets.
    if (!survey.program.bindsVariables && !survey.addresses.some(({ kind }) => kind === 'kafka'))
      this.port = kinds.kafka.port
  }

  #set({ variable, isJsonList }: Setting, value: string): void {
    if (variable !== undefined)
      this.values.set(variable, isJsonList && !value.startsWith('[') ? JSON.stringify(value.split(',')) : value)
  }

  /** A variable that nothing sets usually replaces an address in a file. */
  #withDefault(address: NamedAddress): NamedAddress {
    const { setting, portSetting, kind, template } = address
    const fixed = this.#survey.addresses.find(
      (other) =>
        other.kind === kind &&
        other.setting.variable === undefined &&
        (other.template === '{@.host}') === (template === '{@.host}'),
    )
    return setting.value === '' && fixed !== undefined
      ? { ...fixed, portSetting, setting: { ...setting, value: fixed.setting.value } }
      : address
  }

  #redirect(address: NamedAddress): void {
    const { setting, portSetting, kind } = address
    const template = this.#templateOf(address)
    const point = (endpoint: string, host: string, port: string) => {
      this.#set(setting, template.replace('{@}', endpoint).replace('{@.host}', host).replace('{@.port}', port))
      if (portSetting !== undefined) this.#set(portSetting, port)
    }
    if (kind === 'telemetry' || !this.#survey.uses(address)) {
      point(`127.0.0.1:${CLOSED_PORT}`, '127.0.0.1', CLOSED_PORT)
      if (kind !== 'telemetry') this.#noteUnused(address)
    } else if (template === '{@.host}' && portSetting?.variable === undefined) {
      this.#set(setting, '127.0.0.1')
      if (!setting.isUnread && !this.#serverLike(address)) this.#takePort(address)
    } else {
      const name =
        kind === 'kafka'
          ? 'bootstrap'
          : kind === 'registry'
            ? kind
            : (this.#serverLike(address) ?? this.#serverFor(address, false)).name
      point(`{${name}}`, `{${name}.host}`, `{${name}.port}`)
    }
  }

  /** A server on this machine has no TLS, and a client of MongoDB must not go on to the other members of a replica set. */
  #templateOf(address: NamedAddress): string {
    const { kind, setting } = address
    if (kind === 'postgres' && setting.value === '' && address.template.includes('//'))
      return this.#survey.program.command[0] === 'java'
        ? `jdbc:postgresql://{@}/${this.#loginOf(address).dbname}`
        : `${this.#urlOf(address, '{@}')}?sslmode=disable`
    const plain = address.template
      .replace(/^(http|redis|amqp|ws)s:/, '$1:')
      .replace('+srv:', ':')
      .replace(/^(SASL_\w+|SSL):\/\//, '')
      .replace(/sslmode=[\w-]+/, 'sslmode=disable')
    if (plain.startsWith('mongodb:') && !plain.includes('directConnection'))
      return `${plain.replace(/\}$/, '}/')}${plain.includes('?') ? '&' : '?'}directConnection=true`
    return plain.startsWith('http:') && RANDOM.test(plain) ? 'http://{@}' : plain
  }

  /** Handles an address that only an edit changes. It may be the default of a variable, in a form that no pattern knows. */
  #meet(address: NamedAddress): void {
    const { kind, host, port, setting } = address
    const mayBeDefault =
      kind !== 'other' &&
      this.#survey.addresses.some((other) => other.kind === kind && other.setting.variable !== undefined)
    const where = `${portablePath(setting.file)} names ${host}:${port}`
    if (isLoopback(host)) {
      if (kind === 'kafka' || !mayBeDefault) this.#takePort(address)
    } else if (mayBeDefault && !host.includes('.'))
      this.notes.push(`${where}. Check that the variables in env replace it.`)
    else this.obstacles.push(`${where}, which samsa cannot redirect`)
  }

  #takePort(address: NamedAddress): void {
    const { kind, port, setting } = address
    if (kind === 'telemetry') return
    if (!this.#survey.uses(address)) this.#noteUnused(address)
    else if (kind === 'kafka') this.port ??= port
    else if (kind !== 'registry' && port >= 1024) this.#serverFor(address, true)
    else
      this.notes.push(
        `${portablePath(setting.file)} names ${kinds[kind].title} at a fixed port of this machine, which samsa cannot redirect.`,
      )
  }

  #noteUnused({ setting }: NamedAddress): void {
    this.notes.push(`${this.#survey.program.name} does not seem to use ${setting.name}, so that is no dependency.`)
  }

  #serverLike({ template, kind, host }: NamedAddress): Server | undefined {
    return this.servers.find(
      ({ address }) =>
        template === '{@.host}' &&
        kind !== 'other' &&
        address.kind === kind &&
        address.host === host &&
        address.template !== template,
    )
  }

  #serverFor(address: NamedAddress, isFixed: boolean): Server {
    const { kind, host, container, setting } = address
    const usual =
      (isLoopback(host) ? undefined : container?.ports.find(({ target }) => target === address.port)?.published) ??
      address.port
    const port = usual < 1024 || (isFixed && usual === address.port) ? (usual % 50_000) + PORT_SHIFT : usual
    const target = kind === 'postgres' ? this.#urlOf(address, `127.0.0.1:${port}`) : `127.0.0.1:${port}`
    const title =
      kind === 'other'
        ? snakeCase(setting.name)
            .replace(/^[\d_]+|(_base)?_(ur[il]|host|endpoint|addr\w*)$/g, '')
            .slice(0, 36) || 'server'
        : kind
    const name = isFixed
      ? String(address.port)
      : this.servers.some((each) => each.name === title)
        ? `${title}${this.servers.length + 1}`
        : title
    const known = this.servers.find((each) => (isFixed ? each.name === name : each.target === target))
    if (known === undefined) this.servers.push({ name, target, port, address })
    return known ?? this.servers.at(-1)!
  }

  #urlOf(address: NamedAddress, endpoint: string): string {
    const { user, password, dbname } = this.#loginOf(address)
    return `postgresql://${user}${password && `:${password}`}@${endpoint}/${dbname}`
  }

  /** Each part comes from the address, from another setting, or from the container. It is escaped for a URL. */
  #loginOf({ template, setting, container = this.#survey.postgres }: NamedAddress) {
    const inUrl = /\/\/(?:(?<user>[^:/]*)(?::(?<password>[^/]*))?@)?\{@\}\/?(?<dbname>[\w%.-]*)/.exec(template)?.groups
    const stem = snakeCase(setting.name).replace(/[a-z]+$/, '')
    const isBeside = ({ name, file }: Setting) =>
      (setting.variable === undefined ? file === setting.file : stem !== '') && snakeCase(name).startsWith(stem)
    const isOfDatabase = ({ name }: Setting) =>
      [NAMES_DATABASE, kinds.postgres.words].some((words) => words.test(snakeCase(name))) &&
      !/redis|mongo|pgadmin/i.test(name)
    const related = [isBeside, isOfDatabase].flatMap((test) => this.#survey.settings.filter(test))
    const partOf = (part: keyof typeof loginParts, otherwise: string) => {
      const [ending, variable] = loginParts[part]
      const inline = new RegExp(`\\b${part}=([^\\s&]+)`).exec(template)?.[1]
      const all = related.filter(({ name, value }) => ending.test(snakeCase(name)) && !value.includes('://'))
      const own = all.find(({ value }) => value !== '') ?? all[0]
      const value = spelledOut(inline) || own?.value || container?.env[variable] || otherwise
      if (own?.value === '' && value !== '') this.#set(own, value)
      return spelledOut(inUrl?.[part]) || encodeURIComponent(value)
    }
    const user = partOf('user', 'postgres')
    return { user, password: partOf('password', ''), dbname: partOf('dbname', user) }
  }
}

/** Empty if the code fills that part in. */
function spelledOut(part = ''): string {
  return /^(\$?\{.*\}|%[sv])$/.test(part) ? '' : part
}
