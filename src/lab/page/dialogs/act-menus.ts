/** The menus that open on a click on a node, a client or a message. Each choice adds a line to the script. */

import { messageName } from '../../explanations/explain-act.ts'
import { machineName } from '../../explanations/explanation.ts'
import type { Message } from '../../recording/message.ts'
import { picturesAt } from '../../recording/recorded-scene.ts'
import {
  CLUSTER,
  clientsOf,
  clusterOf,
  inCluster,
  machinesOf,
  nodesIn,
  partitionName,
  TOPIC,
} from '../../scenes/scene.ts'
import { type Act, type Action, endsProcess } from '../../script/act.ts'
import { deletingProducers, moveTargets, wordsOf } from '../../script/act-words.ts'
import type { Lab } from '../lab.ts'
import { openClockForm, openDeleteForm, openLinkForm, openSendForm, openSettingForm } from './act-forms.ts'
import { type MenuItem, openMenu } from './dialog.ts'

const DELAY_MS = 500
const LISTED_MAX = 40

export function openMachineMenu(lab: Lab, who: string, anchor: Element): void {
  const { t, scene } = lab
  const isClient = clientsOf(scene).includes(who)
  const active = lab.activeActs.filter((act) => act.who === who || ('to' in act && act.to === who))
  const running: readonly MenuItem[] = [
    ...(isClient ? clientItems(lab, who) : nodeItems(lab, who)),
    item(lab, { kind: 'kill', who }, t('Kill the process', '프로세스 강제 종료')),
    item(lab, { kind: 'pause', who }, t('Pause the process', '프로세스 일시 정지')),
  ]
  const items: readonly MenuItem[] = lab.isUnstartedSpare(who)
    ? [item(lab, { kind: 'start', who }, t('Start', '시작'))]
    : [
        ...active.map((act) => ending(lab, act)),
        ...(lab.holdsOn(who).length > 0 ? [] : running.filter(([name]) => !active.some(({ kind }) => kind === name))),
        ['link', t('Cut or delay a link …', '네트워크 끊기·지연…'), () => openLinkForm(lab, who)],
        ['clock', t('Move its clock …', '시스템 시각 변경…'), () => openClockForm(lab, who)],
        ['set', t('Change a setting …', '설정 변경…'), () => openSettingForm(lab, isClient ? who : CLUSTER)],
      ]
  openMenu(
    lab,
    `${lab.say(machineName(scene, who))} · ${lab.seconds(lab.player.atUs)}`,
    items,
    anchor.getBoundingClientRect(),
  )
}

function nodeItems(lab: Lab, who: string): readonly MenuItem[] {
  const { t, scene } = lab
  const isBroker = nodesIn(scene, 'broker').includes(Number(who))
  const hasPeers = nodesIn(inCluster(scene, clusterOf(scene, who)), isBroker ? 'broker' : 'controller').length > 1
  const isolate = isBroker
    ? t('Isolate from the other brokers', '다른 브로커로부터 격리')
    : t('Isolate from the other controllers', '다른 컨트롤러로부터 격리')
  return [
    ...(moveTargets(scene).includes(who) ? moveItems(lab, who) : []),
    ...(hasPeers ? [item(lab, { kind: 'isolate', who }, isolate)] : []),
    item(lab, { kind: 'power', who }, t('Cut the power', '전원 차단')),
    item(lab, { kind: 'stop', who }, t('Shut down cleanly', '정상 종료')),
  ]
}

/** One item for each partition that is on another broker. */
function moveItems(lab: Lab, broker: string): readonly MenuItem[] {
  const pictures = picturesAt(lab.branches.shown!, lab.player.atUs)
  return Array.from(pictures, (_, partition) => partition)
    .filter((partition) => pictures.get(partitionName(partition))?.leader !== Number(broker))
    .map((partition) => {
      const text = lab.t(`Move partition ${partition} here`, `파티션 ${partition} 여기로 옮기기`)
      return item(lab, { kind: 'move', who: TOPIC, partition, broker }, text)
    })
}

function clientItems(lab: Lab, who: string): readonly MenuItem[] {
  const { t, scene } = lab
  const app = scene.apps?.find(({ name }) => name === who)
  if (app !== undefined) {
    return [
      ...app.commands.map(({ id, name }) => item(lab, { kind: 'do', who, command: id }, lab.say(name))),
      item(lab, { kind: 'stop', who }, t('Shut down cleanly', '정상 종료')),
    ]
  }
  const send: MenuItem = ['send', t('Send records …', '레코드 보내기…'), () => openSendForm(lab, who)]
  const erase: MenuItem = ['delete', t('Send a tombstone …', '툼스톤 보내기…'), () => openDeleteForm(lab, who)]
  if (deletingProducers(scene).includes(who)) return [send, erase]
  if (scene.producers.some(({ name }) => name === who)) return [send]
  if (lab.settingOf(who, 'group.id') === '') return []
  return [
    item(lab, { kind: 'commit', who }, t('Commit now', '지금 커밋')),
    item(lab, { kind: 'stop', who }, t('Leave the group', '그룹에서 나가기')),
  ]
}

/** The faults start at the time when the message was sent, so the run forks in the past. */
export function openMessageMenu(lab: Lab, message: Message, anchor?: DOMRect): void {
  const { t, scene } = lab
  const nameOf = (machine: number): string => [...machinesOf(scene)].find(([, each]) => each === machine)![0]
  const link = { who: nameOf(message.from), to: nameOf(message.to) }
  const atMs = Math.max(0, Math.floor(message.sentUs / 1000))
  const items = [
    item(lab, { kind: 'drop', ...link, api: message.api }, t('Drop this message', '전송 중에 유실시키기'), atMs),
    item(
      lab,
      { kind: 'delay', ...link, byMs: DELAY_MS },
      t(`Delay this direction by ${DELAY_MS} ms`, `이 방향을 ${DELAY_MS} ms 지연`),
      atMs,
    ),
    item(lab, { kind: 'block', ...link }, t('Cut this direction', '이 방향만 끊기'), atMs),
    item(lab, { kind: 'cut', ...link }, t('Cut both directions', '양방향 끊기'), atMs),
  ]
  openMenu(lab, lab.say(messageName(message, scene)), items, anchor)
}

/** The diagram's messages as a list, newest first, for keyboard and screen reader users. */
export function openMessageList(lab: Lab, messages: readonly Message[]): void {
  const itemOf = (message: Message): MenuItem => [
    message.api,
    `${lab.seconds(message.sentUs)} · ${lab.say(messageName(message, lab.scene))}`,
    () => openMessageMenu(lab, message),
  ]
  openMenu(
    lab,
    lab.t('Latest requests and responses', '최근 요청과 응답'),
    messages.slice(-LISTED_MAX).reverse().map(itemOf),
  )
}

function item(lab: Lab, action: Action, text: string, atMs?: number): MenuItem {
  return [action.kind, text, () => lab.act(action, atMs)]
}

function ending(lab: Lab, act: Act): MenuItem {
  const { t } = lab
  const ofRunning = act.kind === 'pause' ? t('Resume', '재개') : `${t('Repair', '복구')}: ${wordsOf(act).join(' ')}`
  return ['end', endsProcess(act) ? t('Start again', '다시 시작') : ofRunning, () => lab.end([act])]
}
