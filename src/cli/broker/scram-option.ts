/** The value of `samsa format --add-scram`, in the syntax of Kafka's storage tool: `SCRAM-SHA-256=[name=alice,password=secret]`. */

import { type ScramUser, scramUserProblem } from '../../broker/controller/scram-credentials.ts'
import type { ScramMechanism } from '../../wire/sasl/client-sasl.ts'
import { fromBase64 } from '../../wire/sasl/text.ts'
import { wrongUsage } from '../command-error.ts'

const KEYS = ['name', 'password', 'iterations', 'salt', 'saltedpassword']
const EXAMPLE = "'SCRAM-SHA-256=[name=alice,password=secret]'"

/** Parses the values of the option. @throws {CommandError} that does not quote them, because they have passwords. */
export function scramUsers(values: readonly string[]): readonly ScramUser[] {
  return values.map((value, index) => {
    const user = parseUser(value)
    const problem = typeof user === 'string' ? user : scramUserProblem(user)
    if (typeof user !== 'string' && problem === undefined) return user
    throw wrongUsage(
      `--add-scram${values.length > 1 ? ` number ${index + 1}` : ''}: ${problem}; write it as ${EXAMPLE}`,
    )
  })
}

/** Unlike in Kafka, a quoted value may contain commas. */
const FIELD = /\s*([a-z]+)=(?:"(.*?)"|([^,]*))(?:,|$)/gy

function parseUser(value: string): ScramUser | string {
  const [, mechanism, list] = /^([^=]*)=\[(.*)\]$/.exec(value.trim()) ?? []
  if (list === undefined) return 'it is not of the form MECHANISM=[KEY=VALUE,…]'
  const matches = [...list.matchAll(FIELD)]
  const fields = new Map(matches.map(([, key, quoted, plain]) => [key!, quoted ?? plain!]))
  if (matches.map(([whole]) => whole).join('') !== list || [...fields.keys()].some((key) => !KEYS.includes(key))) {
    return `the keys are ${KEYS.join(', ')}, and a value with a comma needs double quotes`
  }
  const password = fields.get('password')
  const iterations = fields.get('iterations')
  const [salt, saltedPassword] = ['salt', 'saltedpassword'].map((key) => fromBase64(fields.get(key) ?? ''))
  if (salt === undefined || saltedPassword === undefined) return 'salt and saltedpassword must be base64'
  return {
    mechanism: mechanism as ScramMechanism,
    name: fields.get('name') ?? '',
    ...(password === undefined ? {} : { password }),
    ...(iterations === undefined ? {} : { iterations: Number(iterations) }),
    ...(salt.length === 0 ? {} : { salt }),
    ...(saltedPassword.length === 0 ? {} : { saltedPassword }),
  }
}
