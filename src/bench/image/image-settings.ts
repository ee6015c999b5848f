/** The default settings of an image benchmark, and short ones for tests. */

import type { ImageSettings, ImageSetup } from './image-benchmark.ts'

/** These take about four minutes. */
export const usualImageSettings: ImageSettings = { sizes: [1_000, 3_000, 10_000], repeats: 5 }

/** These take a few seconds. They show that everything works, but their figures mean little. */
export const quickImageSettings: ImageSettings = { sizes: [100, 300], repeats: 1 }

/** The report's conclusion is about the first setup. */
export const imageSetups: readonly ImageSetup[] = [
  { name: 'topics of 10', roles: 'controller', partitionsPerTopic: 10 },
  { name: 'one topic', roles: 'controller', partitionsPerTopic: undefined },
  { name: 'topics of 10, broker in the same process', roles: 'broker,controller', partitionsPerTopic: 10 },
]
