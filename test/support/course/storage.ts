import type { Answers } from './answers.ts'

export const log: Answers = {
  right: [
    `import type { Checksum, Index } from './types.js'
    export function lookUp(index: Index, offset: number): number {
      let [low, high] = [0, index.size]
      while (low < high) {
        const middle = (low + high) >> 1
        if (index.entry(middle).offset <= offset) low = middle + 1
        else high = middle
      }
      return low === 0 ? 0 : index.entry(low - 1).position
    }
    export function recover(segment: Uint8Array, crc32c: Checksum): number {
      const view = new DataView(segment.buffer)
      let [at, next] = [0, 0]
      while (at + 61 <= segment.length) {
        const base = Number(view.getBigInt64(at))
        const end = at + 12 + view.getInt32(at + 8)
        if (end < at + 61 || end > segment.length || segment[at + 16] !== 2) break
        if (base < next) break
        if (crc32c(segment.subarray(at + 21, end)) !== view.getUint32(at + 17)) break
        next = base + view.getInt32(at + 23) + 1
        at = end
      }
      return at
    }`,
    `exports.lookUp = ({ size, entry }, offset) => {
      let found = -1
      for (let step = 2 ** 20; step >= 1; step /= 2) if (found + step < size && entry(found + step).offset < offset) found += step
      return found < 0 ? 0 : entry(found).position
    }
    exports.recover = function keep(segment, crc32c, previous = -1n) {
      const bytes = Buffer.from(segment)
      if (bytes.length < 61 || bytes[16] !== 2 || bytes.readBigInt64BE() <= previous) return 0
      const size = 12 + bytes.readUInt32BE(8)
      if (size < 61 || size > bytes.length || crc32c(bytes.subarray(21, size)) !== bytes.readUInt32BE(17)) return 0
      return size + keep(bytes.subarray(size), crc32c, bytes.readBigInt64BE() + BigInt(bytes.readInt32BE(23)))
    }`,
  ],
  wrong: {
    'takes the next entry': ['find', 'entry(low - 1)', 'entry(Math.min(low, index.size - 1))', /never gets it/],
    'forgets the empty index': ['find', 'low === 0 ? 0 : ', '', /log\.ts:9 threw RangeError/],
    'searches linearly': ['search', '(low + high) >> 1', 'low', /reads of the index/],
    'drops the last batch': ['torn', 'end > segment.length', 'end >= segment.length', /now it is gone/],
    'reads a length that is not there': ['torn', 'at + 61 <= segment', 'at < segment', /RangeError/],
    'reads the checksum as signed': ['torn', 'getUint32', 'getInt32', /now it is gone/],
    'trusts the length': ['garbage', 'if (crc32c', 'if (false && crc32c', /flipped bit.*damaged bytes/],
    'reads half of the offset': ['garbage', 'getBigInt64(at)', 'getUint32(at + 4)', /flipped bit/],
    'allows a length below the header': ['garbage', 'end < at + 61', 'end <= at + 12', /too small for a batch/],
    'allows a length beyond the file': ['garbage', ' || end > segment.length', '', /must return an integer/],
    'trusts the first batch': ['garbage', 'if (crc32c', 'if (at > 0 && crc32c', /0 intact/],
    'allows no gaps': ['garbage', 'base < next', 'base !== next', /now it is gone/],
    'ignores offsets': ['garbage', 'if (base < next) break', '', /copy of an earlier batch/],
  },
}

