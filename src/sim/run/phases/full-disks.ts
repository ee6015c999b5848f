/**
 * The first part of the liveness phase, if a `full-disk` fault outlasts the healing. Everything else works, so the bound of "a
 * partition is writable while enough replicas have room" runs. The space is freed when the programs have finished, or have had
 * their time: some operations need every replica.
 */

import type { Run } from '../run.ts'
import type { Server } from '../server.ts'
import { poll, SECOND_US, sleepUntil } from './deadlines.ts'

/** Longer than an election, a start and the invariant's bound. */
const FULL_US_MIN = 12 * SECOND_US
const FULL_US_MAX = 30 * SECOND_US

/** `core` has just been healed. */
export async function outlastFullDisks(run: Run, core: readonly Server[]): Promise<void> {
  const { loop } = run.machines
  const full = core.filter(({ node }) => node.disk.staysFullUntilUs > loop.nowUs)
  if (full.length === 0) return
  for (const { id, node } of full) {
    // Other faults may have taken the space of the reserve, without which the node cannot follow the metadata.
    const modelled = run.sites.find(({ servers }) => servers.some((server) => server.id === id))!.model.node(id)
    const leftBytes = modelled.hasReserve ? 0 : modelled.setting('internal.disk.reserve.bytes')
    node.disk.othersBytes = node.disk.freeBytes - leftBytes
  }
  await sleepUntil(loop, loop.nowUs + FULL_US_MIN)
  await poll(loop, FULL_US_MAX - FULL_US_MIN, () => run.programs.unfinished.length === 0)
  for (const { node } of full) node.disk.othersBytes = 0
  run.timeline?.add('fault', 'the full disks have room again')
}
