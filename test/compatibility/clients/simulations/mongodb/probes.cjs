// Each probe must give the same result on a real server and in a simulation. None depends on real time or on random ids.

const { setTimeout: sleep } = require('node:timers/promises')

const codeOf = (promise) =>
  promise.then(
    () => 'no error',
    (error) => [error.code, error.errorLabels],
  )
const withoutIds = (collection) => collection.find({}, { projection: { _id: 0 } }).toArray()
const take = async (stream, count) => (count === 0 ? [] : [await stream.next(), ...(await take(stream, count - 1))])
const gistOf = ({ _id, clusterTime, wallTime, lsid, txnNumber, collectionUUID, ...event }) => ({
  ...event,
  has: [_id._data, clusterTime, wallTime, lsid, txnNumber].map((each) => each !== undefined),
})

async function opened(watched, pipeline = [], options = {}) {
  const stream = watched.watch(pipeline, { maxAwaitTimeMS: 20, ...options })
  await stream.tryNext()
  return stream
}

async function holding(client, write) {
  const session = client.startSession()
  session.startTransaction()
  await write({ session })
  return session
}

const probes = {
  async 'values keep their types and their order'({ items, mongo }) {
    const { BSON, Long, Double, Decimal128, Binary, MinKey, Code } = mongo
    const map = new Map([
      ['b', 1],
      ['10', 2],
      ['2', 3],
    ])
    const values = [Long.fromNumber(1), new Double(1), -0, Decimal128.fromString('1.50'), new Binary(Buffer.of(1), 5)]
    await items.insertOne({ _id: 1, map, values, more: [new MinKey(), new Code('a'), /a/i, null, '$$NOW', '한'] })
    const order = { $map: { input: { $objectToArray: '$map' }, in: '$$this.k' } }
    const [item] = await items.aggregate([{ $set: { order } }], { promoteValues: false }).toArray()
    return BSON.EJSON.stringify(item, { relaxed: false })
  },

  async 'cursors return batches, and can be killed'({ items, db }) {
    await items.insertMany(Array.from({ length: 7 }, (_, _id) => ({ _id })))
    const cursor = items.find({}, { batchSize: 2 })
    await cursor.next()
    const { id } = cursor
    await cursor.close()
    const all = await items.find({}, { batchSize: 3 }).toArray()
    return [all, await codeOf(db.command({ getMore: id, collection: items.collectionName }))]
  },

  async 'upserts of each kind insert once'({ items }) {
    const counts = []
    for (const n of [1, 2]) {
      const result = await items.bulkWrite([
        { updateOne: { filter: { key: 'a' }, update: { $inc: { n } }, upsert: true } },
        { replaceOne: { filter: { key: 'b' }, replacement: { key: 'b', n }, upsert: true } },
        { updateMany: { filter: { key: 'c' }, update: [{ $set: { n } }], upsert: true } },
        { updateOne: { filter: { key: 'd' }, update: { $setOnInsert: { _id: 'd' } }, upsert: true } },
        { updateOne: { filter: { _id: { $in: ['e'] } }, update: { $set: { n } }, upsert: true } },
      ])
      counts.push([result.matchedCount, result.modifiedCount, Object.values(result.upsertedIds).map((id) => typeof id)])
      await items.findOneAndUpdate({ key: 'f' }, { $inc: { n } }, { upsert: true })
    }
    return [counts, await withoutIds(items)]
  },

  async 'an upsert copies the fields of its filter'({ items }) {
    const filter = (more) => ({ 'x.b': 1, 'x.a': 2, n: 5, m: { $gt: 0 }, ...more })
    await items.updateMany(filter({ k: 1 }), { $inc: { n: 1 }, $set: { m: 1 } }, { upsert: true })
    await items.findOneAndUpdate(filter({ _id: 2 }), [{ $set: { sum: { $add: ['$n', '$x.a'] } } }], { upsert: true })
    await items.replaceOne(filter({ k: 3 }), { only: 1 }, { upsert: true })
    const taken = await codeOf(items.updateOne(filter({ _id: 2 }), { $set: { m: 1 } }, { upsert: true }))
    return [taken, await withoutIds(items)]
  },

  async 'a batch stops at a duplicate key unless it is unordered'({ items }) {
    await items.createIndex({ key: 1 }, { unique: true })
    const upsert = (name, key) => ({ updateOne: { filter: { name }, update: { $set: { key } }, upsert: true } })
    const results = []
    for (const ordered of [true, false]) {
      const batch = [upsert('a', 1), upsert('b', 1), upsert('c', 2), upsert('d', 2)]
      const { writeErrors } = await items.bulkWrite(batch, { ordered }).catch((error) => error)
      results.push([writeErrors].flat().map(({ index, errmsg }) => [index, errmsg]))
    }
    return [results, await withoutIds(items)]
  },

  async 'the time is that of the client'({ items }) {
    const before = new Date(Date.now() - 1000)
    await items.updateOne({ _id: 1 }, { $currentDate: { a: true, t: { $type: 'timestamp' } } }, { upsert: true })
    await items.updateOne({ _id: 1 }, [{ $set: { b: '$$NOW', text: { $literal: '$$NOW' } } }])
    const { a, b, t, text } = await items.findOne({ $expr: { $lte: ['$a', '$$NOW'] } })
    return [text, ...[a, b, t.getHighBits() * 1000].map((time) => time >= before && time <= Date.now())]
  },

  async 'pipelines group and join'({ items }) {
    await items.insertMany([3, 1, 2, 1].map((n, _id) => ({ _id, n })))
    const group = { $group: { _id: '$n', count: { $sum: 1 }, all: { $addToSet: '$n' } } }
    const join = { $lookup: { from: items.collectionName, pipeline: [{ $count: 'n' }], as: 'total' } }
    const groups = await items.aggregate([group, join, { $sort: { count: -1, _id: -1 } }]).toArray()
    const output = { all: { $addToSet: '$n' }, count: { $sum: 1 } }
    const buckets = await items.aggregate([{ $bucket: { groupBy: '$n', boundaries: [1, 2, 3, 4], output } }]).toArray()
    return [groups, buckets, await items.distinct('n'), await items.countDocuments({ n: 1 })]
  },

  async 'a transaction is isolated, and a second writer fails'({ items, client }) {
    await items.insertOne({ _id: 1, n: 0 })
    const add = (options) => items.updateOne({ _id: 1 }, { $inc: { n: 1 } }, options)
    const session = await holding(client, add)
    const seen = [await items.findOne(), await codeOf(holding(client, add))]
    await session.commitTransaction()
    await session.commitTransaction()
    return [seen, await items.findOne()]
  },

  async 'a write waits for the transaction that holds its document'({ items, client }) {
    await items.insertMany([1, 2].map((_id) => ({ _id, n: 1 })))
    const session = await holding(client, (options) => items.updateOne({ _id: 1 }, { $inc: { n: 1 } }, options))
    const double = (_id, options) => items.updateOne({ _id }, { $mul: { n: 2 } }, options)
    const late = await codeOf(double(1, { maxTimeMS: 50 }))
    const waiting = double(1)
    await double(2)
    await sleep(100)
    await session.commitTransaction()
    await waiting
    return [late, await items.find().toArray()]
  },

  async 'an error aborts a transaction'({ items, client }) {
    await items.insertOne({ _id: 1 })
    const session = await holding(client, (options) => items.insertOne({ _id: 2 }, options))
    const waiting = items.insertOne({ _id: 2, by: 'other' })
    const duplicate = await codeOf(items.insertOne({ _id: 1 }, { session }))
    await waiting
    return [duplicate, await codeOf(session.commitTransaction()), await items.find().toArray()]
  },

  async 'only a new index waits for a transaction'({ items, client, db }) {
    await items.createIndex({ a: 1 })
    const session = await holding(client, (options) => items.insertOne({ _id: 1 }, options))
    await items.createIndex({ a: 1 })
    await codeOf(db.createCollection(items.collectionName))
    const building = items.createIndex({ b: 1 })
    const first = await Promise.race([building, sleep(100, 'waits')])
    await session.commitTransaction()
    return [first, await building, (await items.indexes()).map(({ name }) => name)]
  },

  async 'a stream has the events of each kind of write'({ items, client }) {
    await items.insertOne({ _id: 0 })
    const stream = await opened(items)
    await items.insertOne({ _id: 1, a: 1, b: 1 })
    await items.updateOne({ _id: 1 }, { $inc: { a: 1 }, $unset: { b: 1 } })
    await items.replaceOne({ _id: 1 }, { c: 1 })
    await (await holding(client, (options) => items.insertOne({ _id: 9 }, options))).abortTransaction()
    await (await holding(client, (options) => items.deleteMany({}, options))).commitTransaction()
    await items.drop()
    const events = await take(stream, 7)
    const order = events.slice(1).map(({ clusterTime }, at) => clusterTime.compare(events[at].clusterTime))
    await stream.close()
    return [events.map(gistOf), order]
  },

  async 'a stream filters, looks up and has images'({ items, db }) {
    await db.createCollection(items.collectionName, { changeStreamPreAndPostImages: { enabled: true } })
    const updates = [{ $match: { operationType: 'update' } }, { $project: { updateDescription: 0 } }]
    const streams = [
      await opened(db, updates, { fullDocument: 'updateLookup' }),
      await opened(items, updates, { fullDocument: 'required', fullDocumentBeforeChange: 'required' }),
      await opened(items, [{ $project: { _id: 0 } }]),
    ]
    await items.insertOne({ _id: 1, n: 0 })
    for (const n of [1, 2]) await items.updateOne({ _id: 1 }, { $set: { n } })
    const results = [await take(streams[0], 2), await take(streams[1], 2)].map((events) => events.map(gistOf))
    const error = await codeOf(streams[2].next())
    for (const stream of streams) await stream.close()
    return [results, error[0]]
  },

  async 'a stream resumes after a token or at a time'({ items, db }) {
    await items.insertOne({ _id: 0 })
    const stream = await opened(items)
    const idle = stream.resumeToken
    for (const _id of [1, 2, 3]) await items.insertOne({ _id })
    const [first, second] = await take(stream, 2)
    await stream.close()
    const starts = [{ resumeAfter: idle }, { startAfter: second._id }, { startAtOperationTime: second.clusterTime }]
    const keys = []
    for (const start of starts) {
      const resumed = items.watch([], start)
      keys.push((await resumed.next()).documentKey)
      await resumed.close()
    }
    const other = db.collection('other')
    await other.insertOne({ _id: 1 })
    const foreign = await codeOf(other.watch([], { resumeAfter: first._id }).next())
    return [keys, foreign[0], idle._data < first._id._data, first._id._data < second._id._data]
  },
}

module.exports = async function probe(mongo, url) {
  const client = await mongo.MongoClient.connect(url)
  const db = client.db('probes')
  const results = {}
  for (const [index, [title, run]] of Object.entries(probes).entries())
    results[title] = await run({ mongo, client, db, items: db.collection(`items${index}`) })
  await client.close()
  return results
}
