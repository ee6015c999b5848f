/** Declares `--command-config`, the file with a client's TLS and SASL settings, as Kafka's tools call it. */

import type { Command } from 'commander'

export const COMMAND_CONFIG_HELP = 'a client.properties file with client.id and the settings for TLS and SASL'

/**
 * Before the command runs, the file becomes its options `security` and `clientId`. The file's brokers become `bootstrap`, unless that was
 * typed.
 */
export function withCommandConfig(command: Command): Command {
  return command.option('--command-config <file>', COMMAND_CONFIG_HELP).hook('preAction', async () => {
    const path: unknown = command.getOptionValue('commandConfig')
    if (typeof path !== 'string') return
    const { readCommandConfig } = await import('./configuration/command-config.ts')
    const { security, clientId, bootstrap } = readCommandConfig(path)
    command.setOptionValue('security', security)
    command.setOptionValue('clientId', clientId)
    if (bootstrap !== undefined && command.getOptionValueSource('bootstrap') !== 'cli') {
      command.setOptionValue('bootstrap', bootstrap)
    }
  })
}
