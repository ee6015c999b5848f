/**
 * Keeps only the options that the user passed. Defaults are dropped, because they must not override a configuration
 * file.
 */

import type { Command } from 'commander'

export function typedOnly<T extends object>(values: T, command: Command): Partial<T> {
  const typed = Object.entries(values).filter(([name]) => command.getOptionValueSource(name) !== 'default')
  return Object.fromEntries(typed) as Partial<T>
}
