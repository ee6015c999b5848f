/** A request and its response as bytes on a connection: size, header and body. */

import { apis } from '../../../protocol/apis.ts'
import type { ProduceRequest } from '../../../protocol/messages/00-produce.ts'
import { inBoth } from '../../bilingual.ts'
import { pathText } from '../../bytes/field-reader.ts'
import { frameFields } from '../../bytes/frame-fields.ts'
import { hexOf } from '../../bytes/hex.ts'
import { asSubject } from '../../explanations/particles.ts'
import { conversationFigure } from '../../figures/conversation.ts'
import { metrics } from '../../metrics/table.ts'
import type { RecordedFrame } from '../../recording/byte-recorder.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { TOPIC } from '../../scenes/scene.ts'
import { changesIn } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { ByteView, Sample } from '../inspector.ts'
import type { Lesson } from '../lesson.ts'
import { inspectedScene } from './inspected-scene.ts'

const IN_FLIGHT_MIN = 3
const ASKED_AFTER_US = 8_000_000
const ASKED_FIELD = 'records.length'

const silence = inBoth('With acks=0, the broker sends no response.', 'acks=0이면 브로커가 응답을 보내지 않습니다.')
const notArrived = inBoth('No response has arrived.', '응답이 도착하지 않았습니다.')

const isProduce = ({ api }: RecordedFrame): boolean => api === apis.produce
const isSilent = (frame: RecordedFrame): boolean =>
  isProduce(frame) && (frame.request.body as ProduceRequest).acks === 0

function contentOf(frame: RecordedFrame): Omit<ByteView, 'name'> {
  const { api, version, bytes, isResponse, request } = frame
  const what = `${api.name} v${version}, correlationId ${request.correlationId}`
  const caption = inBoth(
    `${what}: ${request.clientId} ${isResponse ? 'received' : 'sent'} ${bytes.length} bytes.`,
    `${what}: ${asSubject(request.clientId ?? '')} ${bytes.length}바이트를 ${isResponse ? '받았습니다' : '보냈습니다'}.`,
  )
  return { caption, bytes, fields: frameFields(frame) }
}

function samplesOf({ bytes: { frames } }: RecordedScene): readonly Sample[] {
  const responses = new Map(frames.filter(({ isResponse }) => isResponse).map((frame) => [frame.request, frame]))
  return frames
    .filter(({ isResponse }) => !isResponse)
    .map((frame) => {
      const response = responses.get(frame.request)
      const absent = { caption: isSilent(frame) ? silence : notArrived, bytes: new Uint8Array(0), fields: [] }
      return {
        atUs: frame.atUs,
        kind: frame.api.name,
        completeUs: response?.atUs,
        views: (isComplete) => [
          { name: inBoth('Request', '요청'), ...contentOf(frame) },
          { name: inBoth('Response', '응답'), ...(response && isComplete ? contentOf(response) : absent) },
        ],
      }
    })
}

const firstByte: Prediction = {
  kind: 'prediction',
  id: 'first-byte',
  ask: async (run) => {
    const { frames } = (await run([])).bytes
    const frame = frames.find((each) => isProduce(each) && !each.isResponse && each.atUs > ASKED_AFTER_US)!
    const { start, end, value } = frameFields(frame).find(({ path }) => pathText(path).endsWith(ASKED_FIELD))!
    const length = Number(value)
    const high = (length + 1) >> 7
    const low = (length + 1) % 128
    const sum = `${length} + 1 = ${high} × 128 + ${low}`
    const hex = hexOf(frame.bytes.subarray(start, end))
    return {
      text: inBoth(
        `The request at 8 s carries a batch of ${length} bytes. What is the first byte of records.length, in decimal?`,
        `8초 시점의 요청에는 ${length}바이트의 배치가 담깁니다. records.length의 첫 바이트는 십진수로 얼마일까요?`,
      ),
      answer: frame.bytes[start]!,
      why: inBoth(
        `${sum}, so the bytes are ${low} + 128 and ${high}: ${hex}.`,
        `${sum}이므로 두 바이트는 ${low} + 128, ${high}입니다(${hex}).`,
      ),
      mistakes: [
        mistake(128 + (length % 128), 'Add 1 first, because 0 means null.', '0은 null을 뜻하므로 먼저 1을 더합니다.'),
        mistake(low, 'Another byte follows, so add 128.', '바이트가 더 이어지므로 128을 더합니다.'),
        mistake(128 + high, 'The lowest 7 bits come first.', '가장 낮은 7비트가 먼저 옵니다.'),
        mistake(length + 1, 'That does not fit into one byte.', '그 값은 1바이트에 들어가지 않습니다.'),
      ],
      acts: [],
      shownAtUs: frame.atUs,
    }
  },
}

