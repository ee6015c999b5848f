/** Throws in every callback that an owner hands to a real world; prints what reaches the process. */

const { createRealWorld } = await import(new URL('../../../../dist/real/world.js', import.meta.url).href)

process.on('uncaughtException', (error) => process.stdout.write(`${error.message}\n`))

/** The callbacks besides `onHalt`. The world halts once all of them have thrown. */
let remaining = 14

const fail = (where) => () => {
  if (--remaining === 0) setImmediate(() => world.halt(new Error('done')))
  throw new Error(`thrown in ${where}`)
}

const world = createRealWorld({ directory: process.argv[2], onHalt: fail('onHalt') })
const { clock, disk, network } = world
clock.setTimer(0, fail('a timer'))
clock.setTimer(2000, fail('a late timer'))
const file = disk.open('log', { create: true })
file.append([new Uint8Array(10)])
file.read(0, new Uint8Array(10), fail('read'))
file.sync(fail('sync'))
disk.syncDirectory('', fail('syncDirectory'))
disk.lock('', fail('lock'))
disk.measure(fail('measure'))

const silent = {
  connected: () => undefined,
  receiveBuffer: () => new Uint8Array(4096),
  received: () => undefined,
  writable: () => undefined,
  ended: () => undefined,
  closed: () => undefined,
}
const failing = (name) => ({
  ...silent,
  received: fail(`received of ${name}`),
  closed: fail(`closed of ${name}`),
})
let accepted = 0
network.listen(
  { host: '127.0.0.1', port: 0 },
  (connection) => {
    if (++accepted > 1) return silent
    connection.send([new Uint8Array(10)])
    connection.end()
    return failing('the server')
  },
  (_error, bound) => {
    const ended = () => {
      clock.setTimer(0, () => {
        connection.end()
        network.connect(bound, { ...silent, connected: fail('connected') })
      })
      fail('ended of the client')()
    }
    const connection = network.connect(bound, { ...failing('the client'), ended })
    connection.send([new Uint8Array(10)])
    fail('listen')()
  },
)
