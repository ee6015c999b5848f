/** A lesson's recorded scene, as the subject of the picture. */

import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { CLUSTER, clusterOf, machinesOf, type Scene, shareGroupsOf, TOPIC, topicsOf } from '../../scenes/scene.ts'
import type { Act } from '../../script/act.ts'
import { settingsAfter, valueAfter } from '../../script/settings.ts'
import { keysOf } from '../keys.ts'
import { indexOf, type Machine, type Subject, type Trouble, topicOf } from './subject.ts'

const TROUBLES = ['power', 'kill', 'stop', 'pause', 'isolate', 'cut', 'block', 'delay'] as const

export function subjectOfScene(run: RecordedScene): Subject {
  const { scene, steps, messages, sends, ownerships, endUs } = run
  const acts = steps.flatMap(({ change }) => (change.kind === 'act' && !change.isOver ? change.act : []))
  const actsUntil = (atUs: number): readonly Act[] => acts.filter(({ atMs }) => atMs * 1000 <= atUs)
  const topics = topicsOf(scene).map(({ name }) => name)
  const rankOf = (partition: string): number => topics.indexOf(topicOf(partition)) * 1000 + indexOf(partition)
  const isByProducer = scene.view.kind === 'partitions' && scene.view.colourBy === 'producer'
  const appOf = (client: Machine) => scene.apps?.find(({ name }) => name === client.name)
  return {
    steps,
    messages,
    sends,
    ownerships,
    endUs,
    machines: machinesIn(scene),
    partitions: new Map([...run.partitions].sort(([one], [other]) => rankOf(one) - rankOf(other))),
    troubles: acts.flatMap(troubleOf),
    keys: isByProducer ? [] : keysOf(run),
    hasContent: true,
    shareGroups: shareGroupsOf(scene),
    removesRecords: Object.keys(scene.topicSettings).some((name) => /^(retention|cleanup)\./.test(name)),
    groupOf: (client, atUs) =>
      settingsAfter(scene, actsUntil(atUs), client.name)['group.id'] ?? appOf(client)?.group ?? '',
    sessionUs: (machine, atUs) => {
      const setting = (target: string, name: string): string => valueAfter(scene, actsUntil(atUs), target, name)
      if (machine.role === 'broker') return 1000 * Number(setting(CLUSTER, 'broker.session.timeout.ms'))
      if (appOf(machine) !== undefined || machine.role !== 'consumer') return undefined
      const isClassic = setting(machine.name, 'group.protocol') === 'classic'
      return (
        1000 *
        Number(
          isClassic
            ? setting(machine.name, 'session.timeout.ms')
            : setting(CLUSTER, 'group.consumer.session.timeout.ms'),
        )
      )
    },
  }
}

function machinesIn(scene: Scene): readonly Machine[] {
  const numbers = machinesOf(scene)
  const client = (name: string) => ({ id: numbers.get(name)!, name, cluster: clusterOf(scene, name) ?? '' })
  return [
    ...scene.nodes.map(({ id, roles, cluster = '', isSpare }): Machine => {
      return { id, name: String(id), role: roles.includes('broker') ? 'broker' : 'controller', cluster, isSpare }
    }),
    ...scene.producers.map(({ name, topic = TOPIC }): Machine => ({ ...client(name), role: 'producer', topic })),
    ...scene.consumers.map(
      ({ name, isSpare, label }): Machine => ({ ...client(name), role: 'consumer', isSpare, label }),
    ),
    ...(scene.apps ?? []).map(({ name, role, label, isSpare }): Machine => ({ ...client(name), role, label, isSpare })),
  ]
}

function troubleOf({ kind: actKind, who, atMs, untilMs = Number.POSITIVE_INFINITY }: Act): readonly Trouble[] {
  const kind = TROUBLES.find((each) => each === actKind)
  return kind === undefined ? [] : [{ name: who, kind, fromUs: atMs * 1000, untilUs: untilMs * 1000 }]
}
