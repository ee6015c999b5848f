// Loaded before samsa. When the command first prints, and so has begun its work, it gets the signal that MISHAP names.
// With `exit`, it calls process.exit(0) instead, as a user's file might.

const { MISHAP } = process.env
// Workers and child processes are left alone.
delete process.env.MISHAP
delete process.env.NODE_OPTIONS

if (MISHAP !== undefined && require('node:worker_threads').isMainThread) {
  let hasHappened = false
  for (const stream of [process.stdout, process.stderr]) {
    const { write } = stream
    stream.write = (...args) => {
      const isFirst = !hasHappened
      hasHappened = true
      if (isFirst && MISHAP === 'exit') process.exit(0)
      else if (isFirst) process.kill(process.pid, MISHAP)
      return write.apply(stream, args)
    }
  }
}
