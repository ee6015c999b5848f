/** The user, the password and the database with which a program connects to PostgreSQL at an address. */

import { type Setting, snakeCase } from '../../../project/settings/setting.ts'
import { kinds, NAMES_DATABASE, type NamedAddress } from './addresses.ts'
import type { Survey } from './survey.ts'

type Part = keyof typeof parts

/** For each part of a login: the end of its setting's name, and its variable in the image of PostgreSQL. */
const parts = {
  user: [/user(_?name)?$/, 'POSTGRES_USER'],
  password: [/(pass(word|wd)?|pwd)$/, 'POSTGRES_PASSWORD'],
  dbname: [/(db|database|(db|database|postgres|pg)_?name)$/, 'POSTGRES_DB'],
} as const
/** The scope of the settings that are named after a database. */
const OF_DATABASE = '*'

export class Logins {
  readonly #survey: Survey
  readonly #onUnset: (setting: Setting, value: string) => void
  /** By the part, the file or nothing, and the first words of the name. Those with a value come first. */
  readonly #settings = new Map<string, Setting[]>()

  /** `onUnset` is called if the program reads a part that nothing sets, and the value is known from elsewhere. */
  constructor(survey: Survey, onUnset: (setting: Setting, value: string) => void) {
    this.#survey = survey
    this.#onUnset = onUnset
    const all = [...survey.settings, ...survey.alternatives].filter(({ value }) => !value.includes('://'))
    for (const setting of all.toSorted((a, b) => Number(a.value === '') - Number(b.value === ''))) {
      const name = snakeCase(setting.name)
      const isOfDatabase =
        (NAMES_DATABASE.test(name) || kinds.postgres.words.test(name)) && !/redis|mongo|pgadmin/.test(name)
      const stems = [...name.matchAll(/^|(?<=_)/g)].map(({ index }) => name.slice(0, index))
      const named = isOfDatabase ? [OF_DATABASE] : []
      const scopes = [
        ...[...stems, ...named].map((stem) => `${setting.file} ${stem}`),
        ...(setting.isAlternative ? [] : [...stems.slice(1), ...named]),
      ]
      for (const [part, [ending]] of Object.entries(parts))
        if (ending.test(name))
          for (const scope of scopes) this.#settings.getOrInsert(`${part} ${scope}`, []).push(setting)
    }
  }

  /** Each part comes from the address, from another setting, or from the container. It is escaped for a URL. */
  of({ template, setting, container = this.#survey.postgres }: NamedAddress): Readonly<Record<Part, string>> {
    const inUrl = /\/\/(?:(?<user>[^:/]*)(?::(?<password>[^/]*))?@)?\{@\}\/?(?<dbname>[\w%.-]*)/.exec(template)?.groups
    const stem = snakeCase(setting.name).replace(/[a-z\d]+$/, '')
    const inFile = `${setting.file} ${stem}`
    const scopes =
      setting.variable === undefined ? [inFile] : setting.isAlternative && stem !== '' ? [stem, inFile] : [stem]
    const partOf = (part: Part, otherwise: string) => {
      const inline = new RegExp(`\\b${part}=([^\\s&]+)`).exec(template)?.[1]
      const all = [...scopes, OF_DATABASE, `${setting.file} ${OF_DATABASE}`].flatMap(
        (scope) => this.#settings.get(`${part} ${scope}`)?.[0] ?? [],
      )
      const own = all.find(({ value }) => value !== '') ?? all[0]
      const value = spelledOut(inline) || own?.value || container?.env[parts[part][1]] || otherwise
      if (own?.value === '' && value !== '') this.#onUnset(own, value)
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
