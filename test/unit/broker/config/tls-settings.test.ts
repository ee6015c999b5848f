/** What the `ssl.*` settings mean for each listener, and how certificates become user names. */

import { describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { clusterPlace } from '../../../../src/broker/config/cluster-settings.ts'
import { describeBroker } from '../../../../src/broker/config/describe-settings.ts'
import { parseMappingRules } from '../../../../src/broker/config/principal-mapping.ts'
import { listenerTls } from '../../../../src/broker/config/tls-options.ts'

const settings = new BrokerSettings({
  'ssl.keystore.location': 'all.p12',
  'ssl.keystore.password': 'first secret',
  'ssl.client.auth': 'REQUIRED',
  'listener.name.inner.ssl.keystore.location': 'inner.p12',
  'listener.name.inner.ssl.key.password': 'second secret',
  'listener.name.inner.ssl.client.auth': 'requested',
  'listener.name.inner.ssl.endpoint.identification.algorithm': '',
})

describe('the TLS settings', () => {
  it("with a listener's prefix override the general ones", () => {
    expect(listenerTls(settings, 'OUTER', 'SSL')).toEqual({
      keyStore: { location: 'all.p12', password: 'first secret' },
      protocols: ['TLSv1.2', 'TLSv1.3'],
      verifiesHostName: true,
      clientAuth: 'required',
    })
    expect(listenerTls(settings, 'INNER', 'SSL')).toMatchObject({
      keyStore: { location: 'inner.p12', password: 'first secret' },
      keyPassword: 'second secret',
      verifiesHostName: false,
      clientAuth: 'requested',
    })
    expect(listenerTls(settings, 'OUTER', 'SASL_PLAINTEXT')).toBeUndefined()
  })

  it('ask for certificates on a SASL_SSL listener only with its prefix', () => {
    expect(listenerTls(settings, 'OUTER', 'SASL_SSL')?.clientAuth).toBe('none')
    expect(listenerTls(settings, 'INNER', 'SASL_SSL')?.clientAuth).toBe('requested')
  })

  it('are described without their secrets', () => {
    const described = describeBroker(settings)
    expect(JSON.stringify(described)).not.toMatch(/(first|second) secret/)
    for (const name of ['ssl.keystore.password', 'listener.name.inner.ssl.key.password']) {
      expect(described).toContainEqual(expect.objectContaining({ name, value: null, isSensitive: true, source: 4 }))
    }
  })

  it('apply to a controller listener that is not in listeners, and to connections to it', () => {
    const { listeners } = clusterPlace(
      new BrokerSettings({
        'controller.quorum.voters': '1@host:9093',
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SSL',
        'listener.name.controller.ssl.keystore.location': 'controller.p12',
      }),
    )
    expect(listeners.controller[0]?.tls?.keyStore).toEqual({ location: 'controller.p12' })
    expect(listeners.security.toControllers.tls?.keyStore).toEqual({ location: 'controller.p12' })
    expect(listeners.security.toBrokers).toEqual({})
  })
})

describe('principal mapping rules', () => {
  const subject = 'CN=Alice\\, Jr,OU=Service/Users,O=Example'

  it.each([
    ['DEFAULT', subject],
    ['RULE:^CN=(.*?),OU=.*$/$1/', 'Alice\\, Jr'],
    ['RULE:^CN=(\\w+).*OU=Service\\/(\\w+),.*$/$1@$2/L', 'alice@users'],
    ['RULE:^CN=(\\w+).*$/$1/U, DEFAULT', 'ALICE'],
    [`RULE:^CN=Bob,.*$/bob/,\n  RULE:(?i)^cn=(?<name>alice).*/\${name}\\$$4/`, 'Alice$$4'],
    ['RULE:^CN=Bob,.*$/bob/,DEFAULT', subject],
    ['RULE:CN=Alice/alice/', undefined],
    ['', undefined],
  ])('%s gives %s', (rules, name) => {
    const mapping = parseMappingRules(rules)
    expect(typeof mapping === 'string' ? mapping : mapping(subject)).toBe(name)
  })

  it.each([
    ['default', /neither DEFAULT nor/],
    ['RULE:^CN=(.*)$/$1', /neither DEFAULT nor/],
    ['RULE:(/x/', /not a valid regular expression/],
    ['RULE:CN=(\\p{L}+)/$1/', /\\p in the pattern/],
  ])('%s is refused', (rules, problem) => {
    expect(parseMappingRules(rules)).toMatch(problem)
  })
})
