/** The runs that compute the answers to questions. */

import type { Host } from '../../sim/loop/host.ts'
import type { RecordedScene } from '../recording/recorded-scene.ts'
import type { Scene } from '../scenes/scene.ts'
import type { RunScene } from '../tasks/task.ts'
import { recordScene } from './scene-run.ts'

/** `untouched` is the scene's run without a script, if the caller has it already. */
export function questionRuns(scene: Scene, host: Host, untouched?: RecordedScene): RunScene {
  return async (acts) => (acts.length === 0 && untouched) || recordScene(scene, { acts, switches: [] }, host)
}
