/** Learns the secrets that a service may load from `.env` files by itself, and then print. */

import { readdirSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { parse } from 'dotenv'
import { unlessFailed } from '../../world/caught.ts'
import { decodeFile, readAtMost } from '../file-start.ts'
import { secrets } from './secrets.ts'

const ENV_FILE = /(^|[\\/])\.env\.[\w.-]+$|\.env$/
const UNQUOTED = /^[ \t]*(?:export )?([\w.-]+)[ \t]*=[ \t]*([^\s"'].*)/gm
const FILE_BYTES_MAX = 2 ** 20

/** Reads those in the service's folder, and those that its command names. */
export function learnEnvFiles(folder: string, command: readonly string[] = []): void {
  const words = command.flatMap((word) => word.split(/[\s=;]/))
  const named = words.filter((word, at) => ENV_FILE.test(word) || words[at - 1]?.startsWith('--env-file'))
  const beside = ifReadable(() => readdirSync(folder))?.filter((name) => ENV_FILE.test(name)) ?? []
  for (const path of [...beside, ...named].map((name) => resolve(folder, name))) {
    // A password manager may serve the file as a pipe, which only the service may read.
    const text = ifReadable(() => (statSync(path).isFile() ? decodeFile(readAtMost(path, FILE_BYTES_MAX)) : ''))
    secrets.learnSettings(parse(text ?? ''))
    // Any tool may read the file. For most, unlike dotenv, only a # after a space begins a comment.
    for (const [, name, value] of (text ?? '').matchAll(UNQUOTED))
      secrets.learnSettings({ [name!]: value!.split(/\s#/, 1)[0]!.trim() })
  }
}

/** What samsa cannot read, the service cannot read either. */
function ifReadable<T>(read: () => T): T | undefined {
  return unlessFailed(read)
}
