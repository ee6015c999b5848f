/** What `samsa produce --input-format` would send for a file, without a process or a broker. */

import { Readable } from 'node:stream'
import { CommandError } from '../../src/cli/command-error.ts'
import { inputLines } from '../../src/cli/kafka/records/input-lines.ts'
import { InputRecords } from '../../src/cli/kafka/records/input-records.ts'
import type { ExportFormat } from '../../src/record-files/exports/formats.ts'
import type { LineRecord } from '../../src/record-files/record-json.ts'

/** Returns the records, or why the file is refused. */
export async function imported(file: string | Buffer, inputFormat: ExportFormat): Promise<LineRecord[] | string> {
  const input = new InputRecords({ format: 'text', inputFormat }, () => undefined)
  const records: LineRecord[] = []
  try {
    for await (const lines of inputLines(Readable.from([Buffer.from(file)]), { bytesMax: 2 ** 20, endsAtCr: true })) {
      for (const { line, record } of [...lines].flatMap((each) => [...input.read(each)])) {
        if (typeof record === 'string') return `line ${line.number}: ${record}`
        records.push(record)
      }
    }
  } catch (error) {
    if (error instanceof CommandError) return error.message
    throw error
  }
  return input.problem(true) ?? records
}
