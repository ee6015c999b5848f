// PACKAGE names a version of Mongoose, whose driver runs the probes. RESULTS has those of a real server.

import { deepStrictEqual } from 'node:assert'
import probe from './probes.cjs'

const { PACKAGE, MONGODB_URL, RESULTS } = process.env

export default {
  cluster: { brokers: 1, faults: false },
  databases: { db: { kind: 'mongodb' } },
  outside: () => ({ results: '{}' }),
  processes: {
    app: {
      faults: false,
      async main({ outside, effect }) {
        const results = JSON.stringify(await probe((await import(PACKAGE)).default.mongo, MONGODB_URL))
        await effect('report', () => {
          outside.results = results
        })
      },
    },
  },
  eventually: {
    'the results are those of a real server': ({ outside }) =>
      deepStrictEqual(JSON.parse(outside.results), JSON.parse(RESULTS)),
  },
}
