import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { scramUsers } from '../../../../src/cli/broker/scram-option.ts'
import { configured } from '../../../../src/cli/configuration/configured.ts'
import { LOGIN_MODULES } from '../../../../src/wire/sasl/login-modules.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-jaas-'))
afterAll(() => rmSync(folder, { recursive: true }))

describe('the JAAS file', () => {
  const path = join(folder, 'broker jaas.conf')
  const text = `KafkaServer {\r\n  ${LOGIN_MODULES.PLAIN} required\r\n  user_alice="secret";\r\n};\r\n`
  const set = {
    listeners: 'SASL_PLAINTEXT://:9092',
    'security.inter.broker.protocol': 'SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
  }
  const inVariable = { KAFKA_OPTS: `-Xmx1g -Djava.security.auth.login.config="${path}" -Da=b` }

  it('is named by KAFKA_OPTS or by a setting', () => {
    writeFileSync(path, `\ufeff${text}`, 'utf16le')
    const expected = { ...set, 'internal.sasl.jaas.file': text }
    expect(configured({ set, env: true }, inVariable).set).toEqual(expected)
    expect(configured({ set: { ...set, 'java.security.auth.login.config': path } }, {}).set).toEqual(expected)
  })

  it('does not reach a local cluster with only PLAINTEXT listeners, and neither do other secrets', () => {
    writeFileSync(path, text)
    const secrets = { 'listener.name.a.plain.sasl.jaas.config': 'secret', 'ssl.key.password': 'secret' }
    expect(configured({ set: secrets, env: true, brokers: 3 }, inVariable).set).toEqual({})
  })

  it('must have credentials for the node itself if that is to create topics', () => {
    writeFileSync(path, text)
    expect(() => configured({ set, env: true, topic: { a: {} } }, inVariable)).toThrow('must log in to its listener')
  })

  it('is needed to start a node with PLAIN, but not to format it', () => {
    expect(() => configured({ set }, inVariable)).toThrow('PLAIN on listener SASL_PLAINTEXT has no login module')
    expect(configured({ set }, {}, { checksSasl: false }).set).toEqual(set)
  })

  it('is named with the line if it is malformed, and with its origin if it is missing', () => {
    writeFileSync(path, text.replace('"secret";', '"secret;'))
    expect(() => configured({ set, env: true }, inVariable)).toThrow(`${path}, line 3: option 1`)
    rmSync(path)
    expect(() => configured({ set, env: true }, inVariable)).toThrow('it is the JAAS file that KAFKA_OPTS names')
  })
})

describe('--add-scram', () => {
  it('takes the syntax of the storage tool, and commas in quotes', () => {
    expect(scramUsers(['SCRAM-SHA-512=[name=a,password="b,c=d",iterations=8192,salt=AQI=]'])).toEqual([
      { mechanism: 'SCRAM-SHA-512', name: 'a', password: 'b,c=d', iterations: 8192, salt: Uint8Array.of(1, 2) },
    ])
  })

  it.each([
    ['name=a,password=hidden', 'not of the form'],
    ['SCRAM-SHA-1=[name=a,password=hidden]', 'the mechanism must be'],
    ['SCRAM-SHA-256=[password=hidden]', 'a name is required'],
    ['SCRAM-SHA-256=[name=a]', 'a password, or'],
    ['SCRAM-SHA-256=[name=a,password=top,hidden]', 'needs double quotes'],
    ['SCRAM-SHA-256=[name=a,password=top,hidden=1]', 'the keys are'],
    ['SCRAM-SHA-256=[name=a,password=hidden,iterations=100]', 'from 4096 to 16384'],
    ['SCRAM-SHA-256=[name=a,saltedpassword=hidden,salt=AQI=]', 'has 32 bytes'],
  ])('refuses %s without quoting it', (value, problem) => {
    expect(() => scramUsers([value])).toThrow(problem)
    expect(() => scramUsers([value])).not.toThrow('hidden')
  })
})
