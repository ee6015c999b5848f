/** Turns a message from the log of a broker or a service into a line. */

import type { Line } from './entry.ts'

/** A mirrored partition, `source.orders-0`, also stands for its original. */
export function loggedLine(message: string): Line {
  const mentions = (message.match(/(?<![\w.-])[\w.-]+-\d+/g) ?? []).flatMap((name) =>
    name.split('.').map((_, at, parts) => parts.slice(at).join('.')),
  )
  return mentions.length === 0 ? { what: message } : { what: message, mentions }
}
