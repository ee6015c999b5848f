import { existsSync, mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { withSlashes } from '../support/platform.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run, path } = samsaInTests()

const cluster = 'MkU3OEVBNTcwNTJENDM2Qg'

test('a directory is formatted only once, and the output names its node and cluster', async () => {
  const args = ['format', '--dir', 'data', '--cluster-id', cluster, '--node-id', '3', '--release-version', '4.0']
  expect(await run(...args)).toMatchObject({
    code: 0,
    stderr: '',
    stdout: expect.stringMatching(
      /^Formatted .*data for node 3 of cluster \S+ with metadata\.version=25, group\.version=1, transaction\.version=2\.\n$/,
    ),
  })
  const again = await run(...args)
  expect(again).toMatchObject({ code: 1, stdout: '' })
  expect(again.stderr).toMatch(/already formatted, for node 3 of cluster .*--ignore-formatted/)
  expect(await run(...args, '--ignore-formatted')).toMatchObject({ code: 0, stderr: '' })
  const info = await run('info', '--dir', 'data')
  expect(info.code).toBe(0)
  expect(info.stdout).toMatch(
    new RegExp(`\\{cluster\\.id=${cluster}, directory\\.id=[\\w-]{22}, node\\.id=3, version=1\\}`),
  )
})

test('a directory that is not formatted is reported, and not created', async () => {
  const info = await run('info', '--dir', 'nowhere')
  expect(info).toMatchObject({ code: 1, stdout: expect.stringContaining('is not formatted') })
  expect(existsSync(path('nowhere'))).toBe(false)
})

test.each(['info', 'up'])('a file in place of the directory is reported by samsa %s', async (command) => {
  writeFileSync(path('file'), '')
  const { code, stderr } = await run(command, '--dir', 'file')
  expect(stderr).toContain('cannot use the directory file: there is a file in its place')
  expect(code).toBe(1)
})

test('drop-setting takes effect at the next start, and refuses a running node, a misspelt name and a wrong directory', async () => {
  await run('format', '--dir', 'data', '--cluster-id', cluster)
  expect(await run('drop-setting', 'max.connections', '--all-brokers', '--dir', 'data')).toMatchObject({
    code: 0,
    stdout: 'At its next start, node 1 deletes the default for all brokers of max.connections.\n',
  })
  expect((await run('drop-setting', 'max.conections', '--dir', 'data')).stderr).toContain(
    'did you mean max.connections?',
  )
  expect(await run('drop-setting', 'listeners', '--dir', 'nowhere')).toMatchObject({ code: 1, stdout: '' })
  const broker = start(['up', '--dir', 'data', '--port', '0'])
  await broker.says(/^ready /m)
  expect(existsSync(path('data/.samsa-dropped-settings'))).toBe(false)
  expect((await run('drop-setting', 'listeners', '--dir', 'data')).stderr).toContain('stop the other process')
})

test('random-uuid gives a new id each time, which can be used as a cluster id', async () => {
  const one = await run('random-uuid')
  const other = await run('random-uuid')
  expect(one.stdout).toMatch(/^[\w][\w-]{21}\n$/)
  expect(other.stdout).not.toBe(one.stdout)
  expect(await run('format', '--dir', 'data', '-t', one.stdout.trim())).toMatchObject({ code: 0 })
})

test('a broker starts on a formatted directory, and not on one whose first records are damaged', async () => {
  await run('format', '--dir', 'data', '-t', cluster)
  const broker = start(['up', '--port', '0', '--dir', 'data'])
  await broker.says(/^ready /m)
  expect(await broker.stop()).toMatchObject({ code: 0 })
  const bytes = readFileSync(path('data/bootstrap.checkpoint'))
  writeFileSync(path('data/bootstrap.checkpoint'), bytes.subarray(0, bytes.length - 5))
  const { code, stderr } = await run('up', '--port', '0', '--dir', 'data')
  expect(stderr).toMatch(/cannot use the directory data: bootstrap\.checkpoint cannot be used: .*restore the file/)
  expect(code).toBe(1)
})

test('a script for kafka-storage works: the file names the node and its directory, and options override it', async () => {
  writeFileSync(
    path('server.properties'),
    `node.id=4\nlog.dirs=${withSlashes(path('data'))}\ncontroller.listener.names=CONTROLLER\n`,
  )
  const formatted = await run('format', '--standalone', '-t', cluster, '-c', 'server.properties')
  expect(formatted).toMatchObject({ code: 0, stdout: expect.stringContaining(`${path('data')} for node 4 of cluster`) })
  expect(await run('format', '-t', cluster, '-c', 'server.properties', '--ignore-formatted')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('already formatted'),
  })
  const info = await run('info', '-c', 'server.properties')
  expect(info).toMatchObject({ code: 0, stdout: expect.stringContaining(`cluster.id=${cluster}`) })
  const other = ['--config', 'server.properties', '--dir', 'other', '--node-id', '7']
  expect((await run('format', '--cluster-id', cluster, ...other)).stdout).toMatch(/other for node 7 of cluster/)
  const broker = start(['up', '--config', 'server.properties', '--port', '0'])
  await broker.says(/^ready /m)
})

