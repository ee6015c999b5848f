/**
 * Every exchange meets every disturbance. There are three kinds of exchanges: requests that a broker answers at once, requests that
 * wait, and those that a follower sends. A disturbance says what it does to each kind that it can happen to. The two meet in the
 * first stage whose handouts have both.
 */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import type { Check } from '../checks/stage.ts'
import { explained } from '../mistake.ts'
import * as follower from './disturb-follower.ts'
import * as request from './disturb-request.ts'
import * as wait from './disturb-wait.ts'
import { FOLLOWER, type FollowerScene, followers, LEADER } from './followers.ts'
import { killWhileStoring } from './kill-while-storing.ts'
import { type RequestScene, requests } from './requests.ts'
import type { Subject, Trait } from './subject.ts'
import { type WaitScene, waits } from './waits.ts'

type Disturb<Scene> = (scene: Scene) => Promise<void>

interface Disturbance {
  readonly name: Bilingual
  /** What the handouts say about it. A failure ends with this. */
  readonly rule: Bilingual
  /** Default 1. */
  readonly stage?: number
  readonly needs?: Trait
  readonly request?: Disturb<RequestScene>
  readonly wait?: Disturb<WaitScene>
  readonly follower?: Disturb<FollowerScene>
}

const triesAgain = inBoth(
  'After an error from the leader, a follower changes nothing and tries again soon. The entry’s other numbers mean nothing.',
  '리더에게서 오류를 받은 팔로워는 아무것도 바꾸지 않고 곧 다시 시도합니다. 그 항목의 다른 숫자는 의미가 없습니다.',
)

