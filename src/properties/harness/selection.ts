/** Which properties a word on the command line selects. */

import type { Description } from './property.ts'

/** A property's name selects only that property. `groups` and `src/broker/groups/` both select the part `broker/groups/share`. */
export function selectedBy<Each extends Description>(word: string, properties: readonly Each[]): Each[] {
  const named = properties.filter(({ name }) => name === word)
  if (named.length > 0) return named
  const folder = word.replaceAll('\\', '/').replace(/^(\.\/)?src\/|\/$/g, '')
  return properties.filter(
    ({ guarantees, parts }) =>
      guarantees.some((guarantee) => guarantee === word) || parts.some((part) => `/${part}/`.includes(`/${folder}/`)),
  )
}
