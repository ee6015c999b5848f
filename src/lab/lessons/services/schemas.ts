/** One order in three formats, and which changes of its schema the registry accepts. */

import { utf8Length } from '../../../protocol/utf8.ts'
import { inBoth } from '../../bilingual.ts'
import { type Metric, metrics } from '../../metrics/table.ts'
import { bytesOfValue, type StoredRecord, valueText } from '../../recording/batch-content.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { COMPATIBILITY, LEVELS } from '../../scenes/app-settings.ts'
import { memberOf, oneBroker } from '../../scenes/clusters.ts'
import { type Scene, TOPIC } from '../../scenes/scene.ts'
import { decodeAvro, encodeAvro, type Field, schemaIdOf } from '../../schemas/avro.ts'
import { addCoupon, removePrice, schemaChanges, xmlOf } from '../../schemas/order-schema.ts'
import type { Act } from '../../script/act.ts'
import { hasDone } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import { type ExhibitItem, literal, type Phrase, phrase } from '../exhibit.ts'
import type { Lesson } from '../lesson.ts'
import { factsIn, isCommanded, recordsAt } from './findings.ts'

function sceneOf(seed: number): Scene {
  const app = { writes: [], settings: {}, commands: [] }
  return {
    ...oneBroker(seed, { everyMs: 1000 }),
    producers: [],
    apps: [
      {
        ...app,
        name: 'shop',
        program: 'avro-producer',
        role: 'producer',
        label: inBoth('writes Avro', 'Avro로 기록'),
        writes: [TOPIC],
        commands: schemaChanges,
      },
      {
        ...app,
        name: 'billing',
        program: 'avro-consumer',
        role: 'consumer',
        label: inBoth('expects schema 1', '1번 스키마 사용'),
        group: 'billing',
        settings: memberOf('billing', 'billing').settings,
      },
      {
        ...app,
        name: 'registry',
        program: 'registry',
        role: 'registry',
        label: inBoth('schema registry', '스키마 레지스트리'),
        settings: { [COMPATIBILITY]: 'BACKWARD' },
      },
    ],
    knobs: [{ target: 'registry', name: COMPATIBILITY, values: LEVELS }],
  }
}

/** A stored order, decoded with the schema that it names. */
function orderIn(run: RecordedScene, { value }: StoredRecord) {
  const bytes = bytesOfValue(value)
  const id = schemaIdOf(bytes)
  const { fields } = factsIn(run, 'registered').find((each) => each.id === id)!
  const datum = decodeAvro(bytes, fields)
  return { id, fields, datum, avroBytes: bytes.length, jsonBytes: utf8Length(JSON.stringify(datum)) }
}

/** Each part of an Avro record in hexadecimal, followed by its meaning. */
function avroPhrases({ id, fields, datum }: ReturnType<typeof orderIn>): readonly Phrase[] {
  const hexOf = (some: readonly Field[]): string =>
    valueText(encodeAvro({ id, fields: some }, datum)).replaceAll(' ', '')
  const header = hexOf([])
  return [
    literal(header, 'code'),
    phrase(`(schema ${id})`, `(${id}번 스키마)`, 'note'),
    ...fields.flatMap((field) => [
      literal(hexOf([field]).slice(header.length), 'code'),
      literal(`(${datum[field.name]})`, 'note'),
    ]),
  ]
}

function formatsAt(run: RecordedScene, atUs: number): readonly ExhibitItem[] {
  const record = recordsAt(run, TOPIC, atUs).at(-1)
  if (record === undefined)
    return ['XML', 'JSON', 'Avro'].map((name) => ({ name: inBoth(name, name), figure: literal('–'), phrases: [] }))
  const order = orderIn(run, record)
  const item = (name: string, bytes: number, phrases: readonly Phrase[]): ExhibitItem => ({
    name: inBoth(name, name),
    figure: phrase(`${bytes} bytes`, `${bytes}바이트`),
    phrases,
  })
  const asText = (name: string, text: string): ExhibitItem => item(name, utf8Length(text), [literal(text, 'code')])
  return [
    asText('XML', xmlOf(order.datum)),
    asText('JSON', JSON.stringify(order.datum)),
    item('Avro', order.avroBytes, avroPhrases(order)),
  ]
}

