import { expect, it } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'
import { scrape } from '../support/scrape.ts'

const samsa = samsaInTests()
const SECRET = 'correct-horse'
const sasl = {
  listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
  'inter.broker.listener.name': 'SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="${SECRET}" user_admin="${SECRET}";`,
}

it('samsa up serves metrics on loopback without secrets, refuses a port that is taken, and stops cleanly', async () => {
  const settings = Object.entries(sasl).flatMap(([name, value]) => ['--set', `${name}=${value}`])
  const broker = samsa.start(['up', '--metrics-port', '0', ...settings])
  await broker.says(/^ready/)
  const [, url, port] = /metrics at (http:\/\/127\.0\.0\.1:(\d+)\/metrics)/.exec(broker.stderr)!
  const values = await scrape(url!)
  expect(values.get('kafka_server_socket_server_metrics_failed_authentication_total')).toBe(0)
  expect([...values.keys()].join()).not.toContain(SECRET)

  const second = await samsa.run('up', '--port', '0', '--dir', 'other', '--metrics-port', port!)
  expect(second.code).not.toBe(0)
  expect(second.stderr).toMatch(/another program is already listening there; choose another port with --metrics-port/)

  broker.child.kill('SIGTERM')
  expect((await broker.ended).code).toBe(0)
})
