/**
 * The doctor at the ports of Apache Kafka's broker: plaintext, SASL, TLS with and without certificates of clients, a controller's,
 * and one that advertises a name from inside a container. Runs where SAMSA_APACHE_KAFKA names a script that runs Apache's.
 */

import { describe, expect, it } from 'vitest'
import { checkCluster } from '../../src/verify/doctor/check-cluster.ts'
import { Deadline } from '../../src/verify/doctor/deadline.ts'
import { lineOf } from '../../src/verify/doctor/finding.ts'
import { selfSigned } from '../support/certificate.ts'
import { apacheKafka } from '../support/processes/commands.ts'
import { freePort } from '../support/processes/free-port.ts'
import { startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const { folder, afterwards } = inTests()

/** Of the broker's listeners beside the plaintext one. */
const protocols = { INSIDE: 'PLAINTEXT', LOGIN: 'SASL_PLAINTEXT', SECURE: 'SSL', MUTUAL: 'SSL' } as const
type Listener = keyof typeof protocols

function settingsOf(port: number, ports: ReadonlyMap<Listener, number>): Readonly<Record<string, string>> {
  const { key, cert } = selfSigned()
  const others = [...ports].map(([name, own]) => `${name}://127.0.0.1:${own}`)
  const advertised = others.map((each) => (each.startsWith('INSIDE') ? 'INSIDE://broker:29092' : each))
  const map = Object.entries({ CONTROLLER: 'PLAINTEXT', PLAINTEXT: 'PLAINTEXT', ...protocols })
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="secret";'
  const inOneLine = (pem: string): string => pem.trim().replaceAll('\n', '\\n')
  const own = [`PLAINTEXT://127.0.0.1:${port}`]
  return {
    listeners: [...own, `CONTROLLER://127.0.0.1:${port + 1000}`, ...others].join(),
    'advertised.listeners': [...own, ...advertised].join(),
    'listener.security.protocol.map': map.map((pair) => pair.join(':')).join(),
    'listener.name.login.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.login.plain.sasl.jaas.config': login,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': inOneLine(key),
    'ssl.keystore.certificate.chain': inOneLine(cert),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': inOneLine(cert),
    'listener.name.mutual.ssl.client.auth': 'required',
  }
}

describe.skipIf(apacheKafka === undefined)(
  'with Apache Kafka (set SAMSA_APACHE_KAFKA to the script that runs it)',
  () => {
    it('each of its ports is distinguished from the others', async () => {
      const ports = new Map<Listener, number>()
      for (const name of Object.keys(protocols) as Listener[]) ports.set(name, await freePort())
      const apache = await startApache(folder(), afterwards, (port) => settingsOf(port, ports))
      const lookUp = async (name: string) => {
        if (name !== '127.0.0.1') throw new Error(`${name} is not known here`)
        return [{ address: name, family: 4 }]
      }
      const examine = async (port: number): Promise<readonly string[]> =>
        (await checkCluster({ host: '127.0.0.1', port }, { lookUp, deadline: new Deadline(60_000) })).map(lineOf)

      expect(await examine(apache.port)).toEqual([
        expect.stringMatching(/^ok .* a Kafka broker of cluster .* responds, in plaintext$/),
        expect.stringMatching(/^ok .*broker 1: .*which works from here/),
        expect.stringMatching(/^ok .*partitions: there are none yet/),
        expect.stringMatching(/^ok .*controller: node 1 is active/),
        expect.stringMatching(/^ok .*clock: /),
      ])
      const [, inside] = await examine(ports.get('INSIDE')!)
      expect(inside).toMatch(/^wrong .*advertises broker:29092; this machine cannot resolve the name "broker"; set adv/)
      expect(await examine(ports.get('LOGIN')!)).toEqual([
        expect.stringMatching(/^wrong .*log in with SASL \(PLAIN\);/),
      ])
      const [secure, ...behind] = await examine(ports.get('SECURE')!)
      expect(secure).toMatch(/^note .*with TLS and a certificate that this machine does not trust/)
      expect(behind.every((line) => line.startsWith('ok '))).toBe(true)
      expect(await examine(ports.get('MUTUAL')!)).toEqual([expect.stringMatching(/^wrong .*it expects TLS, /)])
      expect(await examine(apache.port + 1000)).toEqual([expect.stringMatching(/^wrong .*the port of a controller/)])
      await apache.end('SIGTERM')
    }, 300_000)
  },
)
