/**
 * Kafka's config providers (KIP-421), which replace `${PROVIDER:KEY}` and `${PROVIDER:PATH:KEY}` in a value with an
 * environment variable, a property of a file, or the content of a file.
 *
 * Kafka leaves a reference that it cannot resolve in the value, where it shows up as a wrong password. Here it is an error.
 * A replacement is not searched for further references.
 */

import { basename, isAbsolute, join, relative, sep } from 'node:path'
import { printable } from '../../render/printable.ts'
import { re2Patterns } from '../../world/re2-patterns.ts'
import { CommandError, wrongUsage } from '../command-error.ts'
import { sayLogLine } from '../process/log-lines.ts'
import { readTextFile } from '../text-file.ts'
import { readPropertiesFile } from './properties-file.ts'
import type { GivenSetting, GivenSettings } from './source.ts'

/** A path may begin with a drive letter. */
const REFERENCE = /\$\{([\w.-]+):(?:((?:[A-Za-z]:[\\/])?[^{}:]*):)?([^{}]*)\}/g
const SHELL_VARIABLE = /\$\{[A-Z][A-Z\d_]*\}/

interface Lookup {
  readonly path: string
  readonly key: string
  readonly variables: NodeJS.ProcessEnv
  parameter(name: string): string | undefined
}

const PROVIDERS: ReadonlyMap<string, (lookup: Lookup) => string> = new Map([
  ['org.apache.kafka.common.config.provider.EnvVarConfigProvider', fromVariable],
  ['org.apache.kafka.common.config.provider.FileConfigProvider', fromFile],
  ['org.apache.kafka.common.config.provider.DirectoryConfigProvider', fromDirectory],
  ['io.strimzi.kafka.EnvVarConfigProvider', fromVariable],
])

/** Whether the setting declares or configures a provider. */
export function isProviderSetting(name: string): boolean {
  return /^config\.providers(\.|$)/.test(name)
}

/** The value with its references replaced, by the providers that `all` declares. @throws {CommandError} */
export function providedValue({ value, at }: GivenSetting, all: GivenSettings, variables: NodeJS.ProcessEnv): string {
  const declared = listIn(all['config.providers']?.value)
  let isLiteral = SHELL_VARIABLE.test(value)
  const replaced = value.replace(REFERENCE, (reference, provider: string, path = '', key = '') => {
    if (!declared.includes(provider)) {
      isLiteral = true
      return reference
    }
    const own = (name: string) => all[`config.providers.${provider}.${name}`]?.value.trim()
    try {
      return providerOf(provider, own('class'))({ path, key, variables, parameter: (name) => own(`param.${name}`) })
    } catch (error) {
      if (!(error instanceof CommandError)) throw error
      throw wrongUsage(printable(`${at}: cannot resolve ${reference}: ${error.message}`))
    }
  })
  // It is not shown, because it may be part of a password.
  if (isLiteral) sayLogLine('warn', `${at}: \${…} is taken literally, because it names no provider in config.providers`)
  return replaced
}

function providerOf(name: string, className: string | undefined): (lookup: Lookup) => string {
  const provider = PROVIDERS.get(className ?? '')
  if (provider !== undefined) return provider
  const problem = className
    ? `the config provider ${className} is not supported`
    : `config.providers.${name}.class is not set`
  throw wrongUsage(
    `${problem}; use org.apache.kafka.common.config.provider.EnvVarConfigProvider, FileConfigProvider or DirectoryConfigProvider`,
  )
}

function fromVariable({ path, key, variables, parameter }: Lookup): string {
  if (path !== '') throw wrongUsage('a variable has no path and no default; write only the provider and its name')
  const pattern = parameter('allowlist.pattern')
  const allowed = pattern === undefined ? undefined : re2Patterns.compile(pattern)
  if (typeof allowed === 'string') throw wrongUsage(`the provider's allowlist.pattern is invalid: ${allowed}`)
  if (allowed?.matches(key) === false) throw wrongUsage(`${key} does not match the provider's allowlist.pattern`)
  const value = variables[key]
  if (typeof value !== 'string') throw wrongUsage(`the environment variable ${key} is not set`)
  return value
}

function fromFile(lookup: Lookup): string {
  const properties = readPropertiesFile(allowedPath(lookup), 'secrets.properties')
  if (!Object.hasOwn(properties, lookup.key)) throw wrongUsage(`${lookup.path} has no property ${lookup.key}`)
  return properties[lookup.key]!.value
}

function fromDirectory(lookup: Lookup): string {
  const directory = allowedPath(lookup)
  if (basename(lookup.key) !== lookup.key) throw wrongUsage('the key must be the name of a file in that directory')
  // The final line break would end a quoted value of sasl.jaas.config.
  return readTextFile(join(directory, lookup.key), 'it must contain the value').replace(/\r?\n$/, '')
}

function allowedPath({ path, parameter }: Lookup): string {
  if (path === '') throw wrongUsage('write the provider, a path and a key, with colons between them')
  const routes = listIn(parameter('allowed.paths')).map((allowed) => relative(allowed, path))
  if (routes.length === 0 || routes.some((route) => !isAbsolute(route) && route.split(sep)[0] !== '..')) return path
  throw wrongUsage(`${path} is outside the provider's allowed.paths`)
}

function listIn(text = ''): readonly string[] {
  return text.split(',').flatMap((part) => part.trim() || [])
}