const disturbances: readonly Disturbance[] = [
  {
    name: inBoth('pieces', '조각난 프레임'),
    rule: inBoth(
      'A frame was sent in six pieces. Collect bytes until it is whole, also those of its size.',
      '프레임을 여섯 조각으로 보냈습니다. size 필드를 포함해 프레임이 완성될 때까지 바이트를 모으세요.',
    ),
    request: request.inPieces,
    follower: follower.inPieces,
  },
  {
    name: inBoth('other writes', '다른 쓰기'),
    rule: inBoth(
      'Other batches were sent meanwhile, to this partition and to another.',
      '그동안 이 파티션과 다른 파티션에 다른 배치를 보냈습니다.',
    ),
    wait: wait.otherWrites,
    follower: follower.otherWrites,
  },
  {
    name: inBoth('a pipeline', '연달아 오는 요청'),
    rule: inBoth(
      'One read can bring several frames of any size, and a part of the next. Handle them in order.',
      '한 번 읽을 때 크기가 제각각인 프레임 여러 개와 다음 프레임의 일부가 올 수 있습니다. 순서대로 처리하세요.',
    ),
    request: request.pipelined,
    wait: wait.pipelined,
  },
  {
    name: inBoth('many clients', '많은 클라이언트'),
    rule: inBoth(
      'Many connections have sent this request at the same time. Look at what they share.',
      '여러 연결이 이 요청을 동시에 보냈습니다. 연결들이 공유하는 것을 살펴보세요.',
    ),
    request: request.inCrowd,
    wait: wait.inCrowd,
  },
  {
    name: inBoth('a slow reader', '읽지 않는 클라이언트'),
    rule: inBoth(
      'One client has not read its large responses for a while. It must hold up nobody, and then get them whole.',
      '한 클라이언트가 큰 응답을 한동안 읽지 않았습니다. 그 때문에 다른 연결이 멈추면 안 되며, 응답은 나중에 온전히 전달되어야 합니다.',
    ),
    needs: 'large',
    request: request.unread,
  },
  {
    name: inBoth('bad requests', '잘못된 요청'),
    rule: inBoth(
      'If you cannot read a request or do not know its version, close that connection and keep running.',
      '요청을 읽을 수 없거나 버전을 모르면 그 연결만 닫고 계속 실행하세요.',
    ),
    request: request.unreadable,
  },
  { name: inBoth('errors', '오류'), rule: triesAgain, follower: follower.refused },
  {
    name: inBoth('a closed connection', '닫힌 연결'),
    rule: inBoth(
      'A connection can close at any moment. Drop what is left of it, and carry on.',
      '연결은 언제든 닫힐 수 있습니다. 그 연결에서 남은 것은 버리고 계속 동작하세요.',
    ),
    request: request.abandoned,
    wait: wait.abandoned,
    follower: follower.closed,
  },
  {
    name: inBoth('new lines', '컨트롤러의 새 줄'),
    rule: inBoth(
      'The controller has sent lines with the same epoch meanwhile.',
      '그동안 컨트롤러가 에포크가 같은 줄을 보냈습니다.',
    ),
    wait: wait.newLines,
    follower: follower.newLines,
  },
  {
    name: inBoth('changes of the ISR', 'ISR의 변경'),
    rule: inBoth(
      'The ISR can change during a wait. Only its present members count, with all that they have reported in this epoch.',
      'ISR은 요청이 기다리는 동안에도 바뀔 수 있습니다. 현재의 멤버만 따지며, 그 멤버가 이 에포크에 알린 것은 모두 유효합니다.',
    ),
    stage: 5,
    needs: 'led',
    wait: wait.isrChanges,
  },
  {
    name: inBoth('a delay', '지연'),
    rule: inBoth(
      'A response can take seconds. Bytes that are held back arrive later, unless the connection is closed.',
      '응답은 몇 초가 걸릴 수 있습니다. 지연된 바이트는 연결이 닫히지 않는 한 나중에 도착합니다.',
    ),
    wait: wait.forLong,
    follower: follower.delayed,
  },
  {
    name: inBoth('a kill in the middle', '도중의 강제 종료'),
    rule: inBoth(
      'A kill can come between any two operations on files. All that was acknowledged must be in them at every moment.',
      '강제 종료는 어떤 두 파일 연산 사이에도 올 수 있습니다. ack를 보낸 것은 어느 순간에나 파일에 있어야 합니다.',
    ),
    stage: 3,
    needs: 'stores',
    request: killWhileStoring,
    follower: follower.killed(FOLLOWER),
  },
  {
    name: inBoth('a kill after many clients', '많은 클라이언트 뒤의 강제 종료'),
    rule: inBoth(
      'Many connections have sent this request at the same time, and got their responses before the kill. An older state must not overwrite a newer one in the files.',
      '여러 연결이 이 요청을 동시에 보냈고, 강제 종료 전에 응답을 받았습니다. 파일에서 이전 상태가 더 새로운 상태를 덮어쓰면 안 됩니다.',
    ),
    stage: 3,
    needs: 'stores',
    request: request.killedAfterCrowd,
  },
  { name: inBoth('fencing', '펜싱'), rule: triesAgain, stage: 6, follower: follower.fenced },
  {
    name: inBoth('a killed leader', '리더의 강제 종료'),
    rule: inBoth(
      'The leader has restarted in the middle of its response, and has a new epoch.',
      '리더가 응답 도중에 재시작해 에포크가 바뀌었습니다.',
    ),
    stage: 6,
    follower: follower.killed(LEADER),
  },
  // It is the last, because broker 1 leads no longer.
  {
    name: inBoth('a delay beyond an election', '선출 뒤까지의 지연'),
    rule: inBoth(
      'The exchange began in an earlier epoch. Check the epoch again before you act on it.',
      '이 요청은 이전 에포크에 시작되었습니다. 처리하기 직전에 에포크를 다시 확인하세요.',
    ),
    stage: 6,
    needs: 'led',
    request: request.beyondElection,
    wait: wait.beyondElection,
    follower: follower.beyondElection,
  },
]

/** One check for each exchange that meets disturbances in this stage. */
export function disturbedExchanges(stage: number): readonly Check[] {
  return [
    checksOf(stage, requests, (each) => each.request),
    checksOf(stage, waits, (each) => each.wait),
    ...followers.map((subject) => checksOf(stage, [subject], (each) => each.follower)),
  ].flatMap((checks) => checks.map((check, index) => ({ ...check, startsAfresh: index === 0 })))
}

function checksOf<Scene>(
  stage: number,
  subjects: readonly Subject<Scene>[],
  columnOf: (disturbance: Disturbance) => Disturb<Scene> | undefined,
): readonly Check[] {
  return subjects.flatMap((subject): readonly Check[] => {
    const met = disturbances
      .filter((each) => columnOf(each) !== undefined && Math.max(each.stage ?? 1, subject.stage) === stage)
      .filter(({ needs }) => needs === undefined || subject.traits.includes(needs))
    const run: Check['run'] = async (cluster) => {
      const scene = await subject.prepare(cluster)
      for (const each of met) {
        cluster.story.length = 0
        cluster.patience.beginCheck()
        await explained(columnOf(each)!(scene), each.rule)
        cluster.closeClients()
      }
    }
    const titleIn = (language: keyof Bilingual) =>
      `${subject.name[language]}: ${met.map(({ name }) => name[language]).join(', ')}`
    return met.length === 0 ? [] : [{ title: inBoth(titleIn('en'), titleIn('ko')), run }]
  })
}
