/**
 * Kills a broker in the middle of storing. A kill at a random moment would rarely hit, so the broker is kept busy and stopped
 * again and again. If its files then look different than between two requests, it is killed in that state, once for each such
 * state. The files only choose the moment: the verdict comes from the responses after the restart.
 *
 * Windows cannot stop a process, so there the broker is only killed while it is busy.
 */

import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { hasSignals } from '../../../real/processes/process-tree.ts'
import type { Pending } from '../client/connection.ts'
import type { RequestScene } from './requests.ts'

/** The size of each file, by its path in the broker's folder. */
type Sizes = ReadonlyMap<string, number>

const KILLS_MAX = 4
const BACKLOG = 40
/** A search ends after so many stops between which the broker has worked, so many requests, or so much time. */
const SEARCH = { stops: 100, requests: 1000, ms: 2000 } as const

const states = {
  missing: inBoth('is missing', '없음'),
  shorter: inBoth('is shorter than before', '전보다 짧음'),
  partial: inBoth('has a part of a write', '쓰기의 일부만 있음'),
  behind: inBoth('has fewer writes than were acknowledged', 'ack를 보낸 것보다 적게 기록됨'),
  added: inBoth('is new', '새로 생김'),
} as const

export async function killWhileStoring(scene: RequestScene): Promise<void> {
  const { cluster, send, audit } = scene
  const tried = new Set<Bilingual>()
  for (let kills = 0; kills < KILLS_MAX && tried.size === kills; kills++) {
    const unanswered = await stopInNewState(scene, tried)
    await cluster.restart()
    await takeResponses(unanswered)
    await audit!()
  }
  // What a kill has left must not spoil later writes.
  await send(cluster.client()).reply()
  await cluster.restart()
  await audit!()
}

/** Adds the state that it finds to `tried`. Returns the requests whose responses it has not checked. */
async function stopInNewState({ cluster, send }: RequestScene, tried: Set<Bilingual>): Promise<Pending<unknown>[]> {
  const connection = cluster.connect()
  const backlog: Pending<unknown>[] = []
  const refill = () =>
    connection.write(
      connection.withhold(() => {
        while (backlog.length < BACKLOG) backlog.push(send(connection))
      }).bytes,
    )
  if (!hasSignals) {
    refill()
    await backlog.shift()!.reply()
    return backlog
  }
  const look = () => sizesIn(cluster.directoryOf(1))
  const atRest: Sizes[] = []
  while (atRest.length < 2) {
    await send(connection).reply()
    await cluster.patience.sleep(0.02)
    atRest.push(look())
  }
  const program = cluster.program(1)
  const endMs = cluster.patience.nowMs + SEARCH.ms
  program.freeze(true)
  for (
    let turn = 0, stops = 0, answered = 0;
    stops < SEARCH.stops && answered < SEARCH.requests && cluster.patience.nowMs < endMs;
    turn++
  ) {
    refill()
    program.freeze(false)
    // A timer would leave a fast broker the time for its whole backlog.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 0.03 * (1 + (turn % 16)))
    program.freeze(true)
    await sleep(1)
    const count = await takeResponses(backlog)
    answered += count
    stops += Math.sign(count)
    const newState = () => statesOf(look(), atRest, answered).find(({ state }) => !tried.has(state))
    if (newState() === undefined) continue
    // The stop lets a system call finish.
    await cluster.patience.sleep(0.02)
    const { file, state } = newState() ?? {}
    if (state === undefined) continue
    tried.add(state)
    cluster.story.push(
      inBoth(`At this moment the file ${file} ${state.en}.`, `이 순간 ${file} 파일의 상태: ${state.ko}.`),
    )
    break
  }
  return backlog
}

async function takeResponses(backlog: Pending<unknown>[]): Promise<number> {
  const { length } = backlog
  while (backlog[0]?.exchange.response !== undefined) await backlog.shift()!.reply()
  return length - backlog.length
}

/** `before` and `rest` are one request apart, and `answered` requests have followed. */
function statesOf(now: Sizes, [before, rest]: readonly Sizes[], answered: number) {
  const stateOf = (file: string): Bilingual | undefined => {
    if (!now.has(file)) return states.missing
    if (!rest!.has(file)) return states.added
    const growth = now.get(file)! - rest!.get(file)!
    const step = rest!.get(file)! - (before!.get(file) ?? 0)
    if (growth < 0) return states.shorter
    if (step > 0 && growth % step !== 0) return states.partial
    return growth < step * answered ? states.behind : undefined
  }
  return [...new Set([...rest!.keys(), ...now.keys()])].flatMap((file) => {
    const state = stateOf(file)
    return state === undefined ? [] : { file, state }
  })
}

function sizesIn(folder: string): Sizes {
  const sizes = new Map<string, number>()
  try {
    for (const file of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
      const stats = statSync(join(folder, file), { throwIfNoEntry: false })
      if (stats?.isFile()) sizes.set(file, stats.size)
    }
  } catch (error) {
    // The broker may remove a folder meanwhile.
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
  }
  return sizes
}