export const idempotence: Answers = {
  right: [
    `export function decide(batch, known) {
      if (known === null) return { kind: 'append' }
      if (batch.epoch < known.epoch) return { kind: 'fenced' }
      if (batch.epoch > known.epoch) return { kind: batch.firstSequence === 0 ? 'append' : 'out-of-order' }
      const same = known.batches.find((each) => each.firstSequence === batch.firstSequence && each.count === batch.count)
      if (same) return { kind: 'duplicate', offset: same.offset }
      const last = known.batches.at(-1)
      return { kind: batch.firstSequence === (last.firstSequence + last.count) % 2 ** 31 ? 'append' : 'out-of-order' }
    }`,
    `export function decide({ epoch, firstSequence }, known) {
      if (known?.epoch > epoch) return { kind: 'fenced' }
      let expected = known ? 0 : firstSequence
      while (known?.epoch === epoch && known.batches.length > 0) {
        const stored = known.batches.shift()
        if (stored.firstSequence === firstSequence) return { kind: 'duplicate', offset: stored.offset }
        expected = (stored.firstSequence + stored.count) & 0x7fffffff
      }
      return expected === firstSequence ? { kind: 'append' } : { kind: 'out-of-order' }
    }`,
  ],
  wrong: {
    'counts batches, not records': ['retry', '+ last.count', '+ 1', /stuck/],
    'remembers one batch': ['pipeline', 'batches.find', 'batches.slice(-1).find', /stuck/],
    'answers with the latest offset': [
      'pipeline',
      'same.offset',
      'known.batches.at(-1).offset',
      /another order is there/,
    ],
    'allows gaps': ['pipeline', '=== (last', '>= (last', /overtaken/],
    'does not fence': ['epochs', 'batch.epoch < known.epoch', 'false', /epoch that is over/],
    'lets an epoch start anywhere': ['epochs', 'batch.firstSequence === 0', 'true', /overtaken/],
    'expects the very next epoch': ['epochs', 'epoch > known.epoch', 'epoch === known.epoch + 1', /another order/],
    'fences only the last epoch': ['epochs', 'epoch < known.epoch', 'epoch === known.epoch - 1', /another order/],
    'does not wrap': ['wrap', ' % 2 ** 31', '', /stuck/],
  },
}

export const compaction: Answers = {
  right: [
    `export function remember(notes, record) { notes.set(record.key, record.offset) }
    export function keep(notes, record, nowMs) {
      if (record.offset < (notes.get(record.key) ?? -1)) return false
      return record.expiresAtMs === null || nowMs < record.expiresAtMs
    }
    export const cleanableEnd = (log) => Math.min(log.activeSegmentStart, log.highWatermark, log.openTransactionStart ?? Infinity)`,
    `export const remember = (notes, { key, offset }) => notes.set('next ' + key, offset + 1)
    export const keep = (notes, { key, offset, value, expiresAtMs }, nowMs) =>
      !(notes.get('next ' + key) > offset + 1) && (value !== null || nowMs <= (expiresAtMs ?? nowMs))
    export function cleanableEnd({ activeSegmentStart, highWatermark, openTransactionStart }) {
      const stable = openTransactionStart ?? highWatermark
      return stable < activeSegmentStart ? stable : activeSegmentStart
    }`,
  ],
  wrong: {
    'drops keys of earlier rounds': ['latest', '?? -1', '?? Infinity', /key A.*gone/],
    'notes the first offset': ['latest', 'notes.set', 'notes.has(record.key) || notes.set', /grows for ever/],
    'drops tombstones at once': [
      'tombstones',
      'record.expiresAtMs === null',
      'record.value !== null',
      /before its time/,
    ],
    'keeps tombstones for ever': ['tombstones', 'nowMs < record.expiresAtMs', 'true', /tombstone stays/],
    'does not note tombstones': ['tombstones', 'notes.set', 'record.value && notes.set', /has been replaced/],
    'takes an empty key for none': ['latest', 'notes.set', 'record.key && notes.set', /has been replaced/],
    'ignores the high watermark': ['uncommitted', 'log.highWatermark, ', '', /"Busan".*gone/],
    'ignores transactions': ['transaction', 'log.openTransactionStart ?? ', '', /"Busan".*gone/],
    'takes null for an offset': ['transaction', ' ?? Infinity', '', /grows for ever/],
    'rests during a transaction': [
      'transaction',
      ' ?? Infinity',
      ' === null ? Infinity : 0',
      /any transaction is open/,
    ],
    'rests while followers are behind': [
      'uncommitted',
      'log.highWatermark',
      'log.highWatermark < log.activeSegmentStart ? 0 : Infinity',
      /a little behind/,
    ],
  },
}
