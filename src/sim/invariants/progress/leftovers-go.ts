import type { Model } from '../../model/model.ts'
import type { Node, Replica } from '../../model/nodes/node.ts'
import { checkEach, innerCheck, type Outcome } from '../invariant.ts'
import { Waits } from './waits.ts'

export const leftoversGo = innerCheck<Waits>('L7 leftovers go', {
  statement:
    'The directory of a removed replica, and the segments that the cleaner has replaced, are deleted after file.delete.delay.ms. The producer snapshots of earlier shutdowns are deleted at the next start.',
  source: 'Kafka documentation, file.delete.delay.ms',
  scope: 'node',
  initial: () => new Waits(['process', 'disk']),
  on: {
    // The next cleaning may give other files the same names.
    SegmentsCleaned: (waits) => waits.clear(),
    LogLoaded: (_, { replica }) => checkSnapshots(replica),
    NodeTick(waits, fact, model) {
      const node = model.node(fact.node)
      return checkEach(leftoversOf(node), ({ path, partition }) => {
        const waitedUs = waits.measure(model, node, path)
        if (waitedUs <= node.slackUs) return true
        const delayMs = longestDelayMs(model, node, partition)
        if (waitedUs <= delayMs * 1000 + node.slackUs) return true
        return { message: `${path} is still on disk, but should have been deleted after ${delayMs} ms`, partition }
      })
    },
  },
})

/** Only the newest snapshot may be elsewhere than at the base offset of a segment. */
function checkSnapshots({ name, node }: Replica): Outcome {
  const disk = node.disk()
  const bases = new Set(disk.numbered(name, 'log').map(({ offset }) => offset))
  return checkEach(
    disk.numbered(name, 'snapshot').slice(0, -1),
    ({ offset }) => bases.has(offset) || `${name} is loaded, but keeps the outdated producer snapshot at ${offset}`,
  )
}

function leftoversOf(node: Node): readonly { readonly path: string; readonly partition: string }[] {
  const disk = node.disk()
  const leftovers = []
  for (const path of disk.directories()) {
    if (path.endsWith('-delete')) leftovers.push({ path, partition: path.slice(0, path.lastIndexOf('.')) })
    // A log that could not be created on a full disk leaves a directory too.
    else if (!node.replicas.has(path) && node.removed.has(path) && !node.hadDiskTrouble)
      leftovers.push({ path, partition: path })
  }
  for (const { name: partition, log } of node.replicas.values()) {
    // If a removal fails, the next start repeats it.
    if (!log?.wasCompacted || node.hadDiskTrouble) continue
    for (const { name } of disk.withExtension(partition, 'deleted'))
      leftovers.push({ path: `${partition}/${name}`, partition })
  }
  return leftovers
}

/** The files may belong to any topic that had this name, under any of its configurations. */
function longestDelayMs({ logs, settings }: Model, node: Node, partition: string): number {
  const topicIds = [...logs.values()].filter(({ name }) => name === partition).map(({ topicId }) => topicId)
  let delayMs = 0
  for (const topicId of [undefined, ...topicIds]) {
    for (const config of settings.logConfigs(node.id, topicId, 0, Infinity))
      delayMs = Math.max(delayMs, config.fileDeleteDelayMs)
  }
  return delayMs
}