function registryAt(run: RecordedScene, atUs: number): ExhibitItem {
  const listFields = (fields: readonly Field[]): string => fields.map(({ name, type }) => `${name}: ${type}`).join(', ')
  const accepted = factsIn(run, 'registered', atUs).at(-1)
  const refused = factsIn(run, 'incompatible', atUs).at(-1)
  const change = schemaChanges.find(({ id }) => id === refused?.change)
  const isRefusedLast = change !== undefined && refused!.atUs > (accepted?.atUs ?? 0)
  return {
    name: inBoth('In use', '사용 중'),
    figure: accepted === undefined ? literal('–') : phrase(`schema ${accepted.id}`, `${accepted.id}번 스키마`),
    phrases: [
      literal(listFields(accepted?.fields ?? []), 'code'),
      ...(isRefusedLast ? [phrase(`Refused: ${change.name.en}`, `거부됨: ${change.name.ko}`, 'bad')] : []),
    ],
  }
}

const size: Prediction = {
  kind: 'prediction',
  id: 'size',
  ask: async (run) => {
    const acts: readonly Act[] = [{ kind: 'do', who: 'shop', command: addCoupon.id, atMs: 5000 }]
    const plain = await run([])
    const changed = await run(acts)
    const offset = 3 + (plain.scene.seed % 5)
    const [before, after] = [plain, changed].map((each) => orderIn(each, recordsAt(each, TOPIC, each.endUs)[offset]!))
    const { avroBytes: was, jsonBytes: jsonWas } = before!
    const { avroBytes, jsonBytes, datum } = after!
    const coupon = String(datum['coupon'])
    return {
      text: inBoth(
        `An order takes ${jsonWas} bytes as JSON and ${was} as Avro. The shop adds the field coupon, with the value “${coupon}”. As JSON the order now takes ${jsonBytes} bytes. How many as Avro?`,
        `어떤 주문이 JSON으로는 ${jsonWas}바이트, Avro로는 ${was}바이트입니다. shop이 값이 “${coupon}”인 coupon 필드를 추가하자 JSON은 ${jsonBytes}바이트가 되었습니다. Avro로는 몇 바이트일까요?`,
      ),
      answer: avroBytes,
      why: inBoth(
        `Avro adds ${coupon.length} letters and one byte for their count. The field’s name is only in the schema, and the record holds only the schema’s id.`,
        `글자 ${coupon.length}바이트와 길이 1바이트만 늘어납니다. 필드 이름은 스키마에만 있고, 레코드에는 스키마 ID만 들어갑니다.`,
      ),
      mistakes: [
        mistake(
          avroBytes - 1,
          'Almost. Without quotes, how does a reader know where the string ends?',
          '거의 맞았습니다. 따옴표가 없다면 문자열이 어디서 끝나는지 어떻게 알 수 있을까요?',
        ),
        ...[was + jsonBytes - jsonWas, avroBytes + 6, avroBytes + 5].map((value) =>
          mistake(
            value,
            'Avro writes no field names. They are in the schema.',
            'Avro는 필드 이름을 기록하지 않습니다. 이름은 스키마에 있습니다.',
          ),
        ),
        mistake(
          was,
          'A default helps only readers of old records. New records carry the value.',
          '기본값은 예전 레코드를 읽을 때만 쓰입니다. 새 레코드에는 값이 들어갑니다.',
        ),
      ],
      acts,
      shownAtUs: changed.deliveries[offset]!.acknowledgedUs,
    }
  },
}

const noChange = missed('Change the schema with one of the shop’s buttons.', 'shop의 버튼으로 스키마를 바꾸세요.')
const noResponse = missed(
  'The registry has not responded. It and the shop must be running.',
  '레지스트리가 아직 응답하지 않았습니다. 레지스트리와 shop이 실행 중이어야 합니다.',
)

const acceptedIn = (run: RecordedScene) => factsIn(run, 'registered').flatMap(({ change }) => change ?? [])
const refusedIn = (run: RecordedScene) => factsIn(run, 'incompatible').flatMap(({ change }) => change ?? [])

const refused: Challenge = {
  kind: 'challenge',
  id: 'refused',
  goal: inBoth(
    'Make a change to the schema that the registry refuses.',
    '레지스트리가 거부하는 스키마 변경을 찾아보세요.',
  ),
  judge: (run, { acts }) => {
    if (refusedIn(run).length > 0) {
      return solved(
        'The new schema could not read the orders that are already in the log. The registry refused it before any record was written with it.',
        '새 스키마로는 이미 로그에 있는 주문을 읽을 수 없습니다. 그 스키마로 레코드가 기록되기 전에 레지스트리가 거부했습니다.',
      )
    }
    if (acceptedIn(run).length === 0) return hasDone(acts, 'do') ? noResponse : noChange
    return missed(
      'That was accepted, because the new schema can read old orders. Which change needs something that they lack?',
      '새 스키마로도 예전 주문을 읽을 수 있어서 등록되었습니다. 예전 주문에 없는 것을 요구하는 변경은 무엇일까요?',
    )
  },
}

