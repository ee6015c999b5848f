/**
 * The commands and options of `samsa`. Each implementation is imported on demand, so that a broker starts without
 * loading the simulator and help is printed quickly.
 */

import { Command, Option } from 'commander'
import { packageVersion } from '../real/package-version.ts'
import type { Address } from '../world/network.ts'
import type { BenchOptions } from './bench-options.ts'
import type { UpFlags } from './configuration/configured.ts'
import type { DoctorOptions } from './doctor/doctor.ts'
import type { ExitCode } from './exit-codes.ts'
import { addFormatCommands } from './format-commands.ts'
import type { GradeOptions } from './grade/grade.ts'
import { addKafkaCommands } from './kafka/commands.ts'
import type { LabOptions } from './lab.ts'
import { logAs, logFormats } from './log-lines.ts'
import { addMirror } from './mirror/command.ts'
import {
  advertisedAddress,
  anyListener,
  codecs,
  hostAndPort,
  integerIn,
  integersIn,
  keyValue,
  partitionCounts,
  secondsUpTo,
  startingTopic,
  UP_DEFAULTS,
  words,
} from './option-values.ts'
import { provenanceOf } from './provenance.ts'
import { addRegistry } from './registry/command.ts'
import { addChaos, addDemo, addMerge, addMutants, addReplay } from './simulator-commands.ts'
import { typedOnly } from './typed-options.ts'
import { addVerify } from './verify/command.ts'

const EXIT_CODES = `
Exit codes: 0 success, 10 invariant violated, 11 no progress, 12 two runs differ, 64 usage error, 70 a bug in
samsa, 130 interrupted, 1 any other failure.`

/** Builds the program. `done` receives the exit code of the command that ran. */
export function samsaProgram(argv: readonly string[], done: (code: ExitCode) => void): Command {
  const program = new Command('samsa')
    .description(
      'A Kafka-compatible broker in TypeScript, with a deterministic fault simulator, benchmarks and an interactive lab.',
    )
    .version(packageVersion())
    .showHelpAfterError('(add --help for usage)')
    .addHelpText('after', EXIT_CODES)
    .exitOverride()
  addChaos(program, argv, done)
  addMerge(program, argv, done)
  addReplay(program, done)
  addMutants(program, argv, done)
  addUp(program, done)
  addKafkaCommands(program, done)
  addRegistry(program, done)
  addMirror(program, done)
  addDoctor(program, done)
  addVerify(program, argv, done)
  addFormatCommands(program, done)
  addBench(program, argv, done)
  addLab(program, done)
  addGrade(program, done)
  addDemo(program, argv, done)
  return program
}

function addUp(program: Command, done: (code: ExitCode) => void): void {
  program
    .command('up')
    .description('start a real broker; prints "ready HOST:PORT" when clients can connect')
    .option('--config <file>', 'read settings from a Kafka server.properties file')
    .option('--env', 'read settings from KAFKA_… variables, as Kafka container images do')
    .option('--dir <dir>', 'the data directory; created if missing', UP_DEFAULTS.dir)
    .option('--host <host>', 'the address to listen on', UP_DEFAULTS.host)
    .option('--port <port>', 'the port to listen on; 0 picks a free one', integerIn(0, 65_535), UP_DEFAULTS.port)
    .option(
      '--advertise <host[:port]>',
      'the address to advertise to clients in containers or on other machines',
      advertisedAddress,
    )
    .option(
      '--topic <name[:partitions[:replicas]]>',
      'create this topic if it is missing; may be repeated',
      startingTopic,
    )
    .option('--node-id <id>', 'the id of this node', integerIn(0, 999_999_999))
    .option('--role <roles>', 'broker, controller, or broker,controller')
    .option('--controllers <list>', "the cluster's controllers; use the same list on every node: ID@HOST:PORT,…")
    .option('--cluster-id <id>', 'the cluster id for formatting an empty directory; use the same id on every node')
    .option('--set <key=value>', "a broker setting, by Kafka's name; may be repeated", keyValue, {})
    .option(
      '--brokers <n>',
      'start this many brokers on this machine (1 to 9), on consecutive ports from --port',
      integerIn(1, 9),
    )
    .addOption(
      new Option('--log <format>', 'log lines on standard error: text (default), or one JSON object each').choices(
        logFormats,
      ),
    )
    .addOption(new Option('--member', 'one of the brokers that --brokers starts').hideHelp())
    .action(async (values: UpFlags, command: Command) => {
      const flags = { ...typedOnly(values, command), set: values.set }
      const { brokers, advertise, log = 'text' } = flags
      logAs(log)
      const { configured } = await import('./configuration/configured.ts')
      const options = configured(flags, process.env)
      if (brokers === undefined) {
        logAs(log, Number(options.set['node.id'] ?? 1))
        const { up } = await import('./up.ts')
        return done(await up(options))
      }
      const { upCluster } = await import('./local-cluster/up-cluster.ts')
      done(await upCluster({ ...options, brokers, advertise }))
    })
}

