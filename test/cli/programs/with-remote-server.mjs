// Runs a command beside a server at two addresses that stand for other machines, and prints what that server has received.
// It must run in network and UTS namespaces of its own.

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:net'

const [program, ...args] = process.argv.slice(2)
const received = new Set()

execFileSync('hostname', ['localhost'])
for (const host of ['192.0.2.1', '2001:db8::1']) {
  execFileSync('ip', ['address', 'add', host, 'dev', 'lo'])
  const server = createServer((socket) => {
    received.add(host)
    socket.on('error', () => undefined).resume()
  })
  await once(server.listen(5432, host), 'listening')
}
const [code] = await once(spawn(program, args, { stdio: 'inherit' }), 'exit')
process.stdout.write(`exit code ${code}; connections to [${[...received]}]\n`)
process.exit()
