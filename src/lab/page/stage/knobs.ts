/** The controls under the picture: the lesson's settings, its switches, and the topic's partitions. */

import { picturesAt } from '../../recording/recorded-scene.ts'
import { type Knob, type Switch, TOPIC } from '../../scenes/scene.ts'
import { PARTITIONS_MAX } from '../../script/act.ts'
import { openBenchmark } from '../dialogs/page-dialogs.ts'
import { button, element, elementOf, redraw } from '../elements.ts'
import type { Lab } from '../lab.ts'
import type { StageMoment } from './row.ts'

/** Kafka's largest long means "never". */
const NEVER = '9223372036854775807'

export function drawKnobs({ lab, run, atUs }: StageMoment, showsLogs: boolean): void {
  const { scene, lesson, display, done, t } = lab
  const values = scene.knobs.map(({ target, name }) => lab.settingOf(target, name))
  const asked = done.acts.flatMap((act) => (act.kind === 'partitions' && act.atMs <= lab.atMs ? act.count : []))
  const count = Math.max(scene.partitions, ...asked) + 1
  const partitions = showsLogs ? [...picturesAt(run, atUs).keys()] : []
  redraw(elementOf('knobs'), [lesson.id, display, values, done.switches, count, partitions], () => {
    const controls = [
      ...(scene.apps ?? []).flatMap(({ name: who, commands }) =>
        commands.map(({ id, name }) =>
          button(lab.say(name), () => lab.act({ kind: 'do', who, command: id }), { name: id }),
        ),
      ),
      ...scene.knobs.map((knob, index) => knobOf(lab, knob, values[index]!)),
      ...scene.switches.map((each) => switchOf(lab, each)),
    ]
    if (scene.view.kind === 'replicas' && partitions.length > 1) controls.unshift(partitionChoice(lab, partitions))
    if (scene.view.kind === 'partitions' && scene.view.offersGrowth) {
      controls.push(
        button(t('Add a partition', '파티션 추가'), () => lab.act({ kind: 'partitions', who: TOPIC, count }), {
          disabled: count > PARTITIONS_MAX,
        }),
      )
    }
    if (lesson.showsBenchmark)
      controls.push(button(t('Measured throughput …', '실측 처리량…'), () => openBenchmark(lab)))
    return controls
  })
}

function knobOf(lab: Lab, { target, name, values }: Knob, value: string): HTMLElement {
  const options = [...new Set([...values, value])].map((each) => new Option(each === NEVER ? '∞' : each, each))
  const select = element('select', { name, value }, ...options)
  select.addEventListener('change', () => lab.set(target, name, select.value))
  const isAmbiguous = [lab.scene.producers, lab.scene.consumers].some(
    (clients) => clients.length > 1 && clients.some((client) => client.name === target),
  )
  return element('label', {}, isAmbiguous ? `${target}: ${name}` : name, select)
}

function switchOf(lab: Lab, { id, name }: Switch): HTMLElement {
  const box = element('input', { type: 'checkbox', name: id, checked: lab.done.switches.includes(id) })
  box.addEventListener('change', () => {
    const others = lab.done.switches.filter((on) => on !== id)
    lab.change({ switches: box.checked ? [...others, id] : others })
  })
  return element('label', {}, box, lab.say(name))
}

function partitionChoice(lab: Lab, partitions: readonly string[]): HTMLElement {
  const properties = { ariaLabel: lab.t('Partition shown', '표시할 파티션'), selectedIndex: lab.display.partition }
  const select = element('select', properties, ...partitions.map((name) => new Option(name)))
  select.addEventListener('change', () => lab.show({ partition: select.selectedIndex }))
  return select
}
