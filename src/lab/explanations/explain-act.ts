/** Describes the acts of a script and the messages between machines in words. */

import { type Bilingual, inBoth } from '../bilingual.ts'
import type { Message } from '../recording/message.ts'
import { clientsOf, type Scene } from '../scenes/scene.ts'
import { type Act, endsProcess } from '../script/act.ts'
import { effectOf, type SettingEffect } from '../script/settings.ts'
import { about, type Explanation, machineName } from './explanation.ts'
import { asObject } from './particles.ts'

export const settingEffects: Readonly<Record<SettingEffect, Bilingual>> = {
  'from-start': inBoth(
    'At 0 s it applies from the start, without a restart.',
    '0초에 바꾸면 재시작 없이 처음부터 적용됩니다.',
  ),
  dynamic: inBoth('A dynamic setting: it applies without a restart.', '동적 설정이므로 재시작 없이 적용됩니다.'),
  'rolling-restart': inBoth(
    'A static setting: the nodes restart, one after the other.',
    '정적 설정이므로 노드를 하나씩 재시작합니다(롤링 재시작).',
  ),
  'client-restart': inBoth(
    'A client reads its settings once, so it restarts.',
    '클라이언트는 시작할 때만 설정을 읽으므로 재시작합니다.',
  ),
}

const silence = inBoth(
  'Nobody gets an error. Only a timeout reveals it.',
  '양쪽 모두 오류를 받지 못하므로 타임아웃으로만 알 수 있습니다.',
)

const nodeRules: Readonly<Partial<Record<Act['kind'], Bilingual>>> = {
  kill: inBoth('What it wrote survives in the page cache.', '이미 쓴 데이터는 운영체제의 페이지 캐시에 남습니다.'),
  stop: inBoth(
    'It hands over its leadership and flushes its logs first.',
    '먼저 리더 역할을 넘기고 로그를 디스크에 기록합니다.',
  ),
  power: inBoth(
    'What was not flushed may be lost or torn.',
    '디스크에 기록되지 않은 데이터는 유실되거나 일부만 기록될 수 있습니다.',
  ),
  isolate: inBoth(
    'Only its peers are cut off. Everybody else still reaches it.',
    '같은 역할의 노드와만 연결이 끊기고, 다른 머신과는 계속 통신합니다.',
  ),
}

const rules: Readonly<Partial<Record<Act['kind'], Bilingual>>> = {
  pause: inBoth(
    'As in a long garbage collection, its connections stay open.',
    'GC가 오래 걸릴 때처럼, 연결은 유지된 채 프로세스만 멈춥니다.',
  ),
  clock: inBoth(
    'Timestamps and retention follow the wall clock. In Kafka, many timeouts do too.',
    '타임스탬프와 보존 기간은 시스템 시각을 따릅니다. Kafka에서는 여러 타임아웃도 그렇습니다.',
  ),
  cut: silence,
  block: silence,
  drop: inBoth(
    'TCP cannot lose just one message, so the connection is reset.',
    'TCP에서는 요청이나 응답 하나만 사라지는 일이 없습니다. 연결이 함께 끊어집니다.',
  ),
  delete: inBoth(
    'A tombstone is a record with a key and a null value.',
    '툼스톤은 키만 있고 값이 null인 레코드입니다.',
  ),
  move: inBoth(
    'The new broker copies the partition as a follower, and then takes over (KIP-455).',
    '새 브로커가 팔로워로서 파티션을 복제한 뒤 리더를 넘겨받습니다(KIP-455).',
  ),
  partitions: inBoth('Existing records stay where they are (KIP-195).', '기존 레코드는 그 자리에 남습니다(KIP-195).'),
}

export function explainAct(act: Act, isOver: boolean, scene: Scene): Explanation {
  const name =
    'to' in act ? linkName(scene, act.who, act.to, act.kind === 'cut' ? '↔' : '→') : machineName(scene, act.who)
  if (isOver) {
    if (endsProcess(act)) return { what: about(name, 'is started again', '다시 시작되었습니다') }
    return {
      what:
        act.kind === 'pause'
          ? about(name, 'resumes', '실행을 재개했습니다')
          : about(name, 'is back to normal', '의 연결이 복구되었습니다'),
    }
  }
  const ofNode = clientsOf(scene).includes(act.who) ? undefined : nodeRules[act.kind]
  const why = act.kind === 'set' ? settingEffects[effectOf(act)] : (ofNode ?? rules[act.kind])
  return {
    what: about(name, ...predicateOf(act)),
    ...(why && { why }),
    isFault: !['start', 'delete', 'move', 'set', 'do', 'send', 'commit', 'partitions'].includes(act.kind),
  }
}

function predicateOf(act: Act): readonly [en: string, ko: string] {
  switch (act.kind) {
    case 'start':
      return ['is started', '시작되었습니다']
    case 'kill':
      return ['is killed', '강제 종료되었습니다']
    case 'stop':
      return ['shuts down cleanly', '정상 종료를 시작했습니다']
    case 'power':
      return ['loses power', '의 전원이 꺼졌습니다']
    case 'pause':
      return ['is paused', '일시 정지되었습니다']
    case 'isolate':
      return ['is isolated', '네트워크에서 격리되었습니다']
    case 'clock':
      return [`has its clock moved by ${act.byMs / 1000} s`, `의 시계가 ${act.byMs / 1000}초 바뀌었습니다`]
    case 'do':
      return [`receives the command ${act.command}`, `${act.command} 명령을 받았습니다`]
    case 'cut':
    case 'block':
      return ['is cut', '의 연결이 끊겼습니다']
    case 'delay':
      return [`is delayed by ${act.byMs} ms`, `에 ${act.byMs} ms 지연이 생겼습니다`]
    case 'drop':
      return [`drops the next ${act.api}`, `에서 다음 ${act.api} 전송이 유실됩니다`]
    case 'send':
      return [`sends ${act.count === 1 ? 'a record' : `${act.count} records`}`, `레코드 ${act.count}개를 보냈습니다`]
    case 'delete':
      return [`sends a tombstone for the key ${act.key}`, `키 ${act.key}의 툼스톤을 보냈습니다`]
    case 'move':
      return [
        `is to move partition ${act.partition} to broker ${act.broker}`,
        `의 파티션 ${asObject(act.partition)} 브로커 ${act.broker}에 재할당했습니다`,
      ]
    case 'commit':
      return ['commits its position', '현재 위치의 커밋을 요청했습니다']
    case 'set':
      return [`gets ${act.name}=${act.value}`, `의 설정을 바꿨습니다(${act.name}=${act.value})`]
    case 'partitions':
      return [`is to have ${act.count} partitions`, `의 파티션 수를 ${act.count}개로 바꾸도록 요청했습니다`]
  }
}

export function linkName(scene: Scene, from: string | number, to: string | number, arrow = '→'): Bilingual {
  const one = machineName(scene, from)
  const other = machineName(scene, to)
  return inBoth(`${one.en} ${arrow} ${other.en}`, `${one.ko} ${arrow} ${other.ko}`)
}

export function messageName({ api, from, to, isResponse }: Message, scene: Scene): Bilingual {
  const { en, ko } = linkName(scene, from, to)
  return isResponse
    ? inBoth(`${api} response, ${en}`, `${api} 응답, ${ko}`)
    : inBoth(`${api}, ${en}`, `${api} 요청, ${ko}`)
}
