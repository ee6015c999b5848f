/** Describes the acts of a script and the causes of events in words. */

import { type Bilingual, inBoth } from '../bilingual.ts'
import type { Cause } from '../recording/causes.ts'
import type { Message } from '../recording/message.ts'
import { clientsOf, type Scene } from '../scenes/scene.ts'
import { type Act, endsProcess } from '../script/act.ts'
import { lineOf } from '../script/script-text.ts'
import { effectOf, type SettingEffect } from '../script/settings.ts'
import { about, type Explanation, machineName } from './explanation.ts'

export const settingEffects: Readonly<Record<SettingEffect, Bilingual>> = {
  'from-start': inBoth(
    'At 0 s it applies from the start, without a restart.',
    '0초에 바꾸면 재시작 없이 처음부터 적용됩니다.',
  ),
  dynamic: inBoth(
    'A dynamic setting: it applies without a restart (KIP-226).',
    '동적 설정이므로 재시작 없이 적용됩니다 (KIP-226).',
  ),
  'rolling-restart': inBoth(
    'A static setting: the nodes restart, one after the other.',
    '정적 설정이므로 노드가 하나씩 재시작합니다.',
  ),
  'client-restart': inBoth(
    'A client reads its settings once, so it restarts.',
    '클라이언트는 설정을 한 번만 읽으므로 재시작합니다.',
  ),
}

const silence = inBoth(
  'Nobody gets an error. Only a timeout reveals it.',
  '아무도 오류를 받지 않습니다. 타임아웃으로만 알 수 있습니다.',
)

const nodeRules: Readonly<Partial<Record<Act['kind'], Bilingual>>> = {
  kill: inBoth('What it wrote survives in the page cache.', '기록한 것은 페이지 캐시에 남습니다.'),
  stop: inBoth(
    'It hands over its leadership and flushes its logs first.',
    '먼저 리더 역할을 넘기고 로그를 플러시합니다.',
  ),
  power: inBoth('What was not flushed may be lost or torn.', '플러시되지 않은 것은 유실되거나 찢길 수 있습니다.'),
  isolate: inBoth(
    'Only its peers are cut off. Everybody else still reaches it.',
    '같은 역할의 노드와만 끊깁니다. 나머지는 여전히 접속할 수 있습니다.',
  ),
}

const rules: Readonly<Partial<Record<Act['kind'], Bilingual>>> = {
  pause: inBoth(
    'As in a long garbage collection, its connections stay open.',
    '긴 가비지 컬렉션처럼 연결은 열린 채로 남습니다.',
  ),
  clock: inBoth(
    'Timestamps and retention follow the wall clock. Timeouts do not.',
    '타임스탬프와 보존은 벽시계를 따르지만 타임아웃은 그렇지 않습니다.',
  ),
  cut: silence,
  block: silence,
  drop: inBoth(
    'TCP loses no single message: the connection is reset with it.',
    'TCP는 메시지 하나만 잃지 않습니다. 연결이 함께 끊어집니다.',
  ),
  partitions: inBoth('Existing records stay where they are (KIP-195).', '기존 레코드는 그 자리에 남습니다 (KIP-195).'),
}

export function explainAct(act: Act, isOver: boolean, scene: Scene): Explanation {
  const name =
    'to' in act ? linkName(scene, act.who, act.to, act.kind === 'cut' ? '↔' : '→') : machineName(scene, act.who)
  if (isOver) {
    if (endsProcess(act)) return { what: about(name, 'is started again', '다시 시작합니다') }
    return {
      what:
        act.kind === 'pause'
          ? about(name, 'resumes', '다시 움직입니다')
          : about(name, 'is back to normal', '연결이 정상으로 돌아옵니다'),
    }
  }
  const ofNode = clientsOf(scene).includes(act.who) ? undefined : nodeRules[act.kind]
  const why = act.kind === 'set' ? settingEffects[effectOf(act)] : (ofNode ?? rules[act.kind])
  return {
    what: about(name, ...predicateOf(act)),
    ...(why && { why }),
    isFault: !['set', 'do', 'send', 'commit', 'partitions'].includes(act.kind),
  }
}

function predicateOf(act: Act): readonly [en: string, ko: string] {
  switch (act.kind) {
    case 'kill':
      return ['is killed', '강제 종료됩니다']
    case 'stop':
      return ['shuts down cleanly', '정상 종료합니다']
    case 'power':
      return ['loses power', '정전됩니다']
    case 'pause':
      return ['is paused', '일시 정지됩니다']
    case 'isolate':
      return ['is isolated', '고립됩니다']
    case 'clock':
      return [`has its clock moved by ${act.byMs / 1000} s`, `시계가 ${act.byMs / 1000}초 이동합니다`]
    case 'do':
      return [`receives the command ${act.command}`, `${act.command} 명령을 받았습니다`]
    case 'cut':
    case 'block':
      return ['is cut', '링크가 끊깁니다']
    case 'delay':
      return [`is delayed by ${act.byMs} ms`, `${act.byMs} ms 지연됩니다`]
    case 'drop':
      return [`drops the next ${act.api}`, `다음 ${act.api} 메시지가 버려집니다`]
    case 'send':
      return [`sends ${act.count === 1 ? 'a record' : `${act.count} records`}`, `레코드 ${act.count}개를 보냅니다`]
    case 'commit':
      return ['commits its position', '현재 위치를 커밋합니다']
    case 'set':
      return [`gets ${act.name}=${act.value}`, `${act.name}=${act.value} 설정`]
    case 'partitions':
      return [`is to have ${act.count} partitions`, `파티션을 ${act.count}개로 요청합니다`]
  }
}

export function linkName(scene: Scene, from: string | number, to: string | number, arrow = '→'): Bilingual {
  const [one, other] = [machineName(scene, from), machineName(scene, to)]
  return inBoth(`${one.en} ${arrow} ${other.en}`, `${one.ko} ${arrow} ${other.ko}`)
}

export function messageName({ api, from, to, isResponse }: Message, scene: Scene): Bilingual {
  const { en, ko } = linkName(scene, from, to)
  return isResponse ? inBoth(`${api} response, ${en}`, `${api} 응답, ${ko}`) : inBoth(`${api}, ${en}`, `${api}, ${ko}`)
}

export function explainCause(cause: Cause, scene: Scene): Bilingual {
  if (cause.kind === 'message') return messageName(cause.message, scene)
  if (cause.kind === 'act') return inBoth(`your script: ${lineOf(cause.act)}`, `내 스크립트: ${lineOf(cause.act)}`)
  const { en, ko } = machineName(scene, cause.machine)
  if (cause.kind === 'connection')
    return inBoth(`a connection of ${en} opens or closes`, `${ko}의 연결이 열리거나 닫힘`)
  const ms = Math.round(cause.afterUs / 1000)
  return inBoth(`a timer of ${ms} ms on ${en}`, `${ko}의 ${ms} ms 타이머`)
}
