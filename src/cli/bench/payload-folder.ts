/** Reads a folder for `--payload`: each file is one record, unchanged, in the order of their names. */

import { readdirSync, statSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { PAYLOAD_RECORD_BYTES_MAX, type Payload, payloadOf } from '../../bench/cluster/payload.ts'
import { POOL_BYTES } from '../../bench/load/batch-pool.ts'
import { abridged, grouped } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { messageOf } from '../../world/message-of.ts'
import { wrongUsage } from '../command-error.ts'
import { readFileStart } from '../text-file.ts'
import { containerFormatOf } from './container-formats.ts'

const ADVICE = 'each file directly in the folder of --payload is one record'
/** Files that the user does not see, and did not put there. */
const HIDDEN = /^\.|^(thumbs\.db|desktop\.ini|__MACOSX|icon\r)$|zone\.identifier$/i
/** Descriptions of the records, and editors' backups. */
const NO_RECORD = /^(readme|licen[cs]e)(\.|$)|(^|\.)schema\.json$|\.(avsc|avdl|proto|protoset|desc|xsd|bak)$|~$/i
const MANY_RECORDS = /\.(jsonl|ndjson|csv|tsv)$/i

/** Reads only as many files as the load generator uses. @throws {CommandError} */
export function readPayloadFolder(folder: string): Payload {
  const values: Uint8Array[] = []
  const skipped: string[] = []
  let doubt: string | undefined
  let totalBytes = 0
  for (const file of namesIn(folder)) {
    if (totalBytes >= POOL_BYTES) break
    const value = NO_RECORD.test(file) ? undefined : recordIn(join(folder, file))
    if (value === undefined) {
      skipped.push(file)
      continue
    }
    const format = MANY_RECORDS.test(file) ? 'a list of records; give it to --payload itself' : containerFormatOf(value)
    doubt ??= format && `${file} seems to be ${format}`
    values.push(value)
    totalBytes += value.length
  }
  if (values.length === 0) throw wrongUsage(`${folder} has no records; ${ADVICE}`)
  const name = basename(resolve(folder))
  return payloadOf(name, values, [
    ...(skipped.length === 0 ? [] : [`These entries of ${name} are not sent: ${abridged(skipped, 5)}.`]),
    ...(doubt === undefined ? [] : [`Each file of ${name} is sent as one record, but ${doubt}.`]),
  ])
}

function namesIn(folder: string): readonly string[] {
  const names = reading(folder, () => readdirSync(folder))
  return names.filter((name) => !HIDDEN.test(name)).sort(new Intl.Collator('en', { numeric: true }).compare)
}

/** Returns undefined for an empty file, and for anything but a file. */
function recordIn(path: string): Uint8Array | undefined {
  const stats = reading(path, () => statSync(path, { throwIfNoEntry: false }))
  if (stats?.isFile() !== true || stats.size === 0) return undefined
  if (stats.size <= PAYLOAD_RECORD_BYTES_MAX) return readFileStart(path, stats.size, ADVICE)
  throw wrongUsage(`${printable(path)} has more than ${grouped(PAYLOAD_RECORD_BYTES_MAX)} bytes; ${ADVICE}`)
}

function reading<T>(path: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw wrongUsage(printable(`cannot read ${path}: ${messageOf(error)}; ${ADVICE}`))
  }
}
