/** Forms for the acts that take values. They go through the grammar of the script, so the same checks apply. */

import { linkName, settingEffects } from '../../explanations/explain-act.ts'
import { CLUSTER, clientsOf, TOPIC } from '../../scenes/scene.ts'
import type { Act } from '../../script/act.ts'
import { readAct } from '../../script/act-words.ts'
import { effectOf, settingsFor } from '../../script/settings.ts'
import { element, write } from '../elements.ts'
import type { Lab } from '../lab.ts'
import { openForm } from './dialog.ts'

const field = (name: string, control: Node): HTMLElement => element('label', {}, element('span', {}, name), control)

function openActForm(
  lab: Lab,
  title: string,
  fields: readonly Node[],
  words: () => readonly string[],
  apply = (act: Act): void => lab.act(act),
): void {
  openForm(lab, `${title} · ${lab.seconds(lab.player.atUs)}`, fields, () => {
    const read = readAct(
      words().flatMap((word) => word.trim() || []),
      lab.scene,
      lab.atMs,
    )
    if ('problem' in read) return read.problem
    apply(read.act)
    return undefined
  })
}

export function openSendForm(lab: Lab, who: string): void {
  const { t } = lab
  const count = element('input', { name: 'count', type: 'number', min: '1', max: '20', value: '5', required: true })
  const key = element('input', { name: 'key', maxLength: 12, placeholder: t('none', '없음') })
  const fields = [field(t('Records', '레코드 수'), count), field(t('Key', '키'), key)]
  openActForm(lab, t('Send records', '레코드 보내기'), fields, () => ['send', who, count.value, key.value])
}

export function openDeleteForm(lab: Lab, who: string): void {
  const { t } = lab
  const key = element('input', { name: 'key', maxLength: 12, required: true })
  openActForm(lab, t('Send a tombstone', '툼스톤 보내기'), [field(t('Key', '키'), key)], () => [
    'delete',
    who,
    key.value,
  ])
}

export function openClockForm(lab: Lab, who: string): void {
  const { t } = lab
  const seconds = element('input', { type: 'number', value: '60', required: true })
  const words = () => ['clock', who, String(Number(seconds.value) * 1000)]
  openActForm(lab, t('Move the clock', '시스템 시각 변경'), [field(t('By seconds', '변경할 시간(초)'), seconds)], words)
}

export function openLinkForm(lab: Lab, who: string): void {
  const { t, say, scene } = lab
  const clients = clientsOf(scene)
  const peers = [...scene.nodes.map(({ id }) => String(id)), ...(clients.includes(who) ? [] : clients)].filter(
    (peer) => peer !== who,
  )
  const optionOf = (from: string, to: string) => new Option(say(linkName(scene, from, to)), `${from} ${to}`)
  const link = element(
    'select',
    { name: 'link' },
    ...peers.flatMap((peer) => [optionOf(who, peer), optionOf(peer, who)]),
  )
  const fault = element(
    'select',
    { name: 'fault' },
    new Option(t('Cut this direction', '이 방향만 끊기'), 'block'),
    new Option(t('Cut both directions', '양방향 끊기'), 'cut'),
    ...[100, 500, 2000].map((ms) => new Option(t(`Delay by ${ms} ms`, `${ms} ms 지연`), `delay ${ms}`)),
  )
  const words = () => fault.value.split(' ').toSpliced(1, 0, ...link.value.split(' '))
  openActForm(
    lab,
    t('Break a link', '네트워크 장애'),
    [field(t('Link', '구간'), link), field(t('Fault', '장애'), fault)],
    words,
  )
}

/** Shows the meaning and the current value of the chosen setting, and whether changing it restarts anything. */
export function openSettingForm(lab: Lab, firstTarget: string): void {
  const { t, scene } = lab
  const targets = [
    new Option(t('All nodes', '모든 노드'), CLUSTER),
    new Option(`${t('Topic', '토픽')} ${TOPIC}`, TOPIC),
    ...clientsOf(scene).map((client) => new Option(client)),
  ]
  const target = element('select', { name: 'who', value: firstTarget }, ...targets)
  const names = element('datalist', { id: 'setting-names' })
  const name = element('input', {
    name: 'setting',
    required: true,
    autofocus: true,
    autocomplete: 'off',
    placeholder: t('Type to search', '설정 이름 검색'),
  })
  name.setAttribute('list', names.id)
  const value = element('input', { name: 'value', required: true, autocomplete: 'off' })
  const when = element(
    'select',
    { name: 'when' },
    new Option(t('For the whole run', '처음부터 끝까지'), '0'),
    new Option(t(`From ${lab.seconds(lab.player.atUs)} on`, `${lab.seconds(lab.player.atUs)}부터`), String(lab.atMs)),
  )
  const meaning = element('p', { lang: 'en' })
  const effect = element('p', { role: 'status' })
  const describe = (): string | undefined => {
    const setting = settingsFor(scene, target.value).find((each) => each.name === name.value.trim())
    write(meaning, [setting?.doc, setting?.oneOf?.join(' | ')].join(' ').trim())
    const change = setting && { who: target.value, name: setting.name, atMs: Number(when.value) }
    write(effect, change ? lab.say(settingEffects[effectOf(change)]) : '')
    return setting?.name
  }
  const fill = (): void => {
    const known = describe()
    if (known !== undefined) value.value = lab.settingOf(target.value, known)
  }
  const list = (): void => {
    names.replaceChildren(
      ...settingsFor(scene, target.value)
        .map((each) => each.name)
        .sort()
        .map((each) => new Option(each)),
    )
    fill()
  }
  target.addEventListener('change', list)
  name.addEventListener('input', fill)
  when.addEventListener('change', describe)
  list()
  const fields = [
    field(t('Target', '대상'), target),
    field(t('Setting', '설정'), name),
    names,
    field(t('Value', '값'), value),
    field(t('When', '적용 시점'), when),
    meaning,
    effect,
  ]
  const words = () => ['set', target.value, name.value, value.value]
  openActForm(lab, t('Change a setting', '설정 변경'), fields, words, (act) =>
    act.kind === 'set' && when.value === '0' ? lab.set(act.who, act.name, act.value) : lab.act(act),
  )
}
