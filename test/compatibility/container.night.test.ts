/**
 * The container image and its compose file, run without Docker: what the container would run is started on a machine called
 * `broker`, and used from another. The machines are network namespaces; where none can be made this is skipped.
 */

import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { isInstalled } from '../support/processes/commands.ts'
import { root } from '../support/processes/packed.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { type Container, containerWithData } from './container.ts'
import { type Machine, twoMachines, whyNoMachines } from './two-machines.ts'

const missing = whyNoMachines() ?? (isInstalled('kcat') ? undefined : 'kcat is not installed')
const { path } = samsaInTests()

describe.skipIf(missing !== undefined)(`a container (skipped without root, ip and kcat: ${missing})`, () => {
  let machines: Readonly<Record<'broker' | 'shop', Machine>>
  let container: Container
  beforeEach(async () => {
    machines = await twoMachines('broker', 'shop')
    container = containerWithData(path('data'))
  })

  const start = (service?: string, more: Readonly<Record<string, string>> = {}) => {
    const [command, ...args] = container.entrypoint
    return machines.broker.start(command!, args, { ...container.variables(service), ...more })
  }
  const isHealthy = (service?: string, more: Readonly<Record<string, string>> = {}) => {
    const [command, ...args] = container.healthCheck
    return machines.broker.run(command!, args, { env: { ...container.variables(service), ...more } }).then(
      () => true,
      () => false,
    )
  }
  const produce = (machine: Machine, address: string, value: string) =>
    machine.run('kcat', ['-b', address, '-P', '-t', 'orders'], { input: `${value}\n` })
  const values = (machine: Machine, address: string) =>
    machine.run('kcat', ['-b', address, '-C', '-t', 'orders', '-e', '-q'])

  it('of the compose file serves other containers and its host, and keeps its data', async () => {
    const { broker, shop } = machines
    expect(await isHealthy('broker')).toBe(false)
    const first = start('broker')
    await first.says(/^ready /m)
    expect(await isHealthy('broker')).toBe(true)
    await produce(shop, 'broker:29092', 'from a container')
    // As the host does, whose port is mapped.
    await produce(broker, 'localhost:9092', 'from the host')
    first.child.kill('SIGTERM')
    expect(await once(first.child, 'close')).toEqual([0, null])

    await start('broker').says(/^ready /m)
    expect(await values(shop, 'broker:29092')).toBe('from a container\nfrom the host\n')
  })

  it('that has only advertised listeners listens at their ports', async () => {
    const told = {
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://broker:29092,PLAINTEXT_HOST://localhost:9092',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
    }
    await start(undefined, told).says(/^ready broker:29092$/m)
    expect(await isHealthy(undefined, told)).toBe(true)
    await produce(machines.shop, 'broker:29092', 'o-1')
    expect(await values(machines.broker, 'localhost:9092')).toBe('o-1\n')
  })

  it('of the Testcontainers recipe advertises the mapped port, and serves the control API with its token', async () => {
    const { broker, shop } = machines
    const recipe = readFileSync(join(root, 'examples/control/java/SamsaContainer.java'), 'utf8')
    const script = recipe
      .split('"""')[1]!
      .replaceAll('/tmp/advertised', path('advertised'))
      .replace('/opt/samsa/', root)
    const variables = { ...container.variables(undefined), SAMSA_CONTROL_TOKEN: 'secret' }
    const running = broker.start('sh', ['-c', script], variables)
    const mapping = `net.createServer((from) => stream.pipeline(from, net.connect(9092, 'broker'), from, () => {}))
      .listen(32768, '127.0.0.1', () => console.log('mapped'))`
    await shop.start(process.execPath, ['-e', mapping]).says(/mapped/)
    writeFileSync(path('advertised'), 'localhost:32768')
    await running.says(/^ready localhost:32768$/m)
    const call = (method: string, route: string, token = 'secret') => {
      const options = JSON.stringify({ method, headers: { authorization: `Bearer ${token}` } })
      return shop.run(process.execPath, [
        '-e',
        `http.get('http://broker:9090/v1/${route}', ${options}, (got) => got.pipe(process.stdout))`,
      ])
    }
    expect(await call('POST', 'reset', 'wrong')).toContain('SAMSA_CONTROL_TOKEN')
    expect(await call('POST', 'reset')).toBe('{}\n')
    await produce(shop, 'localhost:32768', 'o-1')
    expect(await call('GET', 'topics/orders/records')).toContain('"value":"o-1"')
    expect(await isHealthy(undefined, variables)).toBe(true)
  })

  it('without any variable is reached at the port that is mapped', async () => {
    await start().says(/^ready localhost:9092$/m)
    expect(await isHealthy()).toBe(true)
    await produce(machines.broker, 'localhost:9092', 'o-1')
    expect(await values(machines.broker, 'localhost:9092')).toBe('o-1\n')
  })
})
