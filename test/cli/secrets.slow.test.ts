/** A marked secret, given in each way that a command accepts one, is in no output and in no file that the command writes. */

import { readdirSync, readFileSync, statSync } from 'node:fs'
import type { Command } from 'commander'
import { expect, onTestFinished, test, vi } from 'vitest'
import { samsaProgram } from '../../src/cli/program.ts'
import { provenanceOf } from '../../src/cli/provenance.ts'
import { startCluster } from '../../src/index.ts'
import { secrets } from '../../src/real/secrets/secrets.ts'
import { LOGIN_MODULES } from '../../src/wire/sasl/login-modules.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { outputOf, writeProject } from '../support/processes/simulation-files.ts'

const samsa = samsaInTests()
/** Each secret has another ending, so that none is hidden only because another is known. */
const MARK = 'Zq7Mark'
const reports = '--report out --json out.json --junit out.xml'

interface Way {
  readonly line: string
  readonly words?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  readonly files?: Readonly<Record<string, string>>
  readonly code: number
  /** Shows that the command has come to the place where it would quote the secret. */
  readonly says: string
}

async function expectHidden({ line, words = [], env, files = {}, code, says }: Way): Promise<void> {
  writeProject(samsa, files)
  const ended = await samsa.start([...line.split(' '), ...words], { GITHUB_ACTIONS: 'true', ...env }).ended
  const written = readdirSync(samsa.path('.'), { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.startsWith('node_modules') && !(name in files) && statSync(samsa.path(name)).isFile())
    .map((name) => [name, readFileSync(samsa.path(name), 'utf8')] as const)
  const outputs = [['the terminal', outputOf(ended)], ...written] as const
  expect(ended.code, outputOf(ended)).toBe(code)
  expect(outputs.join('\n').includes(says), outputOf(ended)).toBe(true)
  for (const [name, text] of outputs) {
    expect(text.match(new RegExp(`${MARK}.{0,40}`, 'g')), name).toBeNull()
    if (name.endsWith('.json')) expect(() => JSON.parse(text)).not.toThrow()
  }
}

/** Prints each secret that it can find without its name, in several encodings. */
const TELLER = `
  const fs = require('node:fs')
  const files = ['.env', 'vars', 'sample'].filter((name) => fs.existsSync(name)).map((name) => fs.readFileSync(name))
  const all = [...process.argv, ...Object.values(process.env), ...files].join(' ').match(/Zq7[M]ark\\S*?-\\w+/g)
  for (const one of all) console.error('ERROR', one, encodeURIComponent(one), JSON.stringify(one), one.replace('<', '&lt;'))
  console.error('x'.repeat(291), all[0])
  console.error('ERROR told', all.length)`
const COPIER = `
  const kafka = new (require('kafkajs').Kafka)({ brokers: [process.env.KAFKA_BROKERS ?? 'kafka:9092'], logLevel: 0 })
  const consumer = kafka.consumer({ groupId: 'g', maxWaitTimeInMs: 500 })
  const producer = kafka.producer()
  const eachMessage = ({ message: { key } }) => producer.send({ topic: 'b', messages: [{ key, value: all.join() }] })
  producer.connect().then(() => consumer.subscribe({ topics: ['a'], fromBeginning: true })).then(() => consumer.run({ eachMessage }))`
const project = {
  'tell.cjs': TELLER,
  'copy.cjs': TELLER + COPIER,
  '.env': `API_KEY='${MARK}"<-dotenv'`,
  sample: `{"key":"{n}","value":"{n}","headers":{"Authorization":"Bearer ${MARK}-header"}}`,
}
const inherited = { DB_PASSWORD: `${MARK}"<é/-inherited`, CACHE: `redis://:${MARK}%40-cache@localhost` }
const ofService = { env: inherited, files: project }
const simulation = (file: string) => `export default {
  cluster: { topics: ['b'] }, inputs: { a: 'sample' }, compare: { expect: 'exactly-once' },
  processes: { s: { file: '${file}', args: ['--token', '${MARK}-args'], env: { A_SECRET: '${MARK}-own' } } } }`
const refused = (line: string, says: string, f = ''): Way => ({ line, says, files: { f }, code: 64 })
const plain = 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n'
const jaas = `${LOGIN_MODULES.PLAIN} required username="a" password="${MARK}-jaas"`
const workload = `{ topics: 1, partitionsPerTopic: 1, producersPerTopic: 1, subscriptionsPerTopic: 1, consumerPerSubscription: 1,
  messageSize: 100, producerRate: 50, warmupDurationMinutes: 0, testDurationMinutes: 0.02 }`

const ways: Readonly<Record<string, Way>> = {
  'the words, variables, files and check of a service': {
    ...ofService,
    files: { ...project, vars: `TOKEN=${MARK}-vars` },
    line: `chaos --input a:1 --output b:1 --sample sample --settle 100ms ${reports} --check`,
    words: [
      `node tell.cjs --password ${MARK}-check && exit 3`,
      ...['--', 'node', '--env-file=vars', 'copy.cjs', `X_PASSWORD=${MARK}'-word`, '--api-key', `${MARK}-flag`],
      ...[`jdbc:postgresql://db/a?password=${MARK}-jdbc&ssl=true`, `host=db password=${MARK}-pairs user=a`],
    ],
    code: 1,
    says: 'told 10',
  },
  'a file of services': {
    line: `chaos --services f ${reports}`,
    files: {
      'tell.cjs': TELLER,
      f: `{ input: a, output: b, services: { s: { command: [node, tell.cjs, --token, ${MARK}-a], env: { DB_PASS: ${MARK}-b } } } }`,
    },
    code: 1,
    says: 'told 2',
  },
  'a simulation that fails': {
    env: inherited,
    files: { ...project, 'f.mjs': simulation('copy.cjs') },
    line: `chaos --app f.mjs --verbose --seeds 4 --jobs 1 ${reports}`,
    code: 10,
    says: '::error',
  },
  'a service that init cannot start': {
    env: inherited,
    files: { ...project, 'package.json': '{}', 'main.cjs': `${TELLER}\nthrow new Error(all.join())` },
    line: 'init main.cjs --sample sample',
    code: 64,
    says: 'Error: ***',
  },
  'a driver file': {
    line: 'bench run w --driver f --jobs 1 --dry-run',
    files: {
      w: workload,
      f: `driverClass: KafkaBenchmarkDriver\nreplicationFactor: 1\ntopicConfig: a.secret=${MARK}-a\ncommonConfig: |\n  sasl.jaas.config=${jaas};`,
    },
    code: 0,
    says: '"a.secret": "***"',
  },
  'a mistyped URL': refused(`chaos --dependency db=pg://a:${MARK}/#-a@localhost/a -- x`, 'pg://a:***@'),
  'a stray argument': refused(`chaos PGPASSWORD=${MARK}-a`, 'arguments: PGPASSWORD=***'),
  'an unknown option': refused(`topics --password=${MARK}-a`, '--password=***'),
  'an alias of YAML': refused('chaos --services f', 'in quotes', `password: *${MARK}`),
  'malformed YAML': refused('chaos --services f', 'not valid YAML', `password: "${MARK}`),
  'a malformed sample': refused(
    'chaos --input a --output b --sample f -- x',
    'not JSON',
    `{"token": ${MARK}-abcdefgh}`,
  ),
  'a malformed --set': refused(`up --set ssl.key.password:${MARK}-a`, 'password:***'),
  'settings on one line': refused(
    'up --log json --config f',
    'password=***',
    `num.partitions=1 ssl.key.password=${MARK}-a`,
  ),
  'a password on the next line': refused('up --config f', '*** (f, line 3)', `node.id=x\nssl.key.password=\n${MARK}-a`),
  'a variable of a container': {
    ...refused('up --env', '***'),
    env: { KAFKA_NODE_ID: `${MARK}-a`, SAMSA_CONTROL_TOKEN: `${MARK}-a` },
  },
  'a user of format': refused(`format --dir d -t a -S SCRAM-SHA-1=[name=a,password=${MARK}-a]`, '--add-scram'),
  'a malformed JAAS file': refused('up --set java.security.auth.login.config=f', 'line 1', `KafkaServer { ${jaas}" };`),
  'a malformed login module': refused(
    'topics --command-config f',
    'sasl.jaas.config',
    `${plain}sasl.jaas.config=${jaas}"`,
  ),
  "a login in a broker's address": refused(
    'doctor --command-config f',
    'a:***@',
    `bootstrap.servers=a:${MARK}-a@localhost:1`,
  ),
  'a key store': refused(
    'registry --https-config f',
    'key store',
    `ssl.keystore.location=f\nssl.keystore.password=${MARK}-a`,
  ),
  'a user of the registry': refused('registry --users f', 'NAME: PASSWORD', `a: OBF:${MARK}`),
}

test.for(Object.keys(ways))('a secret in %s is hidden', { timeout: 300_000 }, (name) => expectHidden(ways[name]!))

test.for(['verify --rate 20 --warm-up 0.2 --cool-down 0.2', 'bench run w --jobs 1 --at 0.1'])(
  'samsa %s hides its login and the secrets of --during',
  { timeout: 300_000 },
  async (command) => {
    await using cluster = await startCluster({ users: { a: `${MARK}-jaas` } })
    await expectHidden({
      line: `${command} --bootstrap ${cluster.bootstrap[0]} --command-config f --report out --json out.json --during`,
      words: [`node -e "process.exit(1)" -- --token ${MARK}-a ${MARK}-jaas`],
      files: { f: `${plain}sasl.jaas.config=${jaas};`, w: workload },
      code: 1,
      says: '--token *** ***',
    })
  },
)

test('no option of any command shows the login of a URL, in its usage error or in the command line of a report', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  const withChildren = (command: Command): readonly Command[] => [command, ...command.commands.flatMap(withChildren)]
  const shown: string[] = []
  for (const command of withChildren(samsaProgram([], () => undefined))) {
    for (const { long } of command.options.filter(({ required, optional }) => required || optional)) {
      const argv = [long!, `x://a:${MARK}-${shown.length}@localhost/?token=${MARK}+${shown.length}`]
      secrets.learnCommand(argv)
      shown.push(provenanceOf(argv).command)
      try {
        command.parseOptions(argv)
      } catch (error) {
        expect(error).toMatchObject({ code: 'commander.invalidArgument' })
      }
    }
  }
  expect(write.mock.calls.length).toBeGreaterThan(100)
  expect([...shown, ...write.mock.calls.map(String)].filter((line) => line.includes(MARK))).toEqual([])
})
