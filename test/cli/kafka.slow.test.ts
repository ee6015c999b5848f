/** `samsa topics`, `produce`, `consume` and `groups`, beside a broker of samsa. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import type { Cluster } from '../../src/cluster/cluster.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run, feed, path } = samsaInTests()
const bin = fileURLToPath(new URL('../../bin/samsa.js', import.meta.url))

let cluster: Cluster
let at: readonly string[]
let topic: string
let topics = 0

beforeAll(async () => {
  cluster = await startCluster()
  at = ['--bootstrap', cluster.bootstrap[0]!]
})
afterAll(() => cluster.close())
beforeEach(async () => {
  topic = `t${topics++}`
  await cluster.createTopics({ [topic]: { partitions: 2 } })
})

const lines = (text: string) => text.trimEnd().split('\n')

describe('produce and consume', () => {
  test('carry lines, whatever bytes and line ends they have', async () => {
    const bytes = Buffer.concat([
      Buffer.from('\ufeffone\r\ntwo\n\n'),
      Buffer.from([0xff, 0x00, 0x0a]),
      Buffer.from('last'),
    ])
    expect(await feed(bytes, 'produce', topic, '--partition', '1', ...at)).toEqual({ code: 0, stdout: '', stderr: '' })
    const read = await run('consume', topic, '--until-end', '--format', 'json', ...at)
    const values = lines(read.stdout).map((line) => (JSON.parse(line) as { value: unknown }).value)
    expect(values).toEqual(['one', 'two', '', { base64: '/wA=' }, 'last'])
  })

  test('copy a topic with everything in it, as JSON', async () => {
    const record = { timestamp: 1_700_000_000_000, key: 'k', value: null, headers: [['h', { base64: '/w==' }]] }
    await feed(`${JSON.stringify(record)}\n`, 'produce', topic, '--format', 'json', ...at)
    const first = await run('consume', topic, '--until-end', '--format', 'json', ...at)
    expect(JSON.parse(first.stdout)).toMatchObject(record)
    const copy = `${topic}-copy`
    await cluster.createTopics({ [copy]: { partitions: 2 } })
    await feed(first.stdout, 'produce', copy, '--format', 'json', ...at)
    const second = await run('consume', copy, '--until-end', '--format', 'json', ...at)
    expect(JSON.parse(second.stdout)).toEqual({ ...(JSON.parse(first.stdout) as object), topic: copy })
  })

  test('send each JSON line to the topic and partition that it names', async () => {
    const json = ['produce', '--format', 'json', '--bootstrap-server', `PLAINTEXT://${at[1]}`]
    const input = [1, 0, 1, 2, 0].map(
      (partition) => `${JSON.stringify({ topic, partition, key: 'k', value: [partition] })}\n`,
    )
    const { code, stderr } = await feed(input.join(''), ...json)
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/line 4 was not sent: t\d+ has no partition 2; .*: 0 lines/),
    ])
    expect((await feed(input.slice(0, 3).join(''), ...json)).code).toBe(0)
    expect((await run('consume', topic, '--partition', '1', '--until-end', ...at)).stdout).toBe('[1]\n[1]\n')
    expect((await feed(input[0]!, ...json, 'other')).stderr).toContain(`its \`topic\` is ${topic}, not other`)
  })

  test('copy a topic into one with fewer partitions, with one warning', async () => {
    const input = [5, 1, 7, 3].map((partition) => `{"topic":"wide","partition":${partition},"offset":0,"value":"v"}\n`)
    const { code, stderr } = await feed(input.join(''), 'produce', topic, '--format', 'json', ...at)
    expect([code, lines(stderr)]).toEqual([0, [expect.stringContaining('are placed by their keys')]])
    expect((await run('consume', topic, '--until-end', ...at)).stdout).toBe('v\n'.repeat(4))
  })

  test('begin at the given position, and end after the given number of records', async () => {
    await feed('1\n2\n3\n4\n', 'produce', topic, '--partition', '0', ...at)
    const from = async (...options: readonly string[]) =>
      (await run('consume', topic, '--partition', '0', ...options, ...at)).stdout
    expect(await from('--from', '2', '--until-end')).toBe('3\n4\n')
    expect(await from('--from-beginning', '--max-messages', '1')).toBe('1\n')
    expect(await from('--from', '2001-01-01', '--count', '2')).toBe('1\n2\n')
    expect(await from('--from', 'latest', '--until-end')).toBe('')
    expect(await from('--from', '99', '--until-end')).toBe('')
  })

  test('carry keys in text lines', async () => {
    await feed('a\t1\t2\n\t3\n', 'produce', topic, '--partition', '0', '--key-separator', '\\t', ...at)
    expect((await run('consume', topic, '--until-end', '--key-separator', ' → ', ...at)).stdout).toBe(
      'a → 1\t2\n → 3\n',
    )
  })

  test('copy a record whose JSON is larger than a record may be', async () => {
    await cluster.produce(topic, [{ value: Buffer.alloc(900_000, 0xff) }, { value: Buffer.alloc(900_000, 1) }])
    const { stdout } = await run('consume', topic, '--until-end', '--format', 'json', ...at)
    expect(await feed(stdout, 'produce', topic, '--format', 'json', ...at)).toMatchObject({ code: 0, stderr: '' })
  })

  test('report a line that the broker refuses without waiting for the next one', async () => {
    await cluster.createTopics({ [`${topic}-table`]: { partitions: 1, configs: { 'cleanup.policy': 'compact' } } })
    const writer = start(['produce', `${topic}-table`, ...at], {}, null)
    writer.child.stdin!.write('no key\n')
    expect(await writer.ended).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/line 1 was not sent.*: 0 lines/),
    })
  })

  test('with --until-end print nothing that was written after the start', async () => {
    const line = `${'x'.repeat(999)}\n`
    await feed(line.repeat(3001), 'produce', topic, '--partition', '0', ...at)
    const reader = start(['consume', topic, '--until-end', ...at])
    await reader.says(/x/)
    reader.child.stdout!.pause()
    await cluster.produce(
      topic,
      [0, 1].map((partition) => ({ partition, value: 'late' })),
    )
    reader.child.stdout!.resume()
    expect((await reader.ended).stdout === line.repeat(3001)).toBe(true)
  })

  test('name the invalid line, and send nothing', async () => {
    const text = '{"value":"a"}\n{"Key":"k","value":"b"}\n{"value":"c"}\n'
    const { code, stderr } = await feed(text, 'produce', topic, '--format', 'json', ...at)
    expect(code).toBe(1)
    expect(stderr).toMatch(
      /^samsa: line 2 was not sent: unknown field `Key`; did you mean `key`\? Acknowledged and kept: 0 lines$/m,
    )
    const keyed = await feed('k=v\nnone\n', 'produce', topic, '--key-separator', '=', ...at)
    expect(keyed.stderr).toMatch(/^samsa: line 2 was not sent: it has no = between key and value/)
  })

  test('skip blank lines among JSON, and say what to do with seconds and with an array of values', async () => {
    const json = ['produce', topic, '--format', 'json', '--partition', '0', ...at]
    expect(await feed('{"value":"a"}\n \t\n{"value":"b","timestamp":1700000000}\n\n', ...json)).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/line 3: .* milliseconds, not seconds/),
    })
    expect((await feed('[\n{"amount":3}\n]\n', ...json)).stderr).toContain('--input-format values')
    expect((await run('consume', topic, '--until-end', ...at)).stdout).toBe('a\nb\n')
  })

  test('take the exports of other tools without renaming, and leave text lines as they are', async () => {
    const produce = ['produce', topic, '--partition', '0', ...at]
    const kcat = JSON.stringify({ topic: 'other', partition: 7, offset: 4, key: 'o-1', payload: '{"id":1}' })
    expect(await feed(kcat, ...produce, '--format', 'json')).toMatchObject({ code: 0, stderr: '' })
    expect(await feed('o-2\t{"id":2}\n', ...produce, '--input-format', 'auto')).toMatchObject({ code: 0, stderr: '' })
    expect((await feed('o-3\t{"id":3}\n', ...produce)).stderr).toContain('--input-format auto')
    expect((await feed('[\n{"value":"{n}"},\n{', ...produce, '--format', 'json')).stderr).toMatch(
      /line 3 .* never closed/,
    )
    const { stdout } = await run('consume', topic, '--until-end', '--key-separator', '=', ...at)
    expect(stdout).toBe('o-1={"id":1}\no-2={"id":2}\n=o-3\t{"id":3}\n')
  })

  test('send nothing of a large file or pipe whose last line is bad, and all of it otherwise', async () => {
    const produce = ['produce', topic, '--input-format', 'auto', ...at]
    const good = `k\t{"text":"${'x'.repeat(200)}"}\n`.repeat(20_000)
    const fromFile = async (text: string) => {
      writeFileSync(path('export'), `title\n${text}`)
      const file = openSync(path('export'), 'r')
      // A shell script may have read the first line.
      readSync(file, Buffer.alloc('title\n'.length))
      const child = spawn(process.execPath, [bin, ...produce], { stdio: [file, 'ignore', 'ignore'] })
      closeSync(file)
      return (await once(child, 'close'))[0]
    }
    expect((await feed(`${good}no key\n`, ...produce)).stderr).toMatch(/line 20001 .*: 0 lines/)
    expect(await fromFile(`${good}k\t${'x'.repeat(2 ** 20)}\n`)).toBe(1)
    expect(await cluster.records(topic)).toHaveLength(0)
    expect(await fromFile(good)).toBe(0)
    expect(await cluster.records(topic)).toHaveLength(20_000)
  })

  test('send the records of a pipe that stays open', async () => {
    const writer = start(['produce', topic, '--input-format', 'auto', ...at], {}, null)
    writer.child.stdin!.write('a\t{}\nb\t')
    await expect.poll(() => cluster.records(topic)).toHaveLength(1)
    writer.child.stdin!.write('{}\nno key\n')
    expect(await writer.ended).toMatchObject({ code: 1, stderr: expect.stringMatching(/line 3 .*: 2 lines/) })
  })

  test('name a carriage return alone as the cause', async () => {
    expect((await feed('a\rb\r', 'produce', topic, ...at)).stderr).toContain('end with a carriage return alone')
  })

  test('take text that PowerShell wrote, in UTF-16 with Windows line ends', async () => {
    const lines = Buffer.from('\ufeffGröße\r\n사과\r\n', 'utf16le')
    expect(await feed(lines, 'produce', topic, '--partition', '0', ...at)).toMatchObject({ code: 0, stderr: '' })
    expect((await run('consume', topic, '--until-end', ...at)).stdout).toBe('Größe\n사과\n')
  })

  test('keep printing new records until Ctrl-C, which is not a failure', async () => {
    const reader = start(['consume', topic, ...at])
    await feed('later\n', 'produce', topic, ...at)
    await reader.says(/^later$/m)
    reader.child.kill('SIGINT')
    expect((await reader.ended).code).toBe(0)
  })
})

describe('groups', () => {
  test('resume from their offsets, are shown with their lag, and can be reset and deleted', async () => {
    await feed('1\n2\n3\n', 'produce', topic, '--partition', '1', ...at)
    const group = `${topic}-readers`
    expect((await run('consume', topic, '--group', group, '--until-end', ...at)).stdout).toBe('1\n2\n3\n')
    await feed('4\n', 'produce', topic, '--partition', '1', ...at)
    const shown = async (...args: readonly string[]) => lines((await run('groups', ...args, ...at)).stdout)
    expect((await shown()).find((line) => line.startsWith(group))?.split(/ +/)).toEqual([group, 'Empty', '0', '1'])
    expect((await shown('show', group)).at(-1)?.split(/ +/)).toEqual([topic, '1', '3', '4', '1', '-', '-'])
    const byBroker = ['--group', group, '--protocol', 'consumer']
    expect((await run('consume', topic, ...byBroker, '--until-end', ...at)).stdout).toBe('4\n')
    expect((await shown('reset', group, '--topic', topic, '--to', '2')).at(-1)?.split(/ +/)).toEqual([topic, '1', '2'])
    expect((await run('consume', topic, '--group', group, '--until-end', ...at)).stdout).toBe('3\n4\n')
    expect((await run('groups', 'delete', group, ...at)).code).toBe(0)
    expect(await run('groups', 'show', group, ...at)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('there is no'),
    })
  })

  test('leave the records that were not printed to the next member', async () => {
    const all = Array.from({ length: 1001 }, (_, index) => `${index}\n`)
    await feed(all.join(''), 'produce', topic, '--partition', '0', ...at)
    const read = async (...end: readonly string[]) =>
      (await run('consume', topic, '--group', `${topic}-counting`, ...end, ...at)).stdout
    expect(await read('--count', '501')).toBe(all.slice(0, 501).join(''))
    expect(await read('--until-end')).toBe(all.slice(501).join(''))
  })

  test.each(['classic', 'consumer'])('share every topic that a pattern matches: %s', async (protocol) => {
    await cluster.createTopics({ [`${topic}-more`]: { partitions: 1 } })
    await feed('1\n', 'produce', topic, ...at)
    await feed('2\n', 'produce', `${topic}-more`, ...at)
    const include = ['--include', `${topic}(-.*)?`, '--group', `${topic}-all`, '--protocol', protocol]
    const read = async () => lines((await run('consume', ...include, '--until-end', ...at)).stdout).sort()
    expect(await read()).toEqual(['1', '2'])
    await feed('3\n', 'produce', `${topic}-more`, ...at)
    expect(await read()).toEqual(['3'])
  })

  test('continue where a member began at the end, though it printed nothing', async () => {
    await feed('old\n', 'produce', topic, ...at)
    const read = () =>
      run('consume', topic, '--group', `${topic}-new`, '--protocol', 'consumer', '--from', 'end', '--until-end', ...at)
    expect((await read()).stdout).toBe('')
    await feed('new\n', 'produce', topic, ...at)
    expect((await read()).stdout).toBe('new\n')
  })

  test.each(['a closed pipe', 'SIGTERM'])(
    'lose a member at once on %s, with nothing committed that it could not write',
    async (how) => {
      await feed(`${'x'.repeat(999)}\n`.repeat(3000), 'produce', topic, '--partition', '0', ...at)
      const group = `${topic}-leaving`
      const member = start(['consume', topic, '--group', group, '--protocol', 'consumer', ...at])
      await member.says(/x/)
      member.child.stdout!.pause()
      if (how === 'SIGTERM') member.child.kill('SIGTERM')
      else member.child.stdout!.destroy()
      expect(await once(member.child, 'exit')).toEqual([0, null])
      member.child.stdout!.destroy()
      const { members, committed } = (await cluster.groups()).find(({ name }) => name === group)!
      expect(members).toEqual([])
      expect(committed.find(({ partition }) => partition === 0)?.offset ?? 0).toBeLessThan(1000)
    },
  )

  test('can be share groups, which accept only what is printed and can be reset', async () => {
    await cluster.produce(
      topic,
      ['1', '2', '3'].map((value) => ({ value, partition: 0 })),
    )
    const asMember = ['consume', topic, '--group', topic, '--protocol', 'share', ...at]
    expect(await run(...asMember, '--count', '2')).toEqual({ code: 0, stdout: '1\n2\n', stderr: '' })
    expect((await run('groups', ...at)).stdout).toMatch(new RegExp(`${topic} +Empty +0 +1 +share`))
    expect((await run('groups', 'reset', topic, '--topic', topic, '--to', '1', ...at)).code).toBe(0)
    expect(await run(...asMember, '--until-end')).toEqual({ code: 0, stdout: '2\n3\n', stderr: '' })
    expect((await run('consume', topic, '--group', topic, ...at)).stderr).toContain('join it with --protocol share')
    expect((await run('groups', 'delete', topic, ...at)).code).toBe(0)
  })

  test('let a member without partitions end once the others have read everything', async () => {
    const one = `${topic}-one`
    await cluster.createTopics({ [one]: { partitions: 1 } })
    await feed('1\n', 'produce', one, ...at)
    const asMember = ['consume', one, '--group', one, '--protocol', 'consumer', ...at]
    await start(asMember).says(/^1$/m)
    expect(await run(...asMember, '--until-end')).toEqual({ code: 0, stdout: '', stderr: '' })
    expect((await run('consume', '--include', 'nothing.*', '--group', one, '--until-end', ...at)).code).toBe(0)
  })

  test('with members are not reset, and show which member reads what', async () => {
    const group = `${topic}-busy`
    const member = start(['consume', topic, '--group', group, ...at])
    await feed('1\n', 'produce', topic, ...at)
    await member.says(/^1$/m)
    expect((await run('groups', 'show', group, ...at)).stdout).toMatch(/ samsa +\/?127\.0\.0\.1$/m)
    for (const change of [
      ['reset', group, '--topic', topic, '--to', 'earliest'],
      ['delete', group],
    ]) {
      const { code, stderr } = await run('groups', ...change, ...at)
      expect([code, stderr]).toEqual([1, expect.stringContaining('has 1 member, so nothing was changed. Stop')])
    }
    member.child.kill('SIGINT')
    await once(member.child, 'close')
  })
})

test('topics are created with settings, shown and deleted', async () => {
  const name = `${topic}-made`
  const { code } = await run('topics', 'create', name, '--partitions', '3', '--set', 'retention.ms=1000', ...at)
  expect(code).toBe(0)
  expect(lines((await run('topics', 'show', name, ...at)).stdout)).toHaveLength(4)
  expect((await run('topics', 'create', name, ...at)).stderr).toContain('TOPIC_ALREADY_EXISTS')
  await run('topics', 'delete', name, ...at)
  const { stdout } = await run('topics', ...at)
  expect(stdout).toContain(`${topic} `)
  expect(stdout).not.toContain(name)
})

test('topics get more partitions and other settings', async () => {
  const alter = (...options: readonly string[]) => run('topics', 'alter', topic, ...options, ...at)
  expect((await alter('--partitions', '3', '--set', 'retention.ms=5000', '--config', 'flush.ms=9')).code).toBe(0)
  expect(await alter('--unset', 'flush.ms', '--partitions', '2')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/the settings were changed, but .*INVALID_PARTITIONS.* 3 /),
  })
  const { stdout } = await run('topics', 'settings', topic, ...at)
  expect(lines(stdout)[1]).toMatch(/^retention\.ms +5000 +topic$/)
  expect(stdout).toMatch(/^flush\.ms +9223372036854775807 +default$/m)
})

test('a partition without a leader hides neither the others nor other groups, in columns or as JSON', async () => {
  const own = await startCluster({ brokers: 3 })
  try {
    const there = ['--bootstrap', own.bootstrap.join(',')]
    await own.createTopics({
      lone: { partitions: 3, replicationFactor: 1 },
      safe: { partitions: 1, replicationFactor: 3 },
    })
    await own.produce('safe', [{ value: '1' }])
    for (const name of ['lone', 'safe'])
      await run('groups', 'reset', name, '--topic', name, '--to', 'beginning', ...there)
    await (await own.leaderOf('lone', 0)).leave(5000)
    const rows = async (...args: readonly string[]) =>
      lines((await run(...args, '--format', 'json', ...there)).stdout).map((line) => JSON.parse(line))
    expect(await rows('groups')).toEqual([
      { group: 'lone', state: 'Empty', members: 0, behind: null },
      { group: 'safe', state: 'Empty', members: 0, behind: 1 },
    ])
    expect((await rows('groups', 'describe', 'lone')).map(({ end }) => end)).toEqual([null, 0, 0])
    expect(await rows('topics', 'show', 'lone')).toMatchObject([{ leader: null, to: null }, { to: 0 }, { to: 0 }])
    expect((await run('groups', ...there)).stdout).toMatch(/^lone +Empty +0 +-$/m)
  } finally {
    await own.close()
  }
})

test.each([
  ['consume', 'x', '--group', ''],
  ['consume', '', '--count', '1'],
  ['consume', 'x', '--key-separator', ''],
  ['produce', 'x', '--key-separator', ':', '--format', 'json'],
  ['groups', 'remove', 'g'],
  ['consume', 'x', '--from-beginning', '--from', 'end'],
  ['consume', 'x', '--from', 'yesterday'],
  ['consume', 'x', '--group', 'g', '--partition', '1'],
  ['consume', 'x', '--protocol', 'consumer'],
  ['consume', '--group', 'g'],
  ['consume', '--include', 'x.*'],
  ['consume', 'x', '--include', 'x.*', '--group', 'g'],
  ['consume', '--include', 'x[', '--group', 'g'],
  ['topics', 'create', 'x', '--partitions', '0'],
])('%s %s %s %s is wrong usage', async (...args) => {
  await cluster.createTopics({ x: { partitions: 2 } }).catch(() => undefined)
  expect((await run(...args, ...at)).code).toBe(64)
})
