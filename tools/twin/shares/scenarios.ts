/** The scenarios of share groups, and the file with Apache Kafka's transcripts, which has a paragraph for each. */

import { fileURLToPath } from 'node:url'
import type { Requester } from '../states/requester.ts'
import { coordinatorScenarios } from './coordinators.ts'
import { deliveryScenarios } from './deliveries.ts'
import { Scene } from './scene.ts'

const scenarios = { ...coordinatorScenarios, ...deliveryScenarios }

export const scenarioNames = Object.keys(scenarios)
export const RECORDING = fileURLToPath(new URL('apache.txt', import.meta.url))

export const SHARE_SETTINGS = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.share.assignment.interval.ms': '0',
  'group.share.assignor.offload.enable': 'false',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.max.size': '10',
}

export async function transcriptOf(broker: Requester, name: string): Promise<readonly string[]> {
  const scene = new Scene(broker, `scene-${scenarioNames.indexOf(name)}`)
  await scene.prepare()
  await scenarios[name]!(scene)
  return scene.lines
}
