/** What time, the network, the machines and their disks do. A loss stays within the simulator's loss budget. */

import { apis } from '../../protocol/apis.ts'
import type { FetchResponse } from '../../protocol/messages/01-fetch.ts'
import { batchBytes } from '../../protocol/record-batch.ts'
import { counted } from '../../render/figures.ts'
import type { DiskOperationKind, DiskVerdict } from '../../sim/devices/sim-disk/disk-faults.ts'
import { replaceableBatches } from '../../sim/run/replaceable-batches.ts'
import { lookUp } from '../harness/present.ts'
import type { Step } from '../harness/stateful.ts'
import { diskFaultInWords, spaced } from '../harness/words.ts'
import type { Action, Cluster } from './cluster.ts'
import { type Call, CLIENT, type Held, type Traffic, traffics } from './network.ts'
import { BACKOFF_MS, FETCH_WAIT_MS, LAG_MS } from './setup.ts'
import { CONTROLLER, DISK_BYTES } from './stage.ts'

/** Prefers a broker that is in the middle of something. */
function pickBroker({ busy, ids }: Cluster, step: Step): number {
  return step.pick(busy === undefined ? ids : [...ids, busy.node, busy.node, busy.node])
}

export const wait: Action = (_, step) => {
  const ms = step.pick([BACKOFF_MS, FETCH_WAIT_MS, 2.5 * LAG_MS]) + 5
  step.say(`${ms} ms pass`)
  return ms
}

export const hold: Action = (cluster, step) =>
  holdTraffic(pickBroker(cluster, step), step.pick(traffics))(cluster, step)

export function holdTraffic(node: number, traffic: Traffic): Action {
  return ({ network }, step) => {
    if (network.isHeld(node, traffic)) return
    step.say(
      traffic === 'metadata'
        ? `broker ${node} stops receiving metadata`
        : `the network holds up broker ${node}'s ${traffic}`,
    )
    network.hold(node, traffic)
  }
}

export function holdOneResponse(node: number): Action {
  return ({ network }, step) => {
    const api = step.pick([apis.fetch, apis.listOffsets, apis.listOffsets])
    const number = step.integer(1, 2)
    step.say(
      `a fault is prepared: the response to broker ${node}'s ${number === 1 ? 'next' : 'second next'} ${api.name} will be held up`,
    )
    network.holdOne(node, api, number - 1)
    return 0
  }
}

export const release: Action = (cluster, step) => {
  const held = step.pickIfAny(cluster.network.holds)
  return held && releaseTraffic(held.node, held.traffic)(cluster, step)
}

export function releaseTraffic(node: number, traffic: Traffic): Action {
  return ({ network, brokers }, step) => {
    if (!network.isHeld(node, traffic)) return
    const what = step.pick(['all batches', 'a snapshot'])
    step.say(
      traffic === 'metadata'
        ? `broker ${node} receives the metadata that it has missed${what === 'a snapshot' ? ', as a snapshot' : ''}`
        : `the network delivers broker ${node}'s ${traffic} again`,
    )
    network.release(node, traffic)
    if (traffic === 'metadata') lookUp(brokers, node).learn(what)
  }
}

export const deliverOne: Action = (cluster, step) => {
  const { network, brokers } = cluster
  const held = step.pickIfAny([...network.held, ...network.holds.filter(({ traffic }) => traffic === 'metadata')])
  if (held === undefined) return
  if (!isMessage(held)) {
    step.say(`broker ${held.node} receives one batch of metadata`)
    return lookUp(brokers, held.node).learn('one batch')
  }
  deliver(cluster, held, step)
}

/** Some requests arrive although their senders have given up. */
export const deliverAbandoned: Action = (cluster, step) => {
  const { held, calls } = cluster.network
  for (const message of [...held]) if (!calls.has(message.call) && step.oneIn(2)) deliver(cluster, message, step)
}

function deliver({ network, stage }: Cluster, held: Held, step: Step): void {
  const isLate = !network.calls.has(held.call)
  if (isLate) stage.context.reach('request after its timeout')
  step.say(`${held.call.response ? 'the response to ' : ''}${describe(held.call)} arrives${isLate ? ' late' : ''}`)
  network.deliver(held)
}

export const closeConnection: Action = ({ network, stage }, step) => {
  const stuck = [...network.held].map(({ call }) => call).filter((call) => network.calls.has(call))
  const call = step.pickIfAny(stuck.length > 0 && !step.oneIn(3) ? stuck : [...network.calls])
  if (call === undefined) return
  const { client: node, server: peer } = call.request
  step.say(`the connection of ${describe(call)} closes`)
  stage.clock.apply({ node, resource: 'network', peer, untilUs: stage.nowUs })
  call.close()
}

/** Apache's brokers cut the last batch at the size limit, and no leader verifies the checksums of what it reads. */
export const damageResponse: Action = ({ network, stage }, step) => {
  const resultsOf = ({ request, response }: Call) =>
    (request.api === apis.fetch ? ((response as FetchResponse | undefined)?.responses ?? []) : [])
      .flatMap(({ partitions }) => partitions)
      .filter(({ records }) => records?.length)
  const held = step.pickIfAny(
    [...network.held].filter(({ call }) => network.calls.has(call) && resultsOf(call).length > 0),
  )
  if (held === undefined) return
  const result = step.pick(resultsOf(held.call))
  const records = result.records!
  const isCut = batchBytes(records, 0) < records.length && step.oneIn(2)
  step.say(`the response to ${describe(held.call)} arrives, and its last batch is ${isCut ? 'cut' : 'corrupt'}`)
  if (isCut) Object.assign(result, { records: records.subarray(0, -step.integer(1, 20)) })
  else {
    records[records.length - 2]! ^= 1
    stage.misled.push(held.node)
  }
  network.deliver(held)
}

