/** Wrong brokers that work as long as nothing disturbs them. Each names the check that must catch it by itself. */

import { APPEND, type Change, inStage, RESPOND, type WrongBroker } from './wrong-brokers.ts'

const FETCH = 'the Fetch that a follower sends'
const EPOCH = 'the OffsetForLeaderEpoch that a follower sends'
const PRODUCE = 'a Produce that waits'
const ROUND = 'a random test'

const SAVE = 'function save(): void {'
const FOLLOWER_ERROR = 'if (entry.error) throw'
const COPY = 'for (const batch of batchesOf(records, log.end)) log.append(batch)'
const NOTE = "if (typeof partition !== 'number') partition.noteFollower(replicaId, offset)"

const savesBy = (code: string): Change => [SAVE, `${SAVE}\n${code}\nreturn`]
const keepsOldConnection: readonly Change[] = [
  ["signal.addEventListener('abort', close)", ''],
  ['while (true) {', 'while (!signal.aborted) {'],
]
/** In the condition, `isr` is the ISR at the start of the wait, and `has` says whether a broker has reported the batch. */
const acknowledgesIf = (condition: string): readonly Change[] => [
  [
    'const outcome = () => {',
    `const { isr } = this.state
    const has = (id) => id === BROKER_ID || this.#followerEnds.get(id) >= batch.end
    const outcome = () => {`,
  ],
  ['this.highWatermark >= batch.end', `this.highWatermark >= batch.end || (${condition})`],
]
const restartsTimers: Change = [
  'if (result !== undefined) finish(result)',
  'if (result !== undefined) finish(result)\nelse timer.refresh()',
]
const skipsLargeBatches: Change = [
  'if (batch.end > until || (maxBytes < 0 && found.length > 0)) break',
  'if (batch.end > until) break\nif (maxBytes < 0 && found.length > 0) {\nmaxBytes += batch.bytes.length\ncontinue\n}',
]

