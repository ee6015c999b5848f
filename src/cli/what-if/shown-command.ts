/** The command that has made a report, as its page shows it. */

import { samsaCommand } from '../../real/samsa-command.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import { asTyped } from '../../real/shell.ts'
import type { WhatIfSetup } from '../../what-if/options.ts'

/** A `KEY=VALUE` keeps its value only if the search has read exactly that, because any other may be a password. */
export function shownCommand(
  words: readonly string[],
  { settings, topicSettings, producer, consumer }: WhatIfSetup,
): string {
  const read = [settings, topicSettings, producer, consumer].flatMap((part) => Object.entries(part ?? {}))
  const shown = words.map((word) => {
    const [, option, name, value] = /^(--[\w-]+=|(?!--))([^=]*)=(.*)$/s.exec(word) ?? []
    const isSafe =
      value === undefined || value === '' || read.some((pair) => pair[0] === name && String(pair[1]) === value)
    return asTyped(isSafe ? word : `${option}${name}=***`)
  })
  return secrets.hideInOutput([samsaCommand(), ...shown].join(' '))
}
