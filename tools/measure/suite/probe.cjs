/**
 * Loaded through NODE_OPTIONS into each process and thread of a measured run. It appends the functions of `dist` that were entered to a file.
 *
 * NODE_V8_COVERAGE would count every block, which slows the simulator, and would write nothing for a process that a test kills.
 * Here V8 reports each function once, and a process that is killed loses only its last moments.
 */

const { ChildProcess } = require('node:child_process')
const { appendFileSync } = require('node:fs')
const { Session } = require('node:inspector')
const { join } = require('node:path')
const { pathToFileURL } = require('node:url')
const { threadId } = require('node:worker_threads')

const WRITE_EVERY_MS = 700

const distPath = join(__dirname, '../../../dist/')
const dist = pathToFileURL(distPath).href
const path = join(process.env.SAMSA_MEASURED_FOLDER, `${process.pid}-${threadId}.entered`)
const session = new Session()
session.connect()
session.post('Profiler.enable')
session.post('Profiler.startPreciseCoverage', { callCount: false, detailed: false })

function write() {
  session.post('Profiler.takePreciseCoverage', (_, { result }) => {
    const lines = result
      .filter(({ url }) => url.startsWith(dist))
      .map(({ url, functions }) => {
        const entered = functions.map(({ ranges }) => ranges[0]).filter(({ count }) => count > 0)
        const spans = entered.map(({ startOffset, endOffset }) => [startOffset, endOffset])
        return `${JSON.stringify({ test: process.env.SAMSA_MEASURED_TEST, script: url.slice(dist.length), spans })}\n`
      })
    try {
      if (lines.length > 0) appendFileSync(path, lines.join(''))
    } catch (error) {
      // A test may limit the size of the files of its process.
      if (error.code !== 'EFBIG') throw error
    }
  })
}

// A worker of vitest writes after each test file instead, because some tests look for timers.
if (process.argv[1]?.includes('node_modules/vitest/')) globalThis[Symbol.for('samsa.writeEntered')] = write
else setInterval(write, WRITE_EVERY_MS).unref()
process.on('exit', write)

// Some of samsa's own processes, such as the checker of the course, are started without their parent's environment.
const inherited = ['NODE_OPTIONS', 'SAMSA_MEASURED_FOLDER', 'SAMSA_MEASURED_TEST']
const { spawn } = ChildProcess.prototype
ChildProcess.prototype.spawn = function (options) {
  const isOwn = options.args.some((arg) => arg.startsWith(distPath))
  const isBare = !options.envPairs.some((pair) => pair.startsWith('NODE_OPTIONS='))
  if (isOwn && isBare) options.envPairs.push(...inherited.map((name) => `${name}=${process.env[name]}`))
  return spawn.call(this, options)
}
