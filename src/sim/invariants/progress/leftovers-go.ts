import { checkEach, type Invariant } from '../invariant.ts'
import { Waits } from './waits.ts'

export const leftoversGo: Invariant<Waits> = {
  name: 'L7 leftovers go',
  statement: 'The directory of a removed replica is deleted after file.delete.delay.ms.',
  source: 'Kafka documentation, file.delete.delay.ms',
  kind: 'liveness',
  scope: 'node',
  initial: () => new Waits(['process', 'disk']),
  on: {
    NodeTick(waits, fact, model) {
      const node = model.node(fact.node)
      return checkEach(node.disk().directories(), (directory) => {
        if (!directory.endsWith('-delete')) return undefined
        const partition = directory.slice(0, directory.lastIndexOf('.'))
        const topicIds = [
          undefined,
          ...[...model.logs.values()].filter(({ name }) => name === partition).map(({ topicId }) => topicId),
        ]
        const configs = topicIds.flatMap((topicId) => model.settings.logConfigs(node.id, topicId, 0, Infinity))
        const delayMs = Math.max(...configs.map(({ fileDeleteDelayMs }) => fileDeleteDelayMs))
        if (waits.measure(model, node, directory, true) <= delayMs * 1000 + node.slackUs) return true
        return { message: `${directory} is still on disk, but should have been deleted after ${delayMs} ms`, partition }
      })
    },
  },
}