export const endProcess: Action = (cluster, step) => endProcessOf(pickBroker(cluster, step))(cluster, step)

const ENDS = ['stop', 'process', 'power', 'disk'] as const

export function endProcessOf(id: number, ends: readonly (typeof ENDS)[number][] = ENDS): Action {
  return (cluster, step) => {
    const { machines, model } = cluster.stage
    const broker = lookUp(cluster.brokers, id)
    const how = step.pick(ends)
    if (broker.state === 'ended' || !model.lossWindows.allows([id], how === 'stop' ? 'process' : how)) return
    if (how === 'stop') {
      if (broker.state !== 'serving') return
      step.say(`broker ${id} shuts down`)
      cluster.controller.beginShutdown(id)
      return broker.stop()
    }
    step.say(`broker ${id} ${how === 'process' ? 'is killed' : `loses ${how === 'disk' ? 'its disk' : 'power'}`}`)
    if (how === 'process') return machines.node(id).kill()
    broker.end = 'power-loss'
    machines.node(id).powerLoss()
    if (how === 'power') return
    cluster.noteEnds()
    machines.node(id).disk.wipe()
    model.apply({ type: 'DiskReplaced', node: id, isCovered: true })
  }
}

export const startProcess: Action = (cluster, step) => {
  const broker = step.pickIfAny([...cluster.brokers.values()].filter(({ state }) => state === 'ended'))
  if (broker === undefined) return
  step.say(`broker ${broker.id} starts`)
  cluster.start(broker.id)
  return 15
}

export const fillOrFreeDisk: Action = (cluster, step) => {
  const { machines } = cluster.stage
  const full = cluster.ids.find((id) => machines.node(id).disk.othersBytes > 0)
  const { id, disk } = machines.node(full ?? pickBroker(cluster, step))
  step.say(`the disk of broker ${id} ${full === undefined ? 'is full' : 'has space again'}`)
  disk.othersBytes = full === undefined ? DISK_BYTES - disk.usedBytes : 0
}

/** A bit flips in a flushed batch, of which every other replica has an intact copy. */
export function damageBatch(node: number): Action {
  return ({ stage: { machines, model }, ids }, step) => {
    const batch = step.pickIfAny(replaceableBatches(machines, ids, node))
    if (batch === undefined || !model.lossWindows.allows([node], 'disk')) return
    const { file: path, header } = batch
    const position = batch.position + step.integer(0, header.sizeBytes - 1)
    step.say(`a bit flips in the batch at offset ${header.baseOffset} of ${path} on broker ${node}`)
    machines.node(node).disk.rot(path, position, step.integer(0, 7))
    model.apply({ type: 'FileCorrupted', node, path, position, isCovered: true })
  }
}

/** Delays the next operation of this kind on a broker's logs, or the one after it. */
export function delayDisk(id: number, kind: DiskOperationKind, ms: number): Action {
  return ({ stage }, step) => {
    const verdict: DiskVerdict = { kind: 'delay', us: ms * 1000 }
    let skips = Number(step.oneIn(3))
    step.say(
      `a fault is prepared on broker ${id}: ${diskFaultInWords(verdict, `the ${skips > 0 ? 'second ' : ''}next ${kind}`)}`,
    )
    stage.machines.node(id).disk.injector = (operation) =>
      operation.kind === kind && skips-- === 0 ? verdict : undefined
    return 0
  }
}

/** Disturbs one of the next few operations of one of these kinds. */
export function disturbDisk(...kinds: readonly DiskOperationKind[]): Action {
  return (cluster, step) => {
    const { machines, model, clock } = cluster.stage
    const { id, disk } = machines.node(pickBroker(cluster, step))
    const kind = step.pick(kinds)
    const isWrite = kind === 'append' || kind === 'create'
    const usual: DiskVerdict = isWrite ? { kind: 'full' } : { kind: 'delay', us: step.pick([30_000, 150_000]) }
    const verdict = step.oneIn(4) ? ({ kind: 'error' } as const) : usual
    const isLoss = verdict.kind === 'error' && kind.startsWith('sync')
    let left = step.integer(1, 3)
    const later = left > 1 ? `, after ${counted(left - 1, 'such operation')}` : ''
    step.say(
      `a fault is prepared on broker ${id}: ${diskFaultInWords(verdict, `the disk operation "${spaced(kind)}"`)}${later}`,
    )
    disk.injector = (operation) => {
      if (operation.kind !== kind || --left !== 0) return undefined
      if (verdict.kind !== 'delay' && !model.lossWindows.allows([id], isLoss ? 'power' : 'process')) return undefined
      if (verdict.kind === 'full') clock.apply({ node: id, resource: 'space', untilUs: model.nowUs + 100_000 })
      if (isLoss) lookUp(cluster.brokers, id).end = 'failed-sync'
      return verdict
    }
    return 0
  }
}

function isMessage(held: object): held is Held {
  return 'call' in held
}

function describe({ request: { api, client, server } }: Call): string {
  const sender = client === CLIENT ? 'a client' : `broker ${client}`
  return `${sender}'s ${api.name} to ${server === CONTROLLER ? 'the controller' : `broker ${server}`}`
}
