/** Reads the `inputs` of a simulation, and adds the process that feeds them. */

import { encodingOf, readAtMost } from '../../../real/file-start.ts'
import {
  FIRST_NUMBER,
  filledIn,
  isHttpHeader,
  SAMPLE_FORM,
  type SampleLine,
  sampleLines,
} from '../../../record-files/sample-lines.ts'
import { messageOf } from '../../../world/message-of.ts'
import { ApplicationError } from '../application-error.ts'
import { topicsOf } from '../check-definition.ts'
import type { ApplicationCode } from '../code/application-code.ts'
import type { Simulation } from '../definition.ts'
import { INSERT, rowIn, type Table, tableNamed } from './rows.ts'

/** The name of the process that feeds the inputs. */
export const FEEDER = 'inputs'

export interface Route {
  /** As the simulation writes it. */
  readonly name: string
  readonly method: string
  readonly process: string
  /** Default: the first on which the process listens. */
  readonly port: number | undefined
  readonly path: string
}

export interface Sample {
  /** A topic, a route or a table. */
  readonly to: string | Route | Table
  readonly lines: readonly SampleLine[]
}

const FILE_BYTES_MAX = 2 ** 20
const TOPIC = /^[\w.-]{1,249}$/
const ROUTE = /^(GET|POST|PUT|PATCH|DELETE) ([\w.-]+)(?::(\d{1,5}))?(\/\S*)?$/

/** `file` names the simulation in messages. @throws {ApplicationError} */
export function samplesOf(
  { inputs = {}, databases = {}, processes = {} }: Simulation<unknown>,
  code: ApplicationCode,
  file: string,
): readonly Sample[] {
  return Object.entries(inputs).map(([name, path]) => {
    if (Object.hasOwn(processes, FEEDER))
      refuse(`${file}: the process that feeds \`inputs\` is called ${FEEDER}; give yours another name`)
    const [, method, process = '', port, route = '/'] = ROUTE.exec(name) ?? []
    const table = tableNamed(name, databases)
    if (table === undefined && name.startsWith(INSERT))
      refuse(`${file}: "${name}" in inputs must name a PostgreSQL database and its table, such as 'INSERT db.outbox'`)
    if (method === undefined ? table === undefined && !TOPIC.test(name) : !Object.hasOwn(processes, process)) {
      const example = `POST ${Object.keys(processes)[0] ?? 'api'}/orders`
      refuse(
        `${file}: "${name}" in inputs is neither a topic nor a request to one of the processes, such as '${example}'`,
      )
    }
    const to =
      method === undefined
        ? (table ?? name)
        : { name, method, process, port: port === undefined ? undefined : Number(port), path: route }
    const lines = readSample(code.beside(path), path)
    if (method !== undefined) for (const line of lines) checkHeaders(line)
    if (table !== undefined) for (const line of lines) checkRow(line)
    return { to, lines }
  })
}

/** `shown` names the file in messages. @throws {ApplicationError} */
export function readSample(path: string, shown = path): readonly SampleLine[] {
  const text = textOf(path, shown)
  if (text.includes(PLACEHOLDER))
    refuse(
      `NOT TESTED: ${shown} has no real input yet; replace its line by one for each kind of record or request that the service gets`,
    )
  const lines = sampleLines(text, shown, refuse)
  for (const line of lines) filledIn(line, FIRST_NUMBER)
  return lines
}

/** Marks the sample that `samsa init` writes for the user to fill in. */
export const PLACEHOLDER = 'replace this value with a real one'

/** The feeder has no code in the user's file, so its `main` is only a stand-in. */
export function withFeeder(simulation: Simulation<unknown>, samples: readonly Sample[]): Simulation<unknown> {
  if (samples.length === 0) return simulation
  const { cluster = {}, processes } = simulation
  const fed = samples.flatMap(({ to }) => (typeof to === 'string' ? [[to, {}] as const] : []))
  const topics = { ...Object.fromEntries(fed), ...topicsOf(simulation) }
  const feeder = { faults: false, restart: 'never', main: () => undefined } as const
  return { ...simulation, cluster: { ...cluster, topics }, processes: { ...processes, [FEEDER]: feeder } }
}

function checkRow(line: SampleLine): void {
  if (Object.keys(rowIn(filledIn(line, FIRST_NUMBER).record)).length === 0)
    line.refuse('a row must be an object with its columns, such as {"value": {"id": "order-{n}"}}')
}

function checkHeaders(line: SampleLine): void {
  for (const { key, value } of filledIn(line, FIRST_NUMBER).record.headers ?? []) {
    if (!isHttpHeader(key, Buffer.from((value ?? '') as Uint8Array).toString()))
      line.refuse(`"${key}" cannot be a header of an HTTP request; use a name without spaces, and a value on one line`)
  }
}

function textOf(path: string, shown: string): string {
  try {
    const bytes = readAtMost(path, FILE_BYTES_MAX + 1)
    if (bytes.length > FILE_BYTES_MAX) throw new Error('it is larger than 1 MiB')
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes)
  } catch (error) {
    return refuse(
      `cannot read the sample ${shown}: ${messageOf(error)}; it must be text in UTF-8 or UTF-16, in which ${SAMPLE_FORM}`,
    )
  }
}

function refuse(message: string): never {
  throw new ApplicationError(message)
}
