import { expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { clusterPlace } from '../../../../src/broker/config/cluster-settings.ts'
import { openListenerWarnings } from '../../../../src/cli/broker/listener-checks.ts'

it('warns of each listener beyond loopback that does not authenticate its clients', () => {
  const settings = new BrokerSettings({
    listeners: 'PLAINTEXT://127.0.0.1:1,OPEN://:2,SSL://10.0.0.1:3,MUTUAL://:4,LOGIN://:5,CONTROLLER://kafka:6',
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,OPEN:PLAINTEXT,SSL:SSL,MUTUAL:SSL,LOGIN:SASL_SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.location': 'broker.p12',
    'ssl.client.auth': 'requested',
    'listener.name.mutual.ssl.client.auth': 'required',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  })
  expect(openListenerWarnings(clusterPlace(settings).listeners).map((line) => line.split(' has no auth')[0])).toEqual([
    'listener OPEN at all addresses',
    'listener SSL at 10.0.0.1',
    'listener CONTROLLER at kafka',
  ])
})
