/**
 * Points a program at samsa's brokers and relays. Afterwards it searches every value that can be in effect, of any file and profile,
 * for other machines. Each that is left is an obstacle, and a program with one must not be started.
 */

import { portablePath } from '../../../project/project-files.ts'
import { spellingsOf } from '../../../project/settings/framework-settings.ts'
import { type Setting, snakeCase } from '../../../project/settings/setting.ts'
import { isSecretName } from '../../../real/secrets/secret-names.ts'
import { CODE_FILE } from '../../programs/settings/code-settings.ts'
import { kinds, type NamedAddress } from './addresses.ts'
import { Logins } from './logins.ts'
import { isLoopback, remoteHostsIn } from './remote-hosts.ts'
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
/** A framework fills these in. The folder is new in each test, and differs between instances. */
const STATE_FOLDER = `\${SAMSA_INPUTS}.state-\${SAMSA_INSTANCE}`
/** For each library, the variables that keep it from calling other servers, or from keeping state between tests. */
const libraries: readonly (readonly [RegExp, Readonly<Record<string, string>>])[] = [
  [/spring-boot-docker-compose/, { SPRING_DOCKER_COMPOSE_ENABLED: 'false' }],
  [/eureka-client/, { EUREKA_CLIENT_ENABLED: 'false' }],
  [/opentelemetry(?!\.io)/, { OTEL_SDK_DISABLED: 'true' }],
  [/@EnableKafkaStreams/, { SPRING_KAFKA_STREAMS_STATE_DIR: STATE_FOLDER }],
]
/** Such a host is that of a container, even if the project has no compose file. */
const USUAL_CONTAINER = /^(kafka|broker|db|database|postgres(ql)?|mysql|redis|mongo(db)?)$/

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
  /** The addresses that are no alternatives. */
  readonly #byKind: ReadonlyMap<string, readonly NamedAddress[]>
  /** The kinds of server for which the program has a variable. */
  readonly #variableKinds: ReadonlySet<string>
  readonly #logins: Logins
  /** The servers under their names, their targets, and the kinds and hosts of their URLs. */
  readonly #known = new Map<string, Server>()
  readonly #preferred: ReadonlyMap<string | undefined, Setting>

  constructor(survey: Survey) {
    this.#survey = survey
    const { settings, alternatives } = survey
    const likely = survey.addresses.filter(({ setting }) => !setting.isAlternative)
    this.#byKind = Map.groupBy(likely, ({ kind }) => kind)
    this.#preferred = new Map(settings.filter(({ value }) => value !== '').map((each) => [each.variable, each]))
    this.#variableKinds = new Set(likely.flatMap(({ kind, setting }) => (setting.variable === undefined ? [] : kind)))
    this.#logins = new Logins(survey, (setting, value) => this.#set(setting, value))
    this.obstacles = [...survey.problems]
    for (const setting of [...settings, ...alternatives]) {
      if (setting.isPassed && setting.value !== '') this.#set(setting, setting.value)
      if (/security_protocol$/.test(snakeCase(setting.name))) this.#set(setting, 'PLAINTEXT')
      if (survey.program.bindsVariables && /state_(store_)?dir(ectory)?$/.test(snakeCase(setting.name)))
        this.#set(setting, STATE_FOLDER)
    }
    for (const [pattern, variables] of libraries)
      if (pattern.test(survey.text)) for (const [name, value] of Object.entries(variables)) this.values.set(name, value)
    // A URL tells more than a host, which may only be a part of it.
    for (const address of likely.toSorted((a, b) => b.template.length - a.template.length)) {
      if (address.setting.variable === undefined) this.#meet(address)
      else this.#redirect(this.#withDefault(address))
    }
    for (const address of survey.addresses) if (address.setting.isAlternative) this.#ruleOut(address)
    for (const setting of alternatives) if (remoteHostsIn(setting).length > 0) this.#pin(setting)
    this.#completeLists()
    this.#findObstacles()
    // That is the default of most clients. Spring Boot and Quarkus read the variables that samsa always sets.
    if (!survey.program.bindsVariables && !this.#byKind.has('kafka')) this.port = kinds.kafka.port
  }

  #set({ name, variable, isJsonList }: Setting, value: string): void {
    if (variable === undefined) return
    const keys = [...this.#survey.settings, ...this.#survey.alternatives].filter((each) => each.variable === variable)
    for (const each of [{ name }, ...keys].flatMap((key) => spellingsOf(variable, key.name)))
      this.values.set(each, isJsonList && !value.startsWith('[') ? JSON.stringify(value.split(',')) : value)
  }

  /** An address of another profile or file must not take effect, in case that is the one which the program takes. */
  #ruleOut(address: NamedAddress): void {
    const { setting, kind, host } = address
    if (setting.variable === undefined || (kind === 'other' && isLoopback(host))) return
    this.#pin(setting)
    if (!this.values.has(setting.variable)) this.#redirect(address)
  }

  /** Passes the preferred value of a variable, so that no alternative wins. */
  #pin({ variable }: Setting): void {
    const preferred = this.#preferred.get(variable)
    if (variable !== undefined && preferred !== undefined && !this.values.has(variable))
      this.#set(preferred, preferred.value)
  }

  #completeLists(): void {
    const all = [...this.#survey.settings, ...this.#survey.alternatives].filter(({ list }) => list !== undefined)
    const isSet = ({ variable = '' }: Setting) => this.values.has(variable)
    for (const fields of Map.groupBy(all, ({ list }) => list).values())
      if (fields.some(isSet)) for (const field of fields) if (!isSet(field)) this.#set(field, field.value)
  }

  #findObstacles(): void {
    const { settings, alternatives, addresses, containerHosts } = this.#survey
    const named = new Set<string>()
    const known = new Map(addresses.map((address) => [address.setting, address]))
    for (const setting of new Set([...settings, ...alternatives, ...known.keys()])) {
      const address = known.get(setting)
      // Code has many texts that are no addresses, so only those count that a pattern has taken for one.
      if (address === undefined && setting.variable === undefined && CODE_FILE.test(setting.file)) continue
      const passed = this.values.get(setting.variable ?? '')
      const own = passed === undefined && address !== undefined && !isLoopback(address.host) ? [address] : []
      const hosts = [...own, ...remoteHostsIn({ name: setting.name, value: passed ?? setting.value })]
      for (const { host, port } of hosts) {
        if (named.has(`${setting.file} ${host}`)) continue
        const owner = CODE_FILE.test(setting.file) ? '' : `${setting.name} in `
        const where = `${owner}${portablePath(setting.file)} names ${host}${port === undefined ? '' : `:${port}`}`
        const isContainer = containerHosts.has(host) || USUAL_CONTAINER.test(host)
        if (isContainer && (setting.isAlternative || setting.isUnread)) continue
        if (isContainer && address !== undefined && this.#mayBeDefault(address))
          this.notes.push(`${portablePath(setting.file)} names ${host}. Check that the variables in env replace it.`)
        else {
          named.add(`${setting.file} ${host}`)
          this.obstacles.push(`${where}, which samsa cannot redirect`)
        }
      }
    }
  }

  /** Whether a fixed address may be the default of a variable, in a form that no pattern knows. */
  #mayBeDefault({ kind, setting }: NamedAddress): boolean {
    return kind !== 'other' && !setting.beatsVariables && this.#variableKinds.has(kind)
  }

  /** A variable that nothing sets usually replaces an address in a file. */
  #withDefault(address: NamedAddress): NamedAddress {
    const { setting, portSetting, kind, template } = address
    if (setting.value !== '') return address
    const fixed = this.#byKind
      .get(kind)!
      .find(
        (other) =>
          other.setting.variable === undefined && (other.template === '{@.host}') === (template === '{@.host}'),
      )
    return fixed !== undefined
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
        ? `jdbc:postgresql://{@}/${this.#logins.of(address).dbname}`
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

  /** Takes the port of an address on this machine that only an edit changes. */
  #meet(address: NamedAddress): void {
    if (isLoopback(address.host) && (address.kind === 'kafka' || !this.#mayBeDefault(address))) this.#takePort(address)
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
    const reason = setting.isAlternative
      ? `Only a profile or a file that does not seem to be chosen sets ${setting.name}`
      : `${this.#survey.program.name} does not seem to use ${setting.name}`
    this.notes.push(`${reason}, so that is no dependency.`)
  }

  #serverLike({ template, kind, host }: NamedAddress): Server | undefined {
    return template === '{@.host}' && kind !== 'other' ? this.#known.get(`host ${kind} ${host}`) : undefined
  }

  #serverFor(address: NamedAddress, isFixed: boolean): Server {
    const { kind, host, container, setting } = address
    const usual =
      (isLoopback(host) ? undefined : container?.ports.find(({ target }) => target === address.port)?.published) ??
      address.port
    const port = usual < 1024 || (isFixed && usual === address.port) ? (usual % 50_000) + PORT_SHIFT : usual
    const target = kind === 'postgres' ? this.#urlOf(address, `127.0.0.1:${port}`) : `127.0.0.1:${port}`
    const words =
      kind === 'other'
        ? snakeCase(setting.name)
            .replace(/^[\d_]+|(_base)?_(ur[il]|host|endpoint|addr\w*)$/g, '')
            .slice(0, 36) || 'server'
        : kind
    // Under such a name, the address would be hidden as a secret. The other two are taken.
    const title = isSecretName(words) || /^(bootstrap|n)$/.test(words) ? 'server' : words
    const name = isFixed
      ? String(address.port)
      : this.#known.has(`name ${title}`)
        ? `${title}${this.servers.length + 1}`
        : title
    const known = this.#known.get(isFixed ? `name ${name}` : `target ${target}`)
    if (known !== undefined) return known
    const server = { name, target, port, address }
    const ofHost = address.template === '{@.host}' ? [] : [`host ${kind} ${host}`]
    for (const key of [`name ${name}`, `target ${target}`, ...ofHost])
      this.#known.getOrInsertComputed(key, () => server)
    this.servers.push(server)
    return server
  }

  #urlOf(address: NamedAddress, endpoint: string): string {
    const { user, password, dbname } = this.#logins.of(address)
    return `postgresql://${user}${password && `:${password}`}@${endpoint}/${dbname}`
  }
}
