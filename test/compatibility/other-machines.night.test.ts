/**
 * Clients on another machine, or in a container, reach a broker by the address that it advertises, while those on its own machine
 * use another. The machines are network namespaces; where none can be made this is skipped.
 */

import { fileURLToPath } from 'node:url'
import { beforeEach, describe, expect, it } from 'vitest'
import { isInstalled } from '../support/processes/commands.ts'
import { kafkaJs } from '../support/processes/npm-clients.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { type Machine, twoMachines, whyNoMachines } from './two-machines.ts'

const why = whyNoMachines()
const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url))
const folder = samsaInTests().path

const up = (machine: Machine, ...args: readonly string[]) =>
  machine.start(process.execPath, [path('../../bin/samsa.js'), 'up', '--dir', folder('data'), ...args])

/** Every value in a topic. */
const valuesIn = (machine: Machine, address: string, topic: string): Promise<string> =>
  machine.run('kcat', ['-b', address, '-C', '-t', topic, '-e', '-q'])

const missing = why ?? (isInstalled('kcat') ? undefined : 'kcat is not installed')

describe.skipIf(missing !== undefined)(`from another machine (skipped without root, ip and kcat: ${missing})`, () => {
  let machines: Readonly<Record<'server' | 'laptop', Machine>>
  beforeEach(async () => {
    machines = await twoMachines('server', 'laptop')
  })

  it('a broker is reached by its advertised address, and by another from its own machine', async () => {
    const { server, laptop } = machines
    const settings = {
      listeners: 'HERE://127.0.0.1:9092,ELSEWHERE://0.0.0.0:9094',
      'advertised.listeners': 'HERE://127.0.0.1:9092,ELSEWHERE://server:9094',
      'listener.security.protocol.map': 'HERE:PLAINTEXT,ELSEWHERE:PLAINTEXT',
      'inter.broker.listener.name': 'HERE',
    }
    const sets = Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`])
    await up(server, ...sets).says(/^ready 127\.0\.0\.1:9092$/m)
    await laptop.run('kcat', ['-b', 'server:9094', '-P', '-t', 'orders'], { input: 'from the laptop\n' })
    await server.run('kcat', ['-b', '127.0.0.1:9092', '-P', '-t', 'orders'], { input: 'from the server\n' })
    const both = 'from the laptop\nfrom the server\n'
    expect(await valuesIn(laptop, 'server:9094', 'orders')).toBe(both)
    expect(await valuesIn(server, '127.0.0.1:9092', 'orders')).toBe(both)
    // The other listener is not for it.
    await expect(valuesIn(laptop, 'server:9092', 'orders')).rejects.toThrow(/Connection refused|transport failure/)
  })

  it.skipIf(kafkaJs === undefined)('kafkajs produces and consumes, in a group', async () => {
    const { server, laptop } = machines
    await up(server, '--host', '0.0.0.0', '--advertise', 'server').says(/^ready server:9092$/m)
    const program = path('programs/kafkajs-round-trip.mjs')
    const said = await laptop.run(process.execPath, [program, 'server:9092', 'orders', 'o-1'], { timeoutMs: 60_000 })
    expect(said).toBe('o-1 came back\n')
  })

  it('a client that is given an address of localhost fails with that address', async () => {
    const { server, laptop } = machines
    const broker = up(server, '--host', '0.0.0.0', '--advertise', 'localhost', '--topic', 'orders')
    await broker.says(/^ready /m)
    const patience = ['-X', 'message.timeout.ms=2000']
    const failed = laptop.run('kcat', ['-b', 'server:9092', '-P', '-t', 'orders', ...patience], { input: 'o-1\n' })
    await expect(failed).rejects.toThrow(/localhost:9092.*Connection refused/)
    expect(broker.stderr()).toContain('advertised to clients as localhost:9092')
  })

  it('a cluster for tests is reached by brokers, by the test, and from elsewhere', async () => {
    const { server, laptop } = machines
    const cluster = server.start(process.execPath, [path('programs/advertised-cluster.mjs'), 'server'])
    const [, here, elsewhere] = await cluster.says(/^ready (\S+) (\S+)$/m)
    expect(here).toMatch(/^(127\.0\.0\.1:\d+,?){3}$/)
    expect(elsewhere).toMatch(/^(server:\d+,?){3}$/)
    // Acknowledged once two replicas have it, which copy by the listener for this machine.
    await laptop.run('kcat', ['-b', elsewhere!, '-P', '-t', 'orders', '-X', 'acks=all'], { input: 'o-1\n' })
    expect(await valuesIn(server, here!, 'orders')).toBe('o-1\n')
  })

  it('every broker of a cluster on one machine is reached, at consecutive ports', async () => {
    const { server, laptop } = machines
    const cluster = up(server, '--brokers', '3', '--host', '0.0.0.0', '--advertise', 'server', '--topic', 'orders:3')
    await cluster.says(/^ready server:9092,server:9093,server:9094$/m)
    await laptop.run('kcat', ['-b', 'server:9093', '-P', '-t', 'orders', '-X', 'acks=all'], { input: 'a\nb\nc\n' })
    const values = await valuesIn(laptop, 'server:9094', 'orders')
    expect(values.split('\n').sort()).toEqual(['', 'a', 'b', 'c'])
  })
})
