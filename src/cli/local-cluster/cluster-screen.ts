/**
 * Renders a cluster for a terminal: the brokers, as many partitions as fit, recent events, and the keys. The lines are
 * plain ASCII and fill the screen exactly. On a short screen, the brokers and the keys are dropped last.
 */

import { aligned } from '../../render/columns.ts'
import { counted, grouped } from '../../render/figures.ts'
import { printableAscii } from '../../render/printable.ts'
import { isWhole, nothing, type PartitionPicture, type ReplicaPicture, sumsByBroker } from './cluster-picture.ts'
import { type ClusterView, isAbsent } from './cluster-view.ts'

export interface ScreenLine {
  readonly text: string
  readonly style?: 'bold' | 'dim' | 'inverse'
}

export interface ScreenSize {
  readonly columns: number
  readonly rows: number
}

export interface Shown extends ClusterView {
  /** The id of the selected broker. */
  readonly chosen: number
  /** Oldest first. */
  readonly happened: readonly string[]
  /** Whether the cluster is stopping. */
  readonly isEnding: boolean
}

/** Up to this many rows are reserved for recent events. */
const HAPPENED_ROWS = 5

export function screenLines(shown: Shown, { columns, rows }: ScreenSize): readonly ScreenLine[] {
  const [title, ...brokers] = brokerLines(shown, columns)
  const keys: ScreenLine = { text: keysText(shown), style: 'dim' }
  const left = rows - brokers.length - 1
  const lines = left < 1 ? brokers.slice(0, rows - 1) : [title!, ...brokers, ...rest(shown, left - 1)]
  while (lines.length < rows - 1) lines.push({ text: '' })
  return [...lines, keys].map((line) => ({ ...line, text: fitted(line.text, columns) }))
}

/** On a narrow screen, the addresses are omitted. */
function brokerLines(shown: Shown, columns: number): ScreenLine[] {
  const { brokers, chosen } = shown
  const table = brokerTable(shown)
  const whole = aligned(table, (column) => column >= 4)
  const withoutEndpoints = table.map(([id, _endpoint, ...cells]) => [id!, ...cells])
  const narrow = aligned(withoutEndpoints, (column) => column >= 3)
  const [head, ...rows] = whole[0]!.length + 2 <= columns ? whole : narrow
  return [
    { text: `samsa: ${counted(brokers.length, 'broker')}, ${partitionsText(shown)}`, style: 'bold' },
    { text: `  ${head}`, style: 'dim' },
    ...rows.map((row, index) => {
      const isChosen = brokers[index]!.id === chosen
      return isChosen ? ({ text: `> ${row}`, style: 'inverse' } as const) : { text: `  ${row}` }
    }),
  ]
}

function brokerTable({ brokers, picture }: Shown): string[][] {
  const sums = sumsByBroker(picture)
  return [
    ['broker', 'address', 'state', 'controller', 'leads', 'in ISR', 'behind'],
    ...brokers.map(({ id, endpoint, state }) => {
      const { leads, inSync, replicas, behind } = sums.get(id) ?? nothing
      const place = [String(id), endpoint, state, picture.controller === id ? 'active' : '']
      return [...place, grouped(leads), `${grouped(inSync)} of ${grouped(replicas)}`, grouped(behind)]
    }),
  ]
}

/** The states of the brokers that are known not to work, by their ids. */
type Absences = ReadonlyMap<number, string>

function absencesOf({ brokers }: ClusterView): Absences {
  return new Map(brokers.filter(isAbsent).map(({ id, state }) => [id, state]))
}

/** Whether a partition has a leader, and all of its replicas are in the ISR and on working brokers. */
function isHealthy(partition: PartitionPicture, absences: Absences): boolean {
  return isWhole(partition) && !partition.replicas.some(({ broker }) => absences.has(broker))
}

function partitionsText(view: ClusterView): string {
  const { partitions } = view.picture
  const absences = absencesOf(view)
  const led = partitions.filter(({ leader }) => leader >= 0 && !absences.has(leader)).length
  const whole = partitions.filter((partition) => isHealthy(partition, absences)).length
  const total = partitions.length
  if (total === 0) return 'no topics yet'
  if (whole === total) return `${counted(total, 'partition')}, every replica in sync`
  const leaderless = led === total ? '' : `, ${grouped(total - led)} without a live leader`
  return `${grouped(whole)} of ${counted(total, 'partition')} fully in sync${leaderless}`
}

/** The partitions and the recent events, each after a blank line. */
function rest(shown: Shown, rows: number): ScreenLine[] {
  const { picture, happened } = shown
  const wanted = picture.partitions.length === 0 ? 0 : picture.partitions.length + 2
  const forPartitions = Math.min(wanted, Math.max(0, rows - Math.min(HAPPENED_ROWS, happened.length + 1)))
  const partitions = partitionLines(picture.partitions, absencesOf(shown), forPartitions)
  const left = rows - partitions.length - 1
  const latest = left < 1 ? [] : happened.slice(-left)
  return [...partitions, ...(latest.length === 0 ? [] : [{ text: '' }]), ...latest.map((text) => ({ text }))]
}

/** Unhealthy partitions come first. */
function partitionLines(partitions: readonly PartitionPicture[], absences: Absences, rows: number): ScreenLine[] {
  if (rows < 3) return []
  const sorted = [...partitions].sort((a, b) => Number(isHealthy(a, absences)) - Number(isHealthy(b, absences)))
  const room = rows - 2
  const shown = sorted.length <= room ? sorted : sorted.slice(0, room - 1)
  const table = shown.map(({ topic, partition, leader, replicas }) => [
    `${shortened(topic, TOPIC_LENGTH_MAX)}-${partition}`,
    leader < 0 ? 'none' : String(leader),
    replicas.map((replica) => replicaText(replica, leader, absences)).join('  '),
  ])
  const [head, ...lines] = aligned([['partition', 'leader', 'replicas (records behind)'], ...table], () => false)
  const more = sorted.length - shown.length
  return [
    { text: '' },
    { text: `  ${head}`, style: 'dim' },
    ...lines.map((text) => ({ text: `  ${text}` })),
    ...(more === 0 ? [] : [{ text: `  and ${grouped(more)} more`, style: 'dim' } as const]),
  ]
}

function replicaText({ broker, isInSync, behind }: ReplicaPicture, leader: number, absences: Absences): string {
  const absence = absences.get(broker)
  const inIsr = absence === undefined ? String(broker) : `${broker} ${absence}, still in ISR`
  const name = isInSync ? inIsr : `${broker} out of sync`
  if (broker === leader) return name
  return `${name} (${behind === undefined ? '?' : grouped(behind)})`
}

function keysText({ brokers, isEnding }: Shown): string {
  if (isEnding) return 'Stopping. Press Ctrl-C again to exit at once.'
  const choice = brokers.length === 1 ? '' : `1-${brokers.length} select   `
  return `${choice}k kill   p pause or resume   r restart   q quit`
}

/** Topic names can have up to 249 characters, so they are shortened. */
const TOPIC_LENGTH_MAX = 30

function shortened(topic: string, lengthMax: number): string {
  const safe = printableAscii(topic)
  return safe.length <= lengthMax ? safe : `${safe.slice(0, lengthMax - 3)}...`
}

function fitted(text: string, columns: number): string {
  return printableAscii(text).slice(0, columns).padEnd(columns)
}
