/** The example of stream processing as it was at commit 265845d. */

import { startCluster, startProcessor, windowed } from 'samsa'

const text = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString()
const startMs = Math.floor(Date.now() / 60_000) * 60_000

const countViews = windowed<number>({
  sizeMs: 60_000,
  graceMs: 10_000,
  keyOf: (view) => text(view.key),
  aggregate: (count = 0) => count + 1,
  onClose: (window, emit) => {
    emit({ topic: 'report', value: `${window.key}, minute ${(window.startMs - startMs) / 60_000}: ${window.value}` })
  },
  onLate: (view, emit) => {
    emit({ topic: 'report', value: `${text(view.key)} at second ${(view.timestampMs - startMs) / 1000} is late` })
  },
})

await using cluster = await startCluster({ topics: ['views', 'report'] })
const view = (key: string, second: number) => ({ key, value: '', timestampMs: startMs + second * 1000 })

for (const views of [
  [view('/home', 5), view('/cart', 30), view('/home', 40)],
  [view('/home', 65), view('/home', 55), view('/home', 70), view('/cart', 20)],
]) {
  const { bootstrap } = cluster
  const processor = startProcessor({ bootstrap, applicationId: 'counter', input: 'views', process: countViews })
  await cluster.produce('views', views)
  await cluster.waitForGroup('counter', 'views', { withinMs: 30_000 })
  await processor.stop()
}

for (const { value } of await cluster.records('report')) process.stdout.write(`${text(value)}\n`)