test('--standalone is refused for one of several controllers, and a missing file is named', async () => {
  const voters = 'node.id=1\ncontroller.listener.names=C\ncontroller.quorum.voters=1@localhost:9093,2@localhost:9094\n'
  writeFileSync(path('server.properties'), `${voters}listeners=PLAINTEXT://:9092,C://:9093\n`)
  const { code, stderr } = await run('format', '-t', cluster, '-c', 'server.properties', '--standalone')
  expect(stderr).toMatch(/only controller, but controller\.quorum\.voters of node 1 lists 1, 2; remove --standalone/)
  expect(code).toBe(64)
  const missing = await run('format', '-t', cluster, '-c', 'nowhere.properties')
  expect(missing).toMatchObject({ code: 64, stderr: expect.stringContaining('nowhere.properties') })
  expect(existsSync(path('samsa-data'))).toBe(false)
})

test('a dynamic quorum starts with its initial controllers, whose directory ids are given', async () => {
  const lines = [
    'node.id=1',
    'process.roles=controller',
    'listeners=CONTROLLER://localhost:9093',
    'controller.quorum.bootstrap.servers=localhost:9093,localhost:9094',
  ]
  writeFileSync(path('server.properties'), lines.join('\n'))
  const format = (...args: readonly string[]) =>
    run('format', '-t', cluster, '-c', 'server.properties', '--dir', 'data', ...args)
  const first = '1@localhost:9093:STEjZ9HOQ7uodPwLLyEs3g'
  const second = '2@[::1]:9094:TTEjZ9HOQ7uodPwLLyEs3g'
  for (const [problem, ...args] of [
    ['needs --standalone or --initial-controllers'],
    ['ID@HOST:PORT:DIRECTORY_ID', '-I', '1@localhost:9093'],
    ['does not list node 1', '-I', second],
    ['cannot be used with', '-s', '-N'],
    ['remove kraft.version=0', '-s', '-f', 'kraft.version=0'],
  ]) {
    expect(await format(...args)).toMatchObject({ code: 64, stderr: expect.stringContaining(problem!) })
  }
  expect(await format('--initial-controllers', `${first},${second}`)).toMatchObject({ code: 0 })
  expect(readFileSync(path('data/meta.properties'), 'utf8')).toContain('directory.id=STEjZ9HOQ7uodPwLLyEs3g')
  expect(existsSync(path('data/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint'))).toBe(true)
})

test('a huge meta.properties is reported as damaged, and is not read', async () => {
  mkdirSync(path('data'))
  writeFileSync(path('data/meta.properties'), '')
  truncateSync(path('data/meta.properties'), 5 * 2 ** 30)
  expect(await run('info', '--dir', 'data')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('meta.properties has 5368709120 bytes'),
  })
})
