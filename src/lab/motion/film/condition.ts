/** The condition of a machine at a moment: whether it runs, what troubles it, and how much of its session is left. */

import { countWhile } from '../../../world/binary-search.ts'
import type { Change } from '../../recording/change.ts'
import type { Film } from './film.ts'
import type { Machine, Trouble } from './subject.ts'

export interface Session {
  readonly leftUs: number
  readonly wholeUs: number
}

export interface Condition {
  /** `off` is a spare machine that has not been started. */
  readonly state: 'off' | 'down' | 'starting' | 'running'
  readonly trouble: Trouble['kind'] | undefined
  readonly isActiveController: boolean
  /** Whether the controller has fenced it, and has received no heartbeat since. */
  readonly isFenced: boolean
  /** Defined while its heartbeats are missing and its session has not expired yet. */
  readonly session: Session | undefined
}

const DOWN: readonly Trouble['kind'][] = ['power', 'kill', 'stop']

export function conditionOf(film: Film, machine: Machine, atUs: number): Condition {
  const { heartbeatsUs, firstUs } = film.machineHistories.get(machine)!
  const troubles = film.troubles.filter(
    ({ name, fromUs, untilUs }) => name === machine.name && fromUs <= atUs && atUs < untilUs,
  )
  const trouble = (troubles.find(({ kind }) => DOWN.includes(kind)) ?? troubles[0])?.kind
  const started = lastStep(film, machine, 'node', atUs)
  const node = started?.change.state
  const member = lastStep(film, machine, 'member', atUs)?.change
  const isDown = (trouble !== undefined && DOWN.includes(trouble)) || node === 'down' || member?.state === 'gone'
  const isOff = machine.isSpare === true && node === undefined && member === undefined && atUs < firstUs
  const heardUs = heartbeatsUs[countWhile(heartbeatsUs, (us) => us <= atUs) - 1]
  const fencedUs = lastStep(film, machine, 'fenced', atUs)?.atUs ?? Number.NEGATIVE_INFINITY
  // A broker that is its own controller sends no heartbeats over the network.
  const isFenced = fencedUs >= Math.max(heardUs ?? 0, node === 'ready' ? started!.atUs : 0)
  const hasSession = heardUs !== undefined && !isFenced && trouble !== 'stop' && member?.hasLeft !== true
  return {
    state: isOff ? 'off' : isDown ? 'down' : node === 'starting' ? 'starting' : 'running',
    trouble,
    isActiveController: activeSinceUs(film, machine, atUs) !== undefined,
    isFenced,
    session: hasSession
      ? sessionOf(film, machine, { atUs, heardUs, isSilent: isDown || trouble === 'pause' })
      : undefined,
  }
}

/** The machine's last step of that kind up to that time. */
export function lastStep<Kind extends Change['kind']>(film: Film, machine: Machine, kind: Kind, atUs: number) {
  const step = film.machineHistories
    .get(machine)!
    .steps.findLast((each) => each.atUs <= atUs && each.change.kind === kind)
  return step as { readonly atUs: number; readonly change: Extract<Change, { kind: Kind }> } | undefined
}

function activeSinceUs(film: Film, node: Machine, atUs: number): number | undefined {
  const elected = lastStep(film, node, 'controller', atUs)
  if (elected?.change.isActive !== true) return undefined
  const isDown = ({ change }: { change: Change }): boolean => change.kind === 'node' && change.state === 'down'
  const hasDied = film.machineHistories
    .get(node)!
    .steps.some((step) => isDown(step) && step.atUs > elected.atUs && step.atUs <= atUs)
  return hasDied ? undefined : elected.atUs
}

function sessionOf(
  film: Film,
  machine: Machine,
  at: { atUs: number; heardUs: number; isSilent: boolean },
): Session | undefined {
  const { atUs, isSilent } = at
  let { heardUs } = at
  if (machine.role === 'broker') {
    // Sessions are kept by the active controller, and a new one starts them over.
    const peers = film.machines.filter((other) => other !== machine && other.cluster === machine.cluster)
    const electionsUs = peers.flatMap((other) => activeSinceUs(film, other, atUs) ?? [])
    if (electionsUs.length === 0) return undefined
    heardUs = Math.max(heardUs, ...electionsUs)
  } else if (
    !isSilent &&
    !film.troubles.some(({ name, fromUs, untilUs }) => name === machine.name && fromUs <= atUs && atUs < untilUs)
  ) {
    // A healthy member sends no heartbeats while it waits to join.
    return undefined
  }
  const wholeUs = film.sessionUs(machine, atUs)
  if (wholeUs === undefined) return undefined
  const leftUs = heardUs + wholeUs - atUs
  return leftUs > 0 && (isSilent || leftUs < wholeUs / 2) ? { leftUs, wholeUs } : undefined
}
