/** What can happen to the response that a follower waits for. It must keep its committed records, and end with the leader's log. */

import { inBoth } from '../../../lab/bilingual.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { elect, keepsCommitted, truncates } from '../checks/elections.ts'
import {
  auditReplica,
  commitRule,
  expectCommitted,
  expectEqualLogs,
  followersCopy,
  logOf,
  startWrite,
  writeCommitted,
  writeToLeader,
} from '../checks/replicas.ts'
import { wakesInTime } from '../checks/timers.ts'
import { logText } from '../client/audit.ts'
import type { Partition } from '../client/partition.ts'
import type { Crossing } from '../cluster/relay.ts'
import { deliver, piecesOf } from '../delivery.ts'
import { type Exchange, lines, Mistake } from '../mistake.ts'
import { WAIT_SECONDS } from '../patience.ts'
import { BYSTANDER, FOLLOWER, type FollowerScene, LEADER } from './followers.ts'
import { expectWaiting } from './waits.ts'

/** The responses that a disturbance has taken over. */
interface Taken {
  count: number
  latest?: Exchange
  /** From then on, responses pass. */
  isOver: boolean
  /** How many are not handled yet. */
  open: number
}

type Handle = (crossing: Crossing, taken: Taken) => Promise<unknown>

/** An outage lasts for so many attempts, or until the first attempt after so much time. A pause that doubles has then outgrown 5 s. */
const OUTAGE = { attempts: 12, seconds: 8 } as const
const DELAY_SECONDS = 3.2
/** The time for a follower to act on a response that it has read. */
const REACTION_SECONDS = 0.15

export function inPieces(scene: FollowerScene): Promise<void> {
  const cut: Handle = async ({ response, follower }) => {
    for (const piece of piecesOf(response)) await deliver(follower, piece, scene.cluster.patience)
  }
  return disturb(scene, cut, () => expectEqualLogs(scene.cluster, scene.partition, followersCopy, [FOLLOWER]))
}

export function refused(scene: FollowerScene): Promise<void> {
  const codes = [errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorCode.NOT_LEADER_OR_FOLLOWER]
  return disturb(scene, refusing(scene, codes), async (taken) => {
    if (scene.isFetch) await expectUnaffected(scene, scene.sibling)
    await outage(scene, taken, scene.isFetch ? OUTAGE.attempts : 4)
  })
}

export async function fenced(scene: FollowerScene): Promise<void> {
  await disturb(scene, refusing(scene, [errorCode.UNKNOWN_LEADER_EPOCH]), (taken) => outage(scene, taken, 2))
  // This error means that a line is on its way, so the follower may wait for it.
  await disturb(scene, refusing(scene, [errorCode.FENCED_LEADER_EPOCH]), async () => {
    await scene.cluster.patience.sleep(REACTION_SECONDS)
    await auditReplica(scene.cluster, scene.partition, FOLLOWER, keepsCommitted)
    await elect(scene.cluster, scene.partition, { leader: LEADER })
  })
}

export function closed(scene: FollowerScene): Promise<void> {
  const close: Handle = async ({ response, follower }, { count }) => {
    scene.cluster.story.push(
      inBoth(
        'The connection of broker 3 is closed before the response is whole.',
        '응답이 다 가기 전에 브로커 3의 연결이 닫힘.',
      ),
    )
    if (count % 2 === 0) follower.resetAndDestroy()
    else follower.end(response.subarray(0, -3))
  }
  return disturb(scene, close, (taken) => outage(scene, taken, scene.isFetch ? OUTAGE.attempts : 3))
}

export function delayed(scene: FollowerScene): Promise<void> {
  const { cluster, partition } = scene
  return disturb(scene, holding(scene, -3), async () => {
    const producer = await startWrite(cluster, partition, LEADER)
    await expectUnaffected(scene, scene.foreign)
    await cluster.patience.sleep(DELAY_SECONDS)
    expectWaiting(
      [producer],
      inBoth('Only the controller removes a follower from the ISR.', 'ISR에서 팔로워를 빼는 것은 컨트롤러뿐입니다.'),
    )
  })
}

