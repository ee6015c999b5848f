/**
 * The stages of the project, with two complete brokers that were written from the handouts alone, and with wrong variants of one. Real
 * clients use the brokers through a failover, and `samsa grade` runs them.
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { describe, expect, onTestFinished, test } from 'vitest'
import { runStage } from '../../src/course/broker/run-stage.ts'
import { stages } from '../../src/course/broker/stages/table.ts'
import { everyNth, onlyThorough } from '../support/amount.ts'
import { disturbedBrokers } from '../support/course/disturbed-brokers.ts'
import { nodeBroker } from '../support/course/node-broker.ts'
import { type Change, wrongBrokers } from '../support/course/wrong-brokers.ts'
import { zipOf } from '../support/lab/zip.ts'
import { isInstalled, output } from '../support/processes/commands.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { pathOf } from '../support/source-tree.ts'

const samsa = samsaInTests()

function inNode(changes?: readonly Change[]): readonly string[] {
  writeFileSync(samsa.path('broker.mjs'), nodeBroker(changes))
  return [process.execPath, samsa.path('broker.mjs')]
}

describe.for(
  everyNth(2, [
    { language: 'TypeScript', command: () => inNode(), isMissing: false },
    {
      language: 'Python',
      command: () => ['python3', pathOf('test/support/fixtures/brokers/broker.py')],
      isMissing: !isInstalled('python3'),
    },
  ]),
)('the complete broker in $language', ({ command, isMissing }) => {
  test('passes a stage, and the round of failovers, with another seed', async ({ skip }) => {
    skip(isMissing, 'python3 is not installed')
    const { stdout } = await samsa.run('course', 'broker', '--stage', '2', '--seed', '7', '--', ...command())
    expect(stdout).toMatch(/✓ Fetch: pieces.*✓ a random test.*10 of 10 points/s)
    const round = { ...stages[5]!, checks: stages[5]!.checks.slice(-1) }
    expect(await runStage(round, { argv: command(), cwd: samsa.path('.') }, 'en', 7)).toEqual({
      passed: [expect.stringContaining('a random test')],
    })
  })

  test('passes every stage', async ({ skip }) => {
    skip(...onlyThorough)
    skip(isMissing, 'python3 is not installed')
    const { code, stdout } = await samsa.run('course', 'broker', '--', ...command())
    expect(stdout).toContain('60 of 60 points')
    expect(code).toBe(0)
  })

  test('serves kcat and kafkajs through two failovers', async ({ skip }) => {
    skip(...onlyThorough)
    skip(isMissing, 'python3 is not installed')
    skip(!isInstalled('kcat'), 'kcat is not installed')
    const up = samsa.start(['course', 'broker', '--stage', '6', '--up', '--stop-on-eof', '--', ...command()], {}, null)
    const [, brokers = ''] = await up.says(/^ready (\S+)\n/m)
    const kcat = (args: string, input = '') =>
      output('kcat', ['-b', brokers, ...args.split(' ')], { input, timeoutMs: 60_000 })
    const type = (line: string, news: RegExp) => {
      up.child.stdin!.write(`${line}\n`)
      return up.says(news)
    }
    const kafka = new Kafka({ brokers: brokers.split(','), logLevel: logLevel.NOTHING, retry: { retries: 20 } })
    const producer = kafka.producer({ idempotent: true, createPartitioner: Partitioners.DefaultPartitioner })
    onTestFinished(() => producer.disconnect())
    await producer.connect()
    const write = async (round: number): Promise<void> => {
      await kcat('-P -t orders -p 0 -X enable.idempotence=true', `kcat-${round}\n`)
      await producer.send({ topic: 'orders', messages: [{ partition: 0, value: `kafkajs-${round}` }] })
    }
    const resume = '-C -t orders -p 0 -e -o stored -X group.id=shop -X auto.offset.reset=earliest'
    expect(await kcat('-L')).toContain('partition 0, leader 1, replicas: 1,2,3, isrs: 1,2,3')
    await write(1)
    expect(await kcat(resume)).toBe('kcat-1\nkafkajs-1\n')
    await type('kill 1', /Broker 2 leads orders-0/)
    await write(2)
    await type('start 1', /orders-0 becomes \[1,2,3\]/)
    await type('kill 2', /Broker 1 leads orders-0/)
    await write(3)
    expect(await kcat(resume)).toBe('kcat-2\nkafkajs-2\nkcat-3\nkafkajs-3\n')
    expect(await kcat('-C -t orders -p 0 -e -f %o,')).toBe('0,1,2,3,4,5,')
    expect(await up.stop()).toMatchObject({ code: 0 })
  })
})

describe.for(stages)('stage $number', (stage) => {
  const wrong = [...wrongBrokers, ...disturbedBrokers].filter((each) => each.stage === stage.number)

  test('has at least five wrong brokers', () => expect(wrong.length).toBeGreaterThanOrEqual(5))

  test.for(everyNth(20, wrong))('fails a broker that $mistake', async ({ check, changes, message }) => {
    const checks = stage.checks.filter(({ title }) => title.en.startsWith(check))
    const { failure } = await runStage({ ...stage, checks }, { argv: inNode(changes), cwd: samsa.path('.') }, 'en')
    expect(failure?.problem).toMatch(message)
  })
})

test('samsa grade runs the projects in folders and archives, and overlooks nobody', async ({ skip }) => {
  skip(...onlyThorough)
  const write = (path: string, content: string | Buffer): void => {
    mkdirSync(dirname(samsa.path(`class/${path}`)), { recursive: true })
    writeFileSync(samsa.path(`class/${path}`), content)
  }
  const node = `"${process.execPath}"`
  const project = JSON.stringify({ build: `${node} build.cjs`, run: `${node} built.mjs` })
  const files = [
    ['my broker/samsa-broker.json', project],
    ['my broker/build.cjs', "require('node:fs').copyFileSync('src/broker.mjs', 'built.mjs')"],
    ['my broker/src/broker.mjs', nodeBroker(wrongBrokers.find(({ stage }) => stage === 6)!.changes)],
  ] as const
  write('ada_2001_9001_project.zip', zipOf(files))
  for (const [name, text] of files) write(name.replace('my broker', 'dan'), `${text}\n`)
  write('bob/samsa-broker.json', project)
  write('eve/broker.py', 'print(1)')
  expect(await samsa.run('grade', 'class', '--assignments', 'broker', '--csv', 'grades.csv')).toMatchObject({ code: 1 })
  const csv = readFileSync(samsa.path('grades.csv'), 'utf8')
  expect(csv).toMatch(/my broker,50,10,10,10,10,10,0,"?identical to class.dan \(broker\) \| broker 6: .*,ada,/)
  expect(csv).toMatch(/dan,50,.*identical to .*my broker/)
  expect(csv).toMatch(/bob,0,,,,,,,"?broker: The build exited with code 1.*Cannot find module/)
  expect(csv).toMatch(/eve,.*it has no samsa-broker.json/)
})

test('samsa grade runs no project unless it is asked to', async () => {
  mkdirSync(samsa.path('class/bob'), { recursive: true })
  writeFileSync(samsa.path('class/bob/samsa-broker.json'), '{ "run": "echo no such module&& exit 4" }')
  const { stderr } = await samsa.run('grade', 'class')
  expect(stderr).toContain('add --assignments broker')
  expect(stderr).not.toContain('Running the programs')
  const { stdout } = await samsa.run('grade', 'class', '--assignments', 'broker', '--no-isolation')
  expect(stdout.match(/exited with code 4|no such module/g)).toEqual(['exited with code 4', 'no such module'])
  expect(await samsa.run('grade', 'class', '--assignments', 'broker,log')).toMatchObject({ code: 64 })
})
