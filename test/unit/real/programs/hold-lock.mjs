/** Takes the lock of the directory in its first parameter, says how that went, and lives until it is killed. */

const { createRealWorld } = await import(new URL('../../../../dist/real/world.js', import.meta.url).href)

const world = createRealWorld({ directory: process.argv[2], onHalt: () => undefined })
world.disk.lock('', (error) => {
  process.stdout.write(`${error?.code ?? 'held'}\n`)
})
process.stdin.resume()