export function otherWrites(scene: FollowerScene): Promise<void> {
  const { cluster, partition, sibling } = scene
  return disturb(scene, holding(scene), async () => {
    for (const keyBytes of [10, 70_000, 10, 3000])
      for (const each of [partition, sibling])
        await each.write(cluster.client(LEADER), each.batch({ keyBytes }), { acks: 1 })
  })
}

export function newLines(scene: FollowerScene): Promise<void> {
  const { cluster, partition } = scene
  return disturb(scene, holding(scene), async () => {
    for (const isr of [[LEADER, FOLLOWER], cluster.ids]) await cluster.changeIsr(partition, isr)
  })
}

export function killed(id: number): (scene: FollowerScene) => Promise<void> {
  return (scene) =>
    disturb(scene, holding(scene, -3), async () => {
      scene.cluster.hold(FOLLOWER, LEADER)
      await scene.cluster.restart(id)
    })
}

/** The next leader is the follower itself, a third broker, or the same one after an election that the follower has missed. */
export async function beyondElection(scene: FollowerScene): Promise<void> {
  const { cluster, partition } = scene
  const logNow = async () => logText(await logOf(cluster, partition, FOLLOWER), true)
  for (const successor of [FOLLOWER, BYSTANDER, LEADER]) {
    await disturb(scene, holding(scene), async (taken) => {
      const before = await logNow()
      await succeed(scene, successor)
      // The follower must not be able to repair its log.
      cluster.holdAll()
      cluster.story.push(inBoth('The response that was held back arrives.', '지연되었던 응답이 도착함.'))
      taken.isOver = true
      await cluster.patience.until(() => taken.open === 0)
      await cluster.patience.sleep(REACTION_SECONDS)
      const after = await logNow()
      if (after === before) return
      const what = inBoth(
        `Broker 3 had the new leader’s log, and has changed it after a response from an earlier epoch.\n  before: ${before}\n  after:  ${after}`,
        `브로커 3은 새 리더와 같은 로그를 갖고 있었는데 이전 에포크의 응답을 받은 뒤 로그를 바꾸었습니다.\n  전: ${before}\n  후: ${after}`,
      )
      throw new Mistake(what, [taken.latest!])
    })
  }
}

/** The successor is the whole ISR, so its log is committed. */
async function succeed({ cluster, partition }: FollowerScene, leader: number): Promise<void> {
  if (leader === LEADER) {
    await elect(cluster, partition, { leader: BYSTANDER, informed: [BYSTANDER, LEADER] })
    cluster.hold(LEADER, BYSTANDER, 'nothing')
    await expectEqualLogs(cluster, partition, truncates, [LEADER])
  }
  await elect(cluster, partition, { leader, isr: [leader], informed: [...new Set([leader, FOLLOWER])] })
  await expectCommitted(cluster, partition, partition.end, commitRule)
  if (leader === FOLLOWER) return
  const follows = () => cluster.sighting(FOLLOWER, partition).fetchEpoch === partition.epoch
  // If the leader is the same, the follower may keep its connection, and wait for the response.
  if (leader === LEADER) return void (await cluster.patience.until(follows, 0.7))
  if (await wakesInTime(cluster, follows)) return
  throw new Mistake(
    inBoth(
      'Broker 3 does not fetch from its new leader. It must not keep waiting for its old leader, whose connection may stay silent.',
      '브로커 3이 새 리더에게서 페치하지 않습니다. 이전 리더의 연결은 응답 없이 열려 있을 수 있으므로 계속 기다리면 안 됩니다.',
    ),
  )
}

