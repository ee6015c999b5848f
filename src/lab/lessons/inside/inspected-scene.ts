/** The scene of the lessons on bytes: one broker with small segments, a producer and a consumer. */

import { memberOf, oneBroker, type Traffic } from '../../scenes/clusters.ts'
import type { Knob, Scene } from '../../scenes/scene.ts'

export function inspectedScene(seed: number, traffic: Traffic, knobs: readonly Knob[]): Scene {
  const member = memberOf('billing', 'billing')
  return {
    ...oneBroker(seed, traffic),
    // A fetch waits until the next batch arrives, so that most responses have records.
    consumers: [{ ...member, settings: { ...member.settings, 'fetch.max.wait.ms': '2000' } }],
    topicSettings: { 'internal.segment.bytes': '4096', 'index.interval.bytes': '800' },
    view: { kind: 'replicas', showsFiles: true },
    keepsBytes: true,
    knobs,
  }
}