const breaks: Challenge = {
  kind: 'challenge',
  id: 'breaks',
  goal: inBoth(
    'Find a change that the registry accepts, but that billing cannot read.',
    '레지스트리는 허용하지만 billing은 읽지 못하는 변경을 찾아보세요.',
  ),
  judge: (run, { acts }) => {
    if (factsIn(run, 'unreadable').length > 0) {
      return solved(
        'BACKWARD checks only that the new schema reads old records. billing still has the old schema, which needs price. At this level, upgrade the consumers first.',
        'BACKWARD는 새 스키마로 예전 레코드를 읽을 수 있는지만 검사합니다. billing은 price가 필요한 예전 스키마를 쓰고 있습니다. 이 호환성 모드에서는 컨슈머를 먼저 업그레이드해야 합니다.',
      )
    }
    if (acceptedIn(run).includes(removePrice.id)) {
      return missed(
        'billing has not received an order without price yet.',
        'billing이 price가 없는 주문을 아직 받지 않았습니다.',
      )
    }
    if (acceptedIn(run).length > 0) {
      return missed(
        'billing ignores a field that it does not know. What does it need?',
        'billing은 모르는 필드를 무시합니다. billing에 꼭 필요한 것은 무엇일까요?',
      )
    }
    if (refusedIn(run).length === 0) return hasDone(acts, 'do') ? noResponse : noChange
    return missed(
      'The registry refused that, so the shop kept its schema.',
      '레지스트리가 거부했으므로 shop은 기존 스키마를 계속 씁니다.',
    )
  },
}

const protects: Challenge = {
  kind: 'challenge',
  id: 'protects',
  goal: inBoth(
    'Protect billing: choose a compatibility level at which removing price is refused, and try it.',
    'billing을 보호하세요. price 삭제가 거부되는 호환성 모드를 고른 뒤 삭제를 시도해 보세요.',
  ),
  settings: [COMPATIBILITY],
  judge: (run, { acts }) => {
    if (acceptedIn(run).includes(removePrice.id)) {
      return missed(
        'It was accepted. At which level must the old schema be able to read new records?',
        '삭제가 허용되었습니다. 예전 스키마로 새 레코드를 읽을 수 있어야 하는 모드는 무엇일까요?',
      )
    }
    if (refusedIn(run).includes(removePrice.id)) {
      return solved(
        'FORWARD and FULL check that the old schema reads new records, so producers can be upgraded before consumers.',
        'FORWARD와 FULL은 예전 스키마로 새 레코드를 읽을 수 있는지 검사합니다. 그래서 프로듀서를 컨슈머보다 먼저 업그레이드할 수 있습니다.',
      )
    }
    return isCommanded(acts, removePrice.id)
      ? noResponse
      : missed('Now try to remove price.', '이제 price를 삭제해 보세요.')
  },
}

const unreadable: Metric = {
  name: inBoth('Unreadable records', '읽지 못한 레코드'),
  at: (run, atUs) => factsIn(run, 'unreadable', atUs).length,
  isAlarming: (value) => value > 0,
}

export const schemas: Lesson = {
  id: 'schemas',
  title: inBoth('Schemas', '스키마'),
  concept: inBoth(
    'To Kafka a record is only bytes, so producers and consumers must agree on a schema. JSON and XML repeat the field names in every record. Avro writes only values. The producer adds the id of the schema, which a schema registry stores and checks.',
    'Kafka는 레코드를 바이트로만 다루므로 프로듀서와 컨슈머가 스키마를 맞춰야 합니다. JSON과 XML은 레코드마다 필드 이름을 반복합니다. Avro는 값만 쓰고 프로듀서가 스키마 ID를 붙입니다. 스키마는 스키마 레지스트리가 보관하고 검사합니다.',
  ),
  intro: inBoth(
    'Below is the newest order in three formats. Change its schema while billing reads.',
    '가장 최근 주문을 세 가지 형식으로 보여 줍니다. 스키마를 바꿔 보세요.',
  ),
  sceneOf,
  exhibit: { layout: 'rows', itemsAt: (run, atUs) => [...formatsAt(run, atUs), registryAt(run, atUs)] },
  metrics: [metrics.acknowledged, metrics.processed, unreadable],
  tasks: [size, refused, breaks, protects],
}
