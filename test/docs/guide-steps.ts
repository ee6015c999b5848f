/** The guides whose examples `guides.night.test.ts` runs. Those that need Apache Kafka's tools are covered by `test/compatibility`. */

import { read } from '../support/source-tree.ts'
import { type Step, stepsOf } from './tutorials/steps.ts'

/** A page with `needsBroker` asks its reader to have one running. */
export const GUIDES = [
  { page: 'running/running.md', needsBroker: false },
  { page: 'running/security.md', needsBroker: false },
  { page: 'running/sasl.md', needsBroker: false },
  { page: 'running/metrics.md', needsBroker: false },
  { page: 'running/network.md', needsBroker: true },
  { page: 'running/registry.md', needsBroker: true },
  { page: 'running/mirror.md', needsBroker: true },
  { page: 'clients/terminal.md', needsBroker: true },
  { page: 'clients/share-groups.md', needsBroker: true },
] as const

/** The steps as in a tutorial, except that a block without a mark counts only if it is a `console` block. */
export function stepsOfGuide(page: string): readonly Step[] {
  const blocks = /(?:^<!-- \w+: .+ -->\n+)?^```[\s\S]*?^```$/gm
  return stepsOf(read(`docs/${page}`).text.replace(blocks, (block) => (/^(<!--|```console)/.test(block) ? block : '')))
}
