/**
 * The readable timeline of a run: what the broker did, what was said on the wire, what struck, in plain words. Kept only
 * when somebody asks; bounded.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { apis } from '../../protocol/apis.ts'
import { errorName } from '../../protocol/errors.ts'
import type { ProduceResponse } from '../../protocol/messages/00-produce.ts'
import type { FetchResponse } from '../../protocol/messages/01-fetch.ts'
import type { CreateTopicsRequest, CreateTopicsResponse } from '../../protocol/messages/19-create-topics.ts'
import type { InitProducerIdResponse } from '../../protocol/messages/22-init-producer-id.ts'
import { batchLastOffset, readBatchHeader } from '../../protocol/record-batch.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { SeenResponse } from '../facts/wire-tap.ts'
import { describeFault } from '../faults/describe.ts'
import type { Fault } from '../plan/plan.ts'
import type { TimelineEntry } from '../run/verdict.ts'
import { groupWords } from './group-words.ts'
import { quorumWords } from './quorum-words.ts'

const ENTRIES_MAX = 100_000

export class Timeline {
  readonly #at: () => { readonly atUs: number; readonly event: number }
  readonly #entries: TimelineEntry[] = []

  constructor(at: () => { readonly atUs: number; readonly event: number }) {
    this.#at = at
  }

  get entries(): readonly TimelineEntry[] {
    return this.#entries
  }

  add(who: string, what: string): void {
    if (this.#entries.length < ENTRIES_MAX) this.#entries.push({ ...this.#at(), who, what })
  }

  /** `who` is the node's name. */
  onBroker(who: string, event: BrokerEvent): void {
    const what = wordsOf(event) ?? (who === 'broker' ? undefined : quorumWords(event))
    if (what !== undefined) this.add(who, what)
  }

  onResponse(who: string, client: string, response: SeenResponse, names: ReadonlyMap<Uuid, string>): void {
    for (const what of answersOf(response, names)) this.add(who, `responds to ${client}: ${what}`)
  }

  /** `victim` is the name of the node that it strikes. */
  onFault(fault: Fault, isDeclined: boolean, victim: string): void {
    this.add(
      'fault',
      `${isDeclined ? 'declined: ' : ''}${describeFault(fault, victim === 'broker' ? 'the broker' : victim)}`,
    )
  }
}

function wordsOf(event: BrokerEvent): string | undefined {
  switch (event.type) {
    case 'BrokerStarting':
      return event.clean
        ? 'starts without recovery, assuming a clean shutdown'
        : 'starts after an unclean shutdown and must recover'
    case 'BrokerReady':
      return `is ready with ${event.partitions} partitions`
    case 'BrokerStopping':
      return 'stops cleanly'
    case 'BrokerStopped':
      return 'has stopped and written the clean-shutdown marker'
    case 'LogLoaded': {
      const cut = event.truncatedBytes > 0 ? `, ${event.truncatedBytes} bytes truncated` : ''
      return `${event.recovered ? 'recovers' : 'loads'} ${event.partition}: [${event.startOffset}, ${event.endOffset})${cut}`
    }
    case 'BatchAppended': {
      const { producerId, baseSequence } = readBatchHeader(event.batch, 0)
      const by = producerId < 0 ? '' : `, producer ${producerId} sequence ${baseSequence}`
      return `appends offsets ${event.baseOffset} to ${event.endOffset - 1} of ${event.partition}${by}`
    }
    case 'LogFlushed':
      return `has flushed ${event.partition} up to offset ${event.endOffset}`
    case 'SegmentRolled':
      return `creates segment ${event.baseOffset} of ${event.partition}`
    case 'SegmentDeleted':
      return `deletes segment ${event.baseOffset} of ${event.partition}`
    case 'LogStartMoved':
      return `moves the log start offset of ${event.partition} to ${event.startOffset}`
    case 'TopicPublished':
      return `publishes topic ${event.topic} with ${event.partitions} partitions`
    case 'DiskFilled':
      return 'has a full disk and rejects records'
    case 'DiskHasRoom':
      return 'has free disk space and accepts records again'
    case 'DiskFailed':
      return `stops: ${event.path} failed with ${event.code}`
    default:
      return undefined
  }
}

function* answersOf({ request, body }: SeenResponse, names: ReadonlyMap<Uuid, string>): Generator<string> {
  if (request.api === apis.produce) {
    for (const { name, topicId, partitionResponses } of (body as ProduceResponse).responses) {
      for (const { index, errorCode, baseOffset } of partitionResponses) {
        const where = `${name || (names.get(topicId) ?? topicId)}-${index}`
        yield errorCode === 0
          ? `records acknowledged at offset ${baseOffset} of ${where}`
          : `${where} ${errorName(errorCode)}`
      }
    }
  } else if (request.api === apis.fetch) {
    for (const { topic, topicId, partitions } of (body as FetchResponse).responses) {
      for (const { partitionIndex, errorCode, records } of partitions) {
        const where = `${topic || (names.get(topicId) ?? topicId)}-${partitionIndex}`
        if (errorCode !== 0) yield `${where} ${errorName(errorCode)}`
        else if (records !== null && records.length > 61) {
          yield `records of ${where} from offset ${readBatchHeader(records, 0).baseOffset}; the first batch ends at ${batchLastOffset(records, 0)}`
        }
      }
    }
  } else if (request.api === apis.createTopics) {
    const outcome = (request.body as CreateTopicsRequest).validateOnly
      ? 'does not exist and could be created'
      : 'is created'
    for (const { name, errorCode } of (body as CreateTopicsResponse).topics) {
      yield errorCode === 0 ? `topic ${name} ${outcome}` : `topic ${name}: ${errorName(errorCode)}`
    }
  } else if (request.api === apis.initProducerId) {
    const { errorCode, producerId } = body as InitProducerIdResponse
    yield errorCode === 0 ? `producer id ${producerId}` : `no producer id: ${errorName(errorCode)}`
  } else yield* groupWords({ request, body }, names)
}
