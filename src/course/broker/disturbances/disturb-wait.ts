/** What can happen while a request waits. Nothing but an election or a change of the ISR may end its wait or make it longer. */

import { inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { NO_SOFTWARE, roundTrip } from '../checks/descriptions.ts'
import { commitRule, expectCommitted, reportAs, writeCommitted } from '../checks/replicas.ts'
import { overdue } from '../checks/timers.ts'
import type { Connection, Pending } from '../client/connection.ts'
import { FOREVER_MS, type Outcome } from '../client/requests.ts'
import { expectFields, lines, Mistake } from '../mistake.ts'
import { WAIT_SECONDS } from '../patience.ts'
import { connectAll } from './disturb-request.ts'
import { expectWaiting, type WaitScene } from './waits.ts'

const BRIEF_WAIT_MS = 100
const WAIT_MS = 200
const LONG_WAIT_MS = 1300
/** Timers may fire a little early, and Windows has a coarse clock. */
const EARLY_MS = 50
const CROWD = 20

/** A new ISR, or a follower that reports the leader's whole log. */
type IsrStep = { readonly isr: readonly number[] } | { readonly reporter: number }

/** The ISR when a batch arrives, and what happens next. Each last step commits the batch, and no earlier one does. */
const ISR_CASES: readonly (readonly [isr: readonly number[], ...steps: IsrStep[]])[] = [
  // The last member that lacks the batch leaves, or all followers do.
  [[1, 2, 3], { reporter: 2 }, { isr: [1, 2] }],
  [[1, 2, 3], { isr: [1] }],
  [[1, 3], { isr: [1] }],
  // A member leaves, with the batch or without it, and the other still lacks it.
  [[1, 2, 3], { reporter: 3 }, { isr: [1, 2] }, { reporter: 2 }],
  [[1, 2, 3], { isr: [1, 3] }, { reporter: 3 }],
  // A member joins, without the batch or with it.
  [[1, 2], { isr: [1, 2, 3] }, { reporter: 2 }, { reporter: 3 }],
  [[1, 3], { reporter: 2 }, { isr: [1, 2, 3] }, { reporter: 3 }],
  // A member is replaced by one without the batch, or with it.
  [[1, 3], { isr: [1, 2] }, { reporter: 3 }, { reporter: 2 }],
  [[1, 2], { reporter: 3 }, { isr: [1, 3] }],
  // A change is taken back.
  [[1, 2, 3], { isr: [1, 3] }, { isr: [1, 2, 3] }, { reporter: 3 }, { reporter: 2 }],
  [[1, 3], { isr: [1, 2, 3] }, { reporter: 3 }, { isr: [1, 3] }],
]

export async function otherWrites(scene: WaitScene): Promise<void> {
  await meanwhile(scene, async () => {
    await writeCommitted(scene.cluster, scene.other)
    await scene.write()
  })
}

export async function newLines(scene: WaitScene): Promise<void> {
  const { cluster, partition } = scene
  // Broker 3 stays in the ISR, and it reports nothing meanwhile.
  await meanwhile(scene, () =>
    cluster.changeIsr(
      partition,
      cluster.ids.filter((id) => id !== 2 || !partition.isr.includes(id)),
    ),
  )
}

export async function isrChanges(scene: WaitScene): Promise<void> {
  const { cluster, partition } = scene
  for (const [isr, ...steps] of ISR_CASES) {
    await cluster.changeIsr(partition, [1])
    await expectCommitted(cluster, partition, partition.end, commitRule)
    cluster.story.length = 0
    await cluster.changeIsr(partition, isr)
    await (scene.nextBatch === undefined ? outlastsSteps(scene, steps) : endsWithLastStep(scene, steps))
  }
  await cluster.changeIsr(partition, cluster.ids)
}

async function endsWithLastStep(scene: WaitScene, steps: readonly IsrStep[]): Promise<void> {
  const { cluster, partition } = scene
  const { requests, expectTimeUp, expectServed } = await scene.nextBatch!()
  const waiting: Pending<Outcome>[] = []
  for (const request of requests) waiting.push(await begin({ cluster, partition, ...request }))
  for (const step of steps.slice(0, -1)) await take(scene, step)
  const late = await requests.at(-1)!.start(cluster.connect(), BRIEF_WAIT_MS).reply(overdue)
  expectWaiting(waiting, scene.rule)
  expectTimeUp(late)
  await take(scene, steps.at(-1)!)
  const why = lines(
    inBoth(
      'Every member of the ISR has the batch now. That ends the wait of producers and of consumers.',
      '이제 ISR의 모든 멤버가 배치를 갖고 있습니다. 기다리던 프로듀서와 컨슈머에게 바로 응답해야 합니다.',
    ),
    commitRule,
  )
  for (const pending of waiting) expectServed(await pending.reply(why), why)
}

/** A follower waits for records, whether or not it is in the ISR. */
async function outlastsSteps(scene: WaitScene, steps: readonly IsrStep[]): Promise<void> {
  const waiting = [await begin(scene)]
  for (const step of steps) if ('isr' in step) await take(scene, step)
  const late = await scene.start(scene.cluster.connect(), BRIEF_WAIT_MS).reply(overdue)
  expectWaiting(waiting, scene.rule)
  scene.expectTimeUp(late)
  await scene.finish(waiting)
}

function take({ cluster, partition }: WaitScene, step: IsrStep): Promise<void> {
  if ('isr' in step) return cluster.changeIsr(partition, step.isr)
  return reportAs(cluster, partition, [step.reporter], partition.end)
}

export async function forLong(scene: WaitScene): Promise<void> {
  await meanwhile(scene, async () => undefined, LONG_WAIT_MS)
}

export async function inCrowd(scene: WaitScene): Promise<void> {
  const waiting: Pending<Outcome>[] = []
  const clients = await connectAll(scene.cluster, CROWD)
  for (const client of clients) {
    waiting.push(scene.start(client, FOREVER_MS))
    await scene.arrived?.()
  }
  await clients.at(-1)!.deliver()
  await scene.finish(waiting)
  for (const client of clients) {
    scene.cluster.story.push(
      inBoth('A request arrives together with what it waits for.', '요청이 자신이 기다리는 것과 동시에 도착함.'),
    )
    const pending = scene.start(client, FOREVER_MS)
    await scene.arrived?.()
    await scene.finish([pending])
  }
}

export async function abandoned(scene: WaitScene): Promise<void> {
  const { cluster } = scene
  const leaving = await connectAll(cluster, 2)
  const waiting: Pending<Outcome>[] = []
  for (const connection of leaving) {
    await begin(scene, connection)
    waiting.push(await begin(scene))
  }
  cluster.story.push(inBoth('Two of them disconnect.', '그중 둘이 연결을 끊음.'))
  leaving[0]!.reset()
  leaving[1]!.close()
  // A new connection may get the descriptor of a closed one.
  await scene.finish([...waiting, await begin(scene)])
  await scene.finish([await begin(scene)])
}

export async function pipelined(scene: WaitScene): Promise<void> {
  const connection = scene.cluster.connect()
  const quick = () => connection.send(apis.apiVersions, 0, NO_SOFTWARE)
  const {
    sent: [before, waiting, behind],
    bytes,
  } = connection.withhold(() => [quick(), scene.start(connection, FOREVER_MS), quick()] as const)
  connection.write(bytes)
  await before.reply(
    inBoth('Only the request behind this one has to wait.', '기다려야 하는 것은 이 요청 뒤의 요청뿐입니다.'),
  )
  await scene.arrived?.()
  const later = quick()
  await scene.cluster.patience.sleep(0.1)
  await scene.finish([waiting])
  for (const pending of [behind, later]) await pending.reply()
}

export async function beyondElection(scene: WaitScene): Promise<void> {
  const { cluster, partition, other, refusals } = scene
  const waiting = [await begin(scene), await begin(scene)]
  await cluster.changeIsr(other, cluster.ids)
  await cluster.elect(other, 2, cluster.ids)
  await cluster.patience.sleep(0.1)
  expectWaiting(waiting, inBoth('The election was for another partition.', '다른 파티션의 선출이었습니다.'))
  await cluster.elect(partition, 2, [2])
  const why = inBoth(
    'Broker 1 now knows that it is deposed. The partition has an error, which ends the wait of every request for it.',
    '브로커 1은 이제 물러난 것을 압니다. 파티션에 오류가 생겼으므로 그 파티션을 기다리던 모든 요청이 바로 응답을 받습니다.',
  )
  for (const pending of waiting) {
    const reply = await pending.reply(why)
    if (!refusals.includes(reply.errorCode)) expectFields(reply, { errorCode: refusals[0]! }, why)
  }
}

/** Starts a request whose time is never up, and waits until the broker has it. */
async function begin(
  scene: Pick<WaitScene, 'cluster' | 'partition' | 'start' | 'arrived'>,
  connection: Connection = scene.cluster.connect(),
): Promise<Pending<Outcome>> {
  const { cluster, partition } = scene
  const pending = scene.start(connection, FOREVER_MS)
  const { name } = pending.exchange.api
  cluster.story.push(inBoth(`A ${name} waits for ${partition.name}.`, `${name} 요청이 ${partition.name}에서 대기.`))
  await (scene.arrived?.() ?? connection.deliver())
  await roundTrip(
    cluster.client(),
    inBoth(
      'A request that waits must not hold up other connections.',
      '기다리는 요청 때문에 다른 연결이 멈추면 안 됩니다.',
    ),
  )
  return pending
}

/** Repeats the event while two requests wait, until the time of a third is up. */
async function meanwhile(scene: WaitScene, event: () => Promise<unknown>, waitMs = WAIT_MS): Promise<void> {
  const waiting = [await begin(scene), await begin(scene)]
  for (const factor of [1, 3, 9]) if ((await timesOut(scene, event, factor * waitMs)) || waitMs > WAIT_MS) break
  expectWaiting(waiting, scene.rule)
  await scene.finish(waiting)
}

/** Returns false if a busy machine has left such a gap between two events that a timer which each restarts could have fired. */
async function timesOut(scene: WaitScene, event: () => Promise<unknown>, waitMs: number): Promise<boolean> {
  const { cluster, rule } = scene
  const timesMs = [performance.now()]
  const pending = scene.start(cluster.connect(), waitMs)
  await scene.arrived?.()
  const hasResponded = await cluster.patience.until(
    async () => {
      await event()
      timesMs.push(performance.now())
      return pending.exchange.response !== undefined
    },
    WAIT_SECONDS + waitMs / 1000,
  )
  if (!hasResponded) throw new Mistake(lines(overdue, rule), [pending.exchange])
  scene.expectTimeUp(await pending.reply())
  if (timesMs.at(-1)! - timesMs[0]! < waitMs - EARLY_MS) expectWaiting([pending], rule)
  return timesMs.every((timeMs, index) => timeMs - timesMs[Math.max(0, index - 2)]! < waitMs)
}