/** Provokes the exchange and gives its responses to `handle`. After the first, it runs `meanwhile`, and then restores the cluster. */
async function disturb(
  scene: FollowerScene,
  handle: Handle,
  meanwhile: (taken: Taken) => Promise<void>,
): Promise<void> {
  const { cluster, partition } = scene
  const taken: Taken = { count: 0, open: 0, isOver: false }
  const start = { epoch: partition.epoch, end: partition.end }
  cluster.story.length = 0
  cluster.intercept(FOLLOWER, LEADER, (crossing) => {
    const { currentLeaderEpoch = -1, fetchOffset = Infinity } = crossing.asked.get(partition) ?? {}
    if (currentLeaderEpoch > start.epoch && fetchOffset < start.end)
      throw removal(start.end, taken.latest ?? crossing.exchange)
    if (taken.isOver || !scene.isProvoked(crossing)) return undefined
    taken.count++
    taken.open++
    taken.latest = crossing.exchange
    return handle(crossing, taken).then(() => taken.open--)
  })
  await scene.provoke()
  // A follower may find out in another way where the logs part. Then there is nothing to disturb.
  if (await cluster.patience.until(() => taken.count > 0)) await meanwhile(taken)
  await auditReplica(cluster, partition, FOLLOWER, keepsCommitted)
  taken.isOver = true
  await restore(scene)
}

async function restore({ cluster, partition, sibling, isFetch }: FollowerScene): Promise<void> {
  await cluster.changeIsr(partition, cluster.ids)
  cluster.releaseAll()
  for (const each of [partition, sibling]) await expectEqualLogs(cluster, each, isFetch ? followersCopy : truncates)
  if (partition.leader !== LEADER) await elect(cluster, partition, { leader: LEADER })
  await writeCommitted(cluster, partition)
  await expectEqualLogs(cluster, partition, followersCopy)
}

function removal(committed: number, exchange: Exchange): Mistake {
  const what = inBoth(
    `Broker 3 had the committed records below offset ${committed}, and now it fetches some of them again.`,
    `브로커 3은 오프셋 ${committed} 앞의 커밋된 레코드를 갖고 있었는데 그 일부를 다시 페치합니다.`,
  )
  return new Mistake(lines(what, keepsCommitted), [exchange])
}

/** Holds the bytes from `start` on back, until the disturbance is over. */
function holding({ cluster: { patience, story } }: FollowerScene, start = 0): Handle {
  return async ({ exchange: { api }, response, follower }, taken) => {
    story.push(
      inBoth(`The response to the ${api.name} of broker 3 is held back.`, `브로커 3의 ${api.name}에 대한 응답 지연.`),
    )
    follower.write(response.subarray(0, start))
    await patience.until(() => taken.isOver, Infinity)
    await deliver(follower, response.subarray(start), patience)
  }
}

function refusing({ cluster, refusal }: FollowerScene, codes: readonly number[]): Handle {
  return async ({ exchange, response, follower }, { count }) => {
    const code = codes[count % codes.length]!
    const { name } = exchange.api
    if (count <= codes.length)
      cluster.story.push(
        inBoth(
          `samsa gives the ${name} of broker 3 the error ${code}.`,
          `samsa가 브로커 3의 ${name}에 오류 ${code} 응답.`,
        ),
      )
    exchange.response = Buffer.concat(refusal(response, code, count <= codes.length ? -1 : 0))
    follower.write(exchange.response)
  }
}

/** It ends just after an attempt, so that the follower's whole pause counts. */
async function outage({ cluster }: FollowerScene, taken: Taken, attempts: number): Promise<void> {
  const { patience } = cluster
  const endMs = patience.nowMs + OUTAGE.seconds * 1000
  while (taken.count < attempts && patience.nowMs < endMs) {
    const { count } = taken
    if (await wakesInTime(cluster, () => taken.count > count)) continue
    const { name } = taken.latest!.api
    const what = inBoth(
      `The ${name} of broker 3 has failed ${count} time(s), and it has not sent it again within ${WAIT_SECONDS} s.`,
      `브로커 3의 ${name} 요청이 ${count}번 실패했는데 ${WAIT_SECONDS}초 안에 다시 보내지 않았습니다.`,
    )
    throw new Mistake(what, [taken.latest!])
  }
}

async function expectUnaffected({ cluster }: FollowerScene, other: Partition): Promise<void> {
  await writeToLeader(cluster, other)
  const why = inBoth(
    'Trouble with one partition must not stop a follower from copying another.',
    '한 파티션에 문제가 있어도 팔로워는 다른 파티션을 계속 복제해야 합니다.',
  )
  await expectEqualLogs(cluster, other, why, [FOLLOWER])
}
