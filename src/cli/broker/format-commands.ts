/**
 * The options of `samsa format`, `info` and `random-uuid`. They have the same long and short names as those of
 * `kafka-storage.sh`, so a script only needs to change the name of the program. `drop-setting` also works on a stopped node's directory.
 */

import { type Command, Option } from 'commander'
import type { ExitCode } from '../exit-codes.ts'
import { clusterId, featureLevel, integerIn, UP_DEFAULTS } from '../option-values.ts'
import { typedOnly } from '../typed-options.ts'
import type { FormatFlags, NodeFlags } from './format.ts'

export function addFormatCommands(program: Command, done: (code: ExitCode) => void): void {
  program
    .command('format')
    .description('prepare a directory for a node of a cluster, as kafka-storage does')
    .requiredOption('-t, --cluster-id <id>', 'the cluster id, the same for every node; see random-uuid', clusterId)
    .option('-c, --config <file>', 'the server.properties that names the node and its directory')
    .option('--dir <dir>', 'the data directory; created if missing', UP_DEFAULTS.dir)
    .option('--node-id <id>', 'the id of the node', integerIn(0, 999_999_999), 1)
    .addOption(
      new Option('-s, --standalone', 'start a quorum with this node as its only voter').conflicts('initialControllers'),
    )
    .option(
      '-I, --initial-controllers <voters>',
      'start a dynamic quorum with these voters: ID@HOST:PORT:DIRECTORY_ID,…',
    )
    .option('-N, --no-initial-controllers', 'join a dynamic quorum as an observer')
    .option('-r, --release-version <release>', 'start the cluster at the metadata.version of this release, such as 4.0')
    .option(
      '-f, --feature <feature=level>',
      'start the cluster at this feature level; may be repeated',
      featureLevel,
      new Map(),
    )
    .option(
      '-S, --add-scram <credential>',
      'start the cluster with this user, such as SCRAM-SHA-256=[name=alice,password=secret]; may be repeated',
      (value: string, earlier: readonly string[] = []) => [...earlier, value],
    )
    .option('-g, --ignore-formatted', 'skip a directory that is already formatted', false)
    .action(async (values: FormatFlags, command: Command) => {
      const { format } = await import('./format.ts')
      const { feature, ignoreFormatted, clusterId } = values
      done(await format({ ...typedOnly(values, command), feature, ignoreFormatted, clusterId }))
    })
  program
    .command('info')
    .description('show the node and cluster that a directory is formatted for')
    .option('-c, --config <file>', 'the server.properties that names the directory')
    .option('--dir <dir>', 'the data directory', UP_DEFAULTS.dir)
    .action(async (values: NodeFlags, command: Command) => {
      const { info } = await import('./format.ts')
      done(await info(typedOnly(values, command)))
    })
  program
    .command('drop-setting')
    .description('make a stopped node delete dynamic settings at its next start')
    .argument('<names...>', 'the broker settings, such as max.connections')
    .option('--all-brokers', "drop the defaults for all brokers instead of the node's own values", false)
    .option('-c, --config <file>', 'the server.properties that names the directory')
    .option('--dir <dir>', 'the data directory', UP_DEFAULTS.dir)
    .action(async (names: string[], values: NodeFlags & { allBrokers: boolean }, command: Command) => {
      const { dropSetting } = await import('./format.ts')
      done(await dropSetting(names, values.allBrokers, typedOnly(values, command)))
    })
  program
    .command('random-uuid')
    .description('print an id for a new cluster')
    .action(async () => {
      const { printRandomUuid } = await import('./format.ts')
      done(printRandomUuid())
    })
}
