import { expect, it } from 'vitest'
import type { SaslMechanism } from '../../../../src/wire/sasl/client-sasl.ts'
import { type LoginModule, parseJaasFile, parseLoginModule } from '../../../../src/wire/sasl/jaas.ts'
import { credentialsOf, LOGIN_MODULES } from '../../../../src/wire/sasl/login-modules.ts'

it('a login module has words, both kinds of quotes, escapes and comments', () => {
  const text = String.raw`a.B REQUIRED /* c */ user_a-b = word b='x;"y' "user_c@d"="\"\\\101//" // c
    empty="";`
  const options = { 'user_a-b': 'word', b: 'x;"y', 'user_c@d': '"\\A//', empty: '' }
  expect(parseLoginModule(text)).toEqual({ className: 'a.B', options: new Map(Object.entries(options)) })
})

it.each(['\n', '\r\n', '\r'])('a file with a byte-order mark and the line end %j has sections', (end) => {
  const lines = ['\ufeff// users', 'KafkaServer {', ' a.B required', ' a="1";', ' a.C optional;', '};', 'Client { };']
  expect(parseJaasFile(lines.join(end))).toMatchObject(
    new Map([
      ['KafkaServer', [expect.objectContaining({ className: 'a.B' }), expect.objectContaining({ className: 'a.C' })]],
      ['Client', []],
    ]),
  )
})

it.each([
  ['a.B required password="secret";', 'line 1: expected a section'],
  ['A {\n a.B password="secret"; };', 'line 2: expected "required"'],
  ['A {\n a.B required\n password="secret"\n};', 'must end with a semicolon'],
  ['A {\n a.B required\n password="secret;\n};', 'line 3: option 1'],
  ['A { a.B required password="secret"; }', 'must end with };'],
  ['A { };\n# secret', 'line 2: a comment starts with //'],
  ['A { }; A { };', 'the same name'],
])('the error for %j does not quote it', (text, problem) => {
  expect(parseJaasFile(text)).toContain(problem)
  expect(parseJaasFile(text)).not.toContain('secret')
})

const clientSaslOf = (mechanism: SaslMechanism, jaas: string) =>
  credentialsOf(mechanism, parseLoginModule(jaas) as LoginModule)

it("a Java client's properties give its credentials", () => {
  expect(
    clientSaslOf('SCRAM-SHA-512', `${LOGIN_MODULES['SCRAM-SHA-512']} required username="a" password="b";`),
  ).toEqual({
    mechanism: 'SCRAM-SHA-512',
    username: 'a',
    password: 'b',
  })
  const options = 'StringClaim_sub="a" ListClaim_scope="|r|w" NumberClaim_n="1" Extension_id="7" LifetimeSeconds="60"'
  const jaas = `${LOGIN_MODULES.OAUTHBEARER} required ${options.replace(/(^| )/g, ' unsecuredLogin')};`
  expect(clientSaslOf('OAUTHBEARER', jaas)).toEqual({
    mechanism: 'OAUTHBEARER',
    unsecuredClaims: { sub: 'a', scope: ['r', 'w'], n: 1 },
    lifetimeSeconds: 60,
    extensions: { id: '7' },
  })
})

it.each([
  ['PLAIN', `${LOGIN_MODULES.PLAIN} required username="a";`, 'needs the options'],
  ['SCRAM-SHA-256', `${LOGIN_MODULES['SCRAM-SHA-256']} required tokenauth="true";`, 'delegation tokens'],
  ['OAUTHBEARER', `${LOGIN_MODULES.OAUTHBEARER} required clientId="a";`, 'a node does not fetch tokens'],
] as const)('the mechanism %s with %s is refused', (mechanism, jaas, problem) => {
  expect(clientSaslOf(mechanism, jaas)).toContain(problem)
})
