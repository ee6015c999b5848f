/** Every route of the control API. Start here. */

import type { Route } from '../route.ts'
import { clusterRoutes } from './cluster.ts'
import { faultRoutes } from './faults.ts'
import { groupRoutes } from './groups.ts'
import { scriptRoutes } from './scripts.ts'
import { topicRoutes } from './topics.ts'

export const routes: readonly Route[] = [
  ...clusterRoutes,
  ...topicRoutes,
  ...groupRoutes,
  ...scriptRoutes,
  ...faultRoutes,
]
