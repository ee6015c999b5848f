/** The rows of `attempts.ts` for the lessons on bytes. */

const gzip = '0 set shop compression.type gzip'
const tiny = '0 set orders max.message.bytes 100'

export const insideSolutions: readonly (readonly [lesson: string, task: string, script: string])[] = [
  ['segments', 'long-scan', '0 set orders index.interval.bytes 4096'],
  ['segments', 'old-segment', '6-20 kill billing'],
  ['record-batch', 'wide-delta', '0 set shop linger.ms 1500'],
  ['record-batch', 'small', `${gzip}; 0 set shop linger.ms 4500`],
  ['wire-request', 'in-flight', '8-12 pause 1'],
  ['wire-request', 'in-flight', '8-14 delay 1 shop 3000'],
  ['wire-request', 'error-code', tiny],
]

export const insideMisses: readonly (readonly [lesson: string, task: string, script: string, reason: RegExp])[] = [
  ['segments', 'long-scan', '0 set orders index.interval.bytes 0', /fewer index entries/],
  ['segments', 'long-scan', '6-20 kill billing', /fewer index entries/],
  ['segments', 'long-scan', '0 set shop batch.size 1', /not let you change batch.size/],
  ['segments', 'old-segment', '6 kill billing', /start it again/],
  ['segments', 'old-segment', '8-13 kill billing', /only one segment/],
  ['segments', 'old-segment', '6-20 kill shop', /newest segment/],
  ['record-batch', 'wide-delta', '0 set shop linger.ms 500', /stay open/],
  ['record-batch', 'wide-delta', '5.5 send shop 20', /stay open/],
  ['record-batch', 'wide-delta', gzip, /stay open/],
  ['record-batch', 'small', gzip, /more records/],
  ['record-batch', 'small', '0 set shop linger.ms 4500', /Without compression/],
  ['record-batch', 'small', '0 kill shop', /Without compression/],
  ['wire-request', 'error-code', '8 kill 1', /broken connection/],
  ['wire-request', 'error-code', '0 set orders max.message.bytes 1000', /refuse it/],
  ['wire-request', 'error-code', `0 set shop acks 0; ${tiny}`, /no response/],
  ['wire-request', 'in-flight', '0 set shop acks 0', /no response/],
  ['wire-request', 'in-flight', '8 delay 1 shop 500', /for longer/],
  ['wire-request', 'in-flight', '8 kill 1', /connection open/],
]
