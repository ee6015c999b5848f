/**
 * Headers of requests and responses, and whole frames.
 *
 * A frame is `[length i32]` and then that many bytes, of which the header is the first part:
 * - request header v1: `[api key i16][api version i16][correlation id i32][client id: nullable string]`; v2, of flexible
 *   versions, adds tagged fields. The client id has a two-byte length in both, so that a broker can read the header of
 *   an ApiVersions request that is newer than itself.
 * - response header v0: `[correlation id i32]`; v1, of flexible versions, adds tagged fields. ApiVersions always uses v0.
 *
 * Source: Kafka protocol guide; KIP-482; KIP-511. Decoding starts after the length, which `wire` removes.
 */

import { type Api, apiByKey, apis } from './apis.ts'
import { readMessage, writeMessage } from './codec.ts'
import { joinInt64 } from './int64.ts'
import { Reader } from './reader.ts'
import type { Decoded, Encodable, Message } from './schema.ts'
import { inMemory, type Part, Writer } from './writer.ts'

/** A request's header. */
export interface RequestHeader {
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  readonly clientId: string | null
  /** Where the body begins: an index into the bytes that were decoded. */
  readonly bodyStart: number
  /** The API with this key. If it is unknown, this is undefined and the header was read as v1. */
  readonly api: Api | undefined
}

/** Reads the header of the request in bytes `[start, end)`, a frame without its length. Errors: `ProtocolError`. */
export function decodeRequestHeader(bytes: Uint8Array, start = 0, end: number = bytes.length): RequestHeader {
  const reader = new Reader(bytes, start, end)
  const apiKey = reader.int16()
  const apiVersion = reader.int16()
  const correlationId = reader.int32()
  const length = reader.length16()
  const clientId = length < 0 ? null : reader.string(length)
  const api = apiByKey(apiKey)
  if (api !== undefined && apiVersion >= api.flexibleFrom) skipTaggedFields(reader)
  return { apiKey, apiVersion, correlationId, clientId, bodyStart: reader.position, api }
}

/**
 * Reads the body of the request in bytes `[start, end)`. Trailing bytes are ignored, as in Kafka: librdkafka sends
 * three after a Metadata request for all topics, from version 9 on. Errors: `ProtocolError`.
 */
export function decodeRequestBody<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  version: number,
  bytes: Uint8Array,
  start: number,
  end: number = bytes.length,
): Decoded<Request> {
  return readMessage(api.request, version, new RequestReader(bytes, start, end))
}

/**
 * Reads an int64 beyond the safe integers as the nearest safe one. Clients send `Long.MAX_VALUE` as an offset or a time
 * that is later than any other, and must get a response.
 */
class RequestReader extends Reader {
  override int64(): number {
    const value = joinInt64(this.int32(), this.int32())
    if (Number.isSafeInteger(value)) return value
    return value < 0 ? Number.MIN_SAFE_INTEGER : Number.MAX_SAFE_INTEGER
  }
}

/** A whole request, length included, in one array. Errors: `ProtocolError`. */
export function encodeRequest<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  version: number,
  correlationId: number,
  clientId: string | null,
  body: Encodable<Request>,
): Uint8Array {
  const writer = new Writer({ splits: false })
  writeRequest(writer, api, { version, correlationId, clientId }, body)
  return writer.whole()
}

/**
 * Like `encodeRequest`, but in parts. Byte fields of 1 KiB or more are not copied, and are borrowed until they are
 * sent.
 */
export function encodeRequestParts<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  version: number,
  correlationId: number,
  clientId: string | null,
  body: Encodable<Request>,
): Uint8Array[] {
  const writer = new Writer({ splits: true })
  writeRequest(writer, api, { version, correlationId, clientId }, body)
  return inMemory(writer.parts())
}

/** Like `encodeAnswer`, for a response that is entirely in memory. */
export function encodeResponse<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  version: number,
  correlationId: number,
  body: Encodable<Response>,
): Uint8Array[] {
  return inMemory(encodeAnswer(api, version, correlationId, body))
}

/**
 * Encodes a whole response, including its length, in parts. Byte fields of 1 KiB or more are not copied, and are
 * borrowed until they are sent. Records on disk are read when they are sent. Errors: `ProtocolError`.
 */
export function encodeAnswer<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  version: number,
  correlationId: number,
  body: Encodable<Response>,
): Part[] {
  const writer = new Writer({ splits: true })
  writer.int32(0)
  writer.int32(correlationId)
  if (hasFlexibleResponseHeader(api, version)) writer.unsignedVarint(0)
  writeMessage(api.response, version, body, writer)
  writer.patchFrameLength(0)
  return writer.parts()
}

/** The correlation id of the response in bytes `[start, end)`. It identifies the request, and so the version to decode. */
export function correlationIdOf(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
  return new Reader(bytes, start, end).int32()
}

/** Reads the response in bytes `[start, end)`, a frame without its length, all of it. Errors: `ProtocolError`. */
export function decodeResponse<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  version: number,
  bytes: Uint8Array,
  start = 0,
  end: number = bytes.length,
): { readonly correlationId: number; readonly body: Decoded<Response> } {
  const reader = new Reader(bytes, start, end)
  const correlationId = reader.int32()
  if (hasFlexibleResponseHeader(api, version)) skipTaggedFields(reader)
  const body = readMessage(api.response, version, reader)
  reader.expectEnd(api.response.name)
  return { correlationId, body }
}

function writeRequest<Request extends Message, Response extends Message>(
  writer: Writer,
  api: Api<Request, Response>,
  header: { readonly version: number; readonly correlationId: number; readonly clientId: string | null },
  body: Encodable<Request>,
): void {
  writer.int32(0)
  writer.int16(api.key)
  writer.int16(header.version)
  writer.int32(header.correlationId)
  if (header.clientId === null) writer.int16(-1)
  else writer.string(header.clientId, false)
  if (header.version >= api.flexibleFrom) writer.unsignedVarint(0)
  writeMessage(api.request, header.version, body, writer)
  writer.patchFrameLength(0)
}

/** Whether the header of a response ends with tagged fields. */
export function hasFlexibleResponseHeader<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  version: number,
): boolean {
  return version >= api.flexibleFrom && api.key !== apis.apiVersions.key
}

/** Headers have no known tags, so all are skipped. */
function skipTaggedFields(reader: Reader): void {
  const count = reader.taggedFieldCount()
  for (let index = 0; index < count; index++) {
    reader.unsignedVarint()
    reader.take(reader.unsignedVarint())
  }
}