function addDoctor(program: Command, done: (code: ExitCode) => void): void {
  program
    .command('doctor')
    .description('diagnose a Kafka cluster from here, or check that this machine can run samsa up')
    .argument('[host:port]', 'any Kafka broker; without it this machine is checked', anyListener)
    .option('--dir <dir>', 'for the local check: the data directory', './samsa-data')
    .option('--host <host>', 'for the local check: the address to listen on', '127.0.0.1')
    .option('--port <port>', 'for the local check: the port to listen on', integerIn(0, 65_535), 9092)
    .option('--json', 'print one JSON object instead')
    .action(async (address: Address | undefined, options: DoctorOptions, command: Command) => {
      const ofMachine = ['dir', 'host', 'port'].find((name) => command.getOptionValueSource(name) === 'cli')
      if (address !== undefined && ofMachine !== undefined) {
        command.error(`error: --${ofMachine} checks this machine, but HOST:PORT checks a cluster; use only one of them`)
      }
      const { doctor } = await import('./doctor/doctor.ts')
      done(await doctor(address, options))
    })
}

/** Options of `samsa bench` that do not apply to `--workload`. */
const sweepOptions = [
  ...['batchBytes', 'tailBatchBytes', 'acks', 'codecs', 'recordBytes', 'producers', 'inFlight', 'loads'],
  ...['latency', 'floor', 'image', 'svg', 'report'],
]

function addBench(program: Command, argv: readonly string[], done: (code: ExitCode) => void): void {
  program
    .command('bench')
    .description('measure a broker: throughput against batch size, acks, codec and more, latency against offered load')
    .option('--bootstrap <host:port>', 'a running broker (default: start samsa for the measurement)', hostAndPort)
    .option('--against <host:port>', 'another broker, measured in turns with the first in the same run', hostAndPort)
    .option('--against-name <name>', 'the name of the other broker in the report (default: its address)')
    .option('--batch-bytes <list>', 'batch sizes; 0 is a batch of one record', integersIn(0, 1_048_576))
    .addOption(new Option('--acks <which>', 'the acks setting (default: both)').choices(['1', 'all']))
    .option(
      '--tail-batch-bytes <list>',
      'batch sizes at which reading at the tail is measured',
      integersIn(0, 1_048_576),
    )
    .option('--codecs <list>', 'none, gzip, snappy, lz4, zstd; other sweeps use the first (default: all)', codecs)
    .option('--record-bytes <list>', 'bytes of each record; other sweeps use the first', integersIn(1, 1_000_000))
    .option('--partitions <list>', 'partitions; other sweeps use the first', integersIn(1, 64))
    .option('--producers <list>', 'producer connections; other sweeps use the first', integersIn(1, 64))
    .option(
      '--replicas <n>',
      'replicas of each partition; with more than one, starts that many brokers (default: 1)',
      integerIn(1, 9),
    )
    .option('--in-flight <n>', 'requests in flight per connection', integerIn(1, 100))
    .option('--repeats <n>', 'how many times each point is measured', integerIn(1, 100))
    .option('--seconds <n>', 'how long each point is measured; may be fractional', secondsUpTo(600))
    .option('--loads <list>', 'offered loads in percent of the highest rate', integersIn(1, 1_000))
    .option('--no-latency', 'skip the latency measurement')
    .option('--no-floor', 'skip the baseline (the minimal path)')
    .option(
      '--image [list]',
      'instead, measure the memory, time and event loop delay of a metadata image with this many partitions (default: 1000,3000,10000)',
      partitionCounts,
    )
    .addOption(
      new Option(
        '--workload [names]',
        'measure application traffic instead: activity-tracking, messaging, metrics-and-logs, changing-tables, stream-processing (default: all)',
      ).conflicts(sweepOptions),
    )
    .option(
      '--rate <n>',
      'mean records per second of --workload (default: depends on the workload)',
      integerIn(1, 1_000_000),
    )
    .option('--quick', 'a smoke test of a few seconds; its figures are not reliable')
    .option('--json <file>', 'also write the result as JSON')
    .option('--svg <file>', 'write the first chart as SVG')
    .option('--report <folder>', 'the folder for the report (default: reports/benchmarks/<date>)')
    .action(async (options: BenchOptions) => {
      const { bench } = await import('./bench.ts')
      done(await bench(options, provenanceOf(argv).command))
    })
}

function addLab(program: Command, done: (code: ExitCode) => void): void {
  program
    .command('lab')
    .description('open the page that shows Kafka at work: the brokers run in the browser, and time can be rewound')
    .argument('[scene|plan.json]', "a shared scene, '#lesson=…', or a plan whose run is shown instead of the lessons")
    .option('--out <file>', 'write the page to this file instead; it needs no server and no network')
    .addOption(
      new Option('--serve [host:port]', 'serve the page to a class on the local network, until Ctrl-C')
        .argParser(hostAndPort)
        .conflicts('out'),
    )
    .action(async (plan: string | undefined, options: LabOptions) => {
      const { lab } = await import('./lab.ts')
      done(await lab(plan, options))
    })
}

function addGrade(program: Command, done: (code: ExitCode) => void): void {
  program
    .command('grade')
    .description('grade lab submissions by running every attempt again')
    .argument('<file|folder...>', 'text files that the page has saved, or folders or zip archives of them')
    .option('--lessons <list>', 'only these lessons, such as offsets,in-sync (default: all)', words)
    .option('--csv <file>', 'write the results as CSV')
    .option('--gradescope <file>', 'write the results.json of one submission for Gradescope')
    .addOption(new Option('--lang <language>', 'the language of the report').choices(['en', 'ko']).default('en'))
    .action(async (paths: readonly string[], options: GradeOptions) => {
      const { grade } = await import('./grade/grade.ts')
      done(await grade(paths, options))
    })
}