export const disturbedBrokers: readonly WrongBroker[] = [
  inStage(1, 'ApiVersions:')('reads a size that is not whole', /six pieces/, [
    'while (buffer.length >= 4)',
    'while (buffer.length > 0)',
  ]),
  inStage(1, 'a line')('outlives the controller', /has not exited/, [
    "controller.on('close', () => process.exit())",
    '',
  ]),

  inStage(2, 'batches get')('computes CRC-32', /its checksum are right.*0xE3069283/s, ['0x82f63b78', '0xedb88320']),
  inStage(2, 'batches of mixed')(
    'skips a batch that does not fit',
    /end before the first batch that does not fit/,
    skipsLargeBatches,
  ),
  inStage(2, 'Fetch:')('writes all responses under one lock', /has not read its large responses/, [
    RESPOND,
    `await (globalThis.lock = Promise.resolve(globalThis.lock).then(() => new Promise((done) => ${RESPOND.slice(0, -1)}, done))))`,
  ]),
  inStage(2, 'Produce:')(
    'reads the end offset before it has the lock',
    /Two batches were acknowledged at offset.*at the same time/s,
    [
      'const batch = partition.store(records)',
      'const offset = partition.log.end\nawait sleep(1)\nconst batch = partition.store(records)',
    ],
    ['offset: batch.start }', 'offset }'],
  ),
  inStage(2, 'a Fetch that waits')(
    'waits again after each write',
    /time was up.*Other batches were sent/s,
    restartsTimers,
  ),
  inStage(2, ROUND)(
    'skips batches under load',
    /skip or repeat records.*--stage 2 --seed 1.*Fetch v4, from samsa/s,
    skipsLargeBatches,
  ),
  inStage(2, ROUND)('acknowledges a wrong offset with acks 1', /fits no single log.*Produce v3, from samsa/s, [
    'offset: batch.start }',
    'offset: acks === 1 ? batch.end : batch.start }',
  ]),

  inStage(3, 'Produce:')('rewrites its log for each batch', /now it is not there.*A kill can come between/s, [
    APPEND,
    'writeFileSync(this.#file, Buffer.concat([readFileSync(this.#file), batch.bytes]))',
  ]),

  inStage(4, 'the offsets')(
    'overwrites its state without cutting the file',
    /was shorter than the one that it replaced/,
    savesBy("appendFileSync(STATE_FILE, '')\nwriteFileSync(STATE_FILE, JSON.stringify(saved), { flag: 'r+' })"),
  ),
  inStage(4, 'OffsetCommit')(
    'rewrites its state in place',
    /A kill can come between.*state.json is shorter/s,
    savesBy('writeFileSync(STATE_FILE, JSON.stringify(saved))'),
  ),
  inStage(4, 'the offsets')(
    'saves a commit only if its offset is new',
    /must survive a restart/,
    ['function offsetCommit(request: Reader): Writer {', 'function offsetCommit(request) {\nlet isNew = false'],
    [
      'if (exists) saved',
      'isNew ||= exists && saved.commits[commitKey(group, topic, index)]?.offset !== commit.offset\nif (exists) saved',
    ],
    ['save()\n  return response', 'if (isNew) save()\nreturn response'],
  ),
  inStage(4, 'OffsetCommit')(
    'saves a copy of its state outside the lock',
    /older state must not overwrite a newer one/,
    ['function offsetCommit(', 'let saving = 0\nasync function offsetCommit('],
    [
      'save()\n  return response',
      `const text = JSON.stringify(saved)
      if (saving++ === 0) await sleep(5)
      writeFileSync(STATE_FILE + '.new', text)
      renameSync(STATE_FILE + '.new', STATE_FILE)
      saving--
      return response`,
    ],
  ),
  inStage(4, 'InitProducerId')(
    'removes its state before it renames the new one',
    /was returned twice.*state.json is missing/s,
    ['readFileSync, renameSync,', 'readFileSync, renameSync, rmSync,'],
    ['  renameSync(`', 'rmSync(STATE_FILE, { force: true })\nrenameSync(`'],
  ),
  inStage(4, 'many producers')('keeps 32 bits of a producer id', /separately for each producer/, [
    'bytes.readBigInt64BE(43)',
    'BigInt(bytes.readInt32BE(47))',
  ]),

  inStage(5, 'followers copy')('leaves a field out of its Fetch', /layout of Fetch v9.*Fetch v9, from broker/s, [
    '.int32(maxBytes).int32(0)',
    '.int32(maxBytes)',
  ]),
  inStage(5, 'what a follower')('counts the size in the size of its Fetch', /last request of broker 2 announces/, [
    'new Writer().bytes(request.toBuffer())',
    'new Writer().int32(request.toBuffer().length + 4).raw(request.toBuffer())',
  ]),
  inStage(5, 'what a follower')('believes a Fetch from beyond its log', /A Fetch that was refused/, [
    NOTE,
    `${NOTE}\nif (partition === OFFSET_OUT_OF_RANGE) findPartition(topic, index).noteFollower(replicaId, offset)`,
  ]),
  inStage(5, 'a Fetch that waits for')(
    'shows its whole log when the time is up',
    /above the high watermark.*Other batches were sent/s,
    ['const read = () =>', 'const read = (isLate) =>'],
    ['isFollower || isInspector ?', 'isFollower || isInspector || isLate ?'],
    ['?? read()', '?? read(maxWaitMs > 0)'],
  ),
  inStage(5, 'a Fetch that waits for')(
    'wakes only producers when the ISR shrinks',
    /ends the wait of producers and of consumers/,
    ['const readNews = () => {', 'const readNews = () => {\nif (globalThis.isApplying) return undefined'],
    ['    applyCluster(next)', 'globalThis.isApplying = true\napplyCluster(next)\nglobalThis.isApplying = false'],
  ),
  inStage(5, PRODUCE)('waits for later batches too', /its own batch, whatever follows it/, [
    'this.highWatermark >= batch.end',
    'this.highWatermark >= this.log.end',
  ]),
  inStage(5, PRODUCE)(
    'does not wait for a member that joins the ISR meanwhile',
    /too early.*becomes \[1,2\]\..*becomes \[1,2,3\]/s,
    ...acknowledgesIf('isr.filter((id) => this.state.isr.includes(id)).every(has)'),
  ),
  inStage(5, PRODUCE)(
    'counts the copies, whoever has them',
    /too early.*as broker 3.*becomes \[1,2\]/s,
    ...acknowledgesIf('this.state.isr.length < isr.length && isr.filter(has).length >= this.state.isr.length'),
  ),
  inStage(5, PRODUCE)(
    'notices a new ISR only if it has another size',
    /too early.*becomes \[1,3\]\..*becomes \[1,2\]/s,
    ...acknowledgesIf('this.state.isr.length === isr.length && isr.every(has)'),
  ),
  inStage(5, PRODUCE)(
    'does not wait again for a member that returns to the ISR',
    /too early.*becomes \[1,2,3\]\..*becomes \[1,3\]\..*becomes \[1,2,3\]/s,
    ...acknowledgesIf(
      'this.state.isr.every((id) => has(id) || batch.gone?.includes(id)) ||\n' +
        '!(batch.gone = [...(batch.gone ?? []), ...isr.filter((id) => !this.state.isr.includes(id))])',
    ),
  ),
  inStage(5, PRODUCE)(
    'lets a retry wait for the ISR of its arrival',
    /too early.*becomes \[1,2\]\..*becomes \[1,2,3\]/s,
    ['if (firstCopy) return firstCopy', 'if (firstCopy) return { ...firstCopy, isRetry: true }'],
    ...acknowledgesIf('batch.isRetry && isr.every(has)'),
  ),
  inStage(5, 'a Fetch that waits for')('ignores what a follower reports outside the ISR', /has the batch now/, [
    'this.#followerEnds.set(id, end)',
    'if (this.state.isr.includes(id)) this.#followerEnds.set(id, end)',
  ]),
  inStage(5, 'a follower’s Fetch that waits')(
    'ends the wait of a follower when the leader is left alone',
    /too early.*becomes \[1\]/s,
    ['const read = () =>', 'const alone = () => findPartition("alerts", 1).state.isr.length === 1\nconst read = () =>'],
    ['return hasNews ?', 'return hasNews || (isFollower && alone()) ?'],
  ),
  inStage(5, FETCH)('takes one read for its leader’s response', /six pieces/, [
    'const frames = framesOf(socket)',
    'const frames = (async function* () {\nfor await (const chunk of socket) yield new Reader(chunk.subarray(4))\n})()',
  ]),
  inStage(5, FETCH)('gives up after ten failures', /has not sent it again|still differs.*tries again soon/s, [
    'while (!signal.aborted) {',
    'for (let tries = 0; tries < 10 && !signal.aborted; tries++) {',
  ]),

  inStage(5, FETCH)('pauses for twelve seconds after a failure', /has not sent it again|still differs/, [
    'await sleep(100)',
    'await sleep(12_000)',
  ]),
  inStage(5, 'a late line')(
    'refuses a response that is as large as it has asked for',
    /the bytes that it has asked for/,
    ['size > 100_000_000', 'size > 4_000_000'],
    ['[500, 1 << 20]', '[500, 8 << 20]'],
  ),
  inStage(5, 'one timeout')('waits for one partition after the other', /counts once for the whole request/, [
    'await partition.waitForCommit(batch, timeoutMs)',
    'await (request.last = Promise.resolve(request.last).then(() => partition.waitForCommit(batch, timeoutMs)))',
  ]),

  inStage(6, 'a leader is elected')(
    'keeps its evidence if it seems to stay the leader',
    /earlier epoch is void.*Broker 1 does not get this line/s,
    ['const isNewEpoch =', 'const hasLed = this.isLeader\nconst isNewEpoch ='],
    ['this.#followerEnds.clear()', 'if (!hasLed) this.#followerEnds.clear()'],
  ),
  inStage(6, 'a long truncation')('cannot recall older batches after a truncation', /has removed twelve batches/, [
    APPEND,
    `${APPEND}\nconst recent = this.recentBatchesOf(batch.producerId)\nif (recent.length === 5) recent[0].producerId = -1n`,
  ]),
  inStage(6, EPOCH)('truncates to the offset beside an error', /committed records.*other numbers mean nothing/s, [
    FOLLOWER_ERROR,
    "if (entry.error && 'records' in entry) throw",
  ]),
  inStage(6, EPOCH)(
    'truncates by a response of an earlier epoch',
    /changed it after a response from an earlier epoch/,
    ...keepsOldConnection,
    ['signal.throwIfAborted()', ''],
    [COPY, `if (!signal.aborted) ${COPY}`],
  ),
  inStage(6, FETCH)(
    'checks the leader of a late response, and not its epoch',
    /changed it after a response from an earlier epoch/,
    ...keepsOldConnection,
    [
      'signal.throwIfAborted()',
      'if (findPartition(state.topic, state.partition).state.leader !== state.leader) signal.throwIfAborted()',
    ],
  ),
]
