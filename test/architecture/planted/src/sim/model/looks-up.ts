/** Planted: the model imports the run. */
import { run } from '../run/run.ts'

export const model = run
