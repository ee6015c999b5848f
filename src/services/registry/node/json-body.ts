/** Decodes and parses the body of a request. Nothing is replaced or guessed, and the limits are checked before it is parsed. */

import { isUtf8 } from 'node:buffer'
import { messageOf } from '../../../world/message-of.ts'
import { Refusal } from '../requests/answers.ts'

const DEPTH_MAX = 200
/** A parsed value takes up to a hundred times its size in memory. The schema itself is one string. */
const VALUES_MAX = 100_000

/** Returns undefined for an empty body. @throws {Refusal} */
export function parseBody(bytes: Buffer, contentType = ''): unknown {
  const text = decode(bytes, /;\s*charset\s*=\s*"?([^\s";]+)/i.exec(contentType)?.[1])
  if (text.trim() === '') return undefined
  checkLimits(text)
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new Refusal('badRequest', `the body is not valid JSON: ${messageOf(error)}`)
  }
}

/** A byte order mark decides. The declared charset counts only if the body is not UTF-8, because some clients declare a wrong default. */
function decode(bytes: Buffer, declared: string | undefined): string {
  const marked = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)]
  const isPlain = isUtf8(bytes) && !bytes.includes(0)
  const charset = marked ?? (isPlain ? 'utf-8' : (declared ?? 'utf-8'))
  try {
    return new TextDecoder(charset, { fatal: true }).decode(bytes)
  } catch {
    const next = 'send it uncompressed and in UTF-8, or name its charset in the Content-Type header'
    throw new Refusal('badRequest', `the body is not valid ${charset.toUpperCase()}; ${next}`)
  }
}

function checkLimits(text: string): void {
  let depth = 0
  let values = 0
  let isInString = false
  for (let at = 0; at < text.length; at++) {
    const character = text[at]
    if (character === '"') isInString = !isInString
    else if (isInString) at += character === '\\' ? 1 : 0
    else if (character === ']' || character === '}') depth--
    else if (character === ',' || character === '[' || character === '{') {
      if (character !== ',' && ++depth > DEPTH_MAX)
        throw new Refusal('badRequest', `the body is nested deeper than ${DEPTH_MAX} levels`)
      if (++values > VALUES_MAX) throw new Refusal('bodyTooLarge', `the body has more than ${VALUES_MAX} JSON values`)
    }
  }
}