const errorCode: Challenge = {
  kind: 'challenge',
  id: 'error-code',
  goal: inBoth('Get a Produce response whose errorCode is not 0.', 'errorCode가 0이 아닌 Produce 응답을 받으세요.'),
  settings: ['acks', 'max.message.bytes'],
  judge: (run) => {
    const [refusal] = changesIn(run, 'refused')
    if (refusal !== undefined)
      return solved(
        `The broker responded with ${refusal.error}. Each partition in a response has its own code.`,
        `브로커가 ${refusal.error} 오류로 응답했습니다. 오류 코드는 파티션마다 따로 있습니다.`,
      )
    if (run.bytes.frames.some(isSilent)) return { isSolved: false, says: silence }
    return missed(
      'A broken connection has no error code. The broker must receive a batch and refuse it.',
      '끊어진 연결에는 오류 코드가 없습니다. 브로커가 배치를 받은 뒤 거부해야 합니다.',
    )
  },
}

const inFlight: Challenge = {
  kind: 'challenge',
  id: 'in-flight',
  goal: inBoth(
    'Make three Produce requests wait for their responses on one connection.',
    '연결 하나에서 Produce 요청 세 개가 동시에 응답을 기다리게 하세요.',
  ),
  settings: ['acks'],
  judge: ({ bytes: { frames } }) => {
    const waiting = new Map<number, number>()
    for (const { request, isResponse } of frames.filter((frame) => isProduce(frame) && !isSilent(frame))) {
      const count = (waiting.get(request.connection) ?? 0) + (isResponse ? -1 : 1)
      waiting.set(request.connection, count)
      if (count >= IN_FLIGHT_MIN)
        return solved(
          'A client need not wait. Responses come in order, each with the correlationId of its request.',
          '클라이언트는 기다리지 않고 보냅니다. 응답은 요청의 correlationId를 담아 순서대로 옵니다.',
        )
    }
    if (frames.some(isSilent)) return { isSolved: false, says: silence }
    return missed(
      'The producer sends once a second. Hold the responses up for longer, but keep the connection open.',
      '프로듀서는 1초에 한 번 보냅니다. 연결은 유지한 채 응답을 더 오래 늦추세요.',
    )
  },
}

export const wireRequest: Lesson = {
  id: 'wire-request',
  part: 'advanced',
  title: inBoth('A request on the wire', '요청의 바이트 구조'),
  concept: inBoth(
    'A request is a size, a header and a body, without field names. In the header and in old versions, a length takes 2 or 4 bytes. A current body stores a length n as n + 1, in groups of 7 bits, lowest first. A byte has 128 added if another follows.',
    '요청은 크기, 헤더, 본문으로 이루어지며 필드 이름은 없습니다. 헤더와 옛 버전에서 길이는 2바이트나 4바이트입니다. 최신 버전의 본문은 길이 n을 n + 1로 바꿔 낮은 자리부터 7비트씩 씁니다. 바이트가 더 이어지면 128을 더합니다.',
  ),
  intro: inBoth(
    'Match each response to its request by its number. Bytes shows what they contain.',
    '번호로 요청과 응답을 짝지어 보세요. 내용은 ‘바이트’에서 볼 수 있습니다.',
  ),
  sceneOf: (seed) =>
    inspectedScene(seed, { everyMs: 1000, counts: [3, 5] }, [
      { target: 'shop', name: 'acks', values: ['all', '1', '0'] },
      { target: TOPIC, name: 'max.message.bytes', values: ['100', '1000', '1048588'] },
    ]),
  figureAt: conversationFigure,
  inspector: { kind: apis.produce.name, samplesOf, answer: { view: 0, focus: ASKED_FIELD } },
  metrics: [metrics.acknowledged, metrics.failedRequests, metrics.bytesPerRecord],
  tasks: [firstByte, errorCode, inFlight],
}
