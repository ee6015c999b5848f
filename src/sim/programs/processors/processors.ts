/**
 * The service `processors`: one to three instances of a stream processing application, and users who produce its input.
 *
 * Sessions are shorter than many pauses and network partitions, so instances become zombies. The changelog has small segments, so the cleaner
 * runs during restores. `send` and `transact` write `count` events to one partition of the input.
 */

import { apis } from '../../../protocol/apis.ts'
import { COMPRESSIONS } from '../../../protocol/record-batch.ts'
import { numbered } from '../../../workloads/choices/operation-order.ts'
import { integer, oneOf as mustBeOneOf, optional, problemOf, trueOrFalse } from '../../../world/checks.ts'
import { first, wrong } from '../../../world/problem.ts'
import { milliseconds } from '../../checks/checks.ts'
import { oneOf } from '../../draws/plan-draw.ts'
import type { Service } from '../program.ts'
import { applications, INPUT, OUTPUT } from './applications.ts'
import { KEPT_MS, type ProcessorsSettings, RunningProcessors } from './running-processors.ts'

export const processors: Service = {
  name: 'processors',
  slot: 3,
  needs: { records: true, durableCluster: true },
  operationKinds: ['send', 'transact'],
  settings: {
    application: mustBeOneOf(...Object.keys(applications)),
    assignor: mustBeOneOf('cooperative-sticky', 'range'),
    sessionMs: integer(500, 60_000),
    batchRecords: integer(1),
    tombstoneMs: integer(0),
    redeployMs: milliseconds,
    exactlyOnce: optional(trueOrFalse),
  },
  apis: [apis.produce, apis.produce, apis.produce, apis.fetch, apis.offsetCommit, apis.syncGroup, apis.endTxn],
  commitApisOf: ({ settings }) => ((settings as ProcessorsSettings).exactlyOnce === true ? [apis.endTxn] : []),
  sessionMsOf: ({ settings }) => (settings as ProcessorsSettings).sessionMs,
  problem({ topics, operations }, at) {
    const names = topics.map(({ name }) => name)
    if (names.join() !== [INPUT, OUTPUT].join())
      return wrong(names.join(', '), [...at, 'topics'], `${INPUT} and ${OUTPUT}`)
    return first(operations, ({ topic }, index) =>
      problemOf(mustBeOneOf(INPUT), topic, [...at, 'operations', index, 'topic']),
    )
  },
  generate(draw) {
    const partitions = 1 + draw('partitions', 0, 3)
    const spanMs = oneOf(draw, 'span', [6500, 6500, 8000])
    const kinds = oneOf(draw, 'kinds', [['send'], ['send'], ['send', 'send', 'send', 'transact']])
    const compression = oneOf(draw, 'codec', COMPRESSIONS)
    const sends = Array.from({ length: 36 + draw('sends', 0, 30) }, (_, ordinal) => ({
      atMs: draw('when', ordinal, spanMs),
      actor: `stream-user-${draw('who', ordinal, 2)}`,
      kind: oneOf(draw, 'kind', kinds, ordinal),
      compression,
      topic: INPUT,
      partition: draw('where', ordinal, partitions),
      count: 1 + draw('count', ordinal, 5),
    }))
    const settings = {
      application: oneOf(draw, 'application', ['sessions', 'windows'] as const),
      assignor: oneOf(draw, 'assignor', ['cooperative-sticky', 'range'] as const),
      sessionMs: oneOf(draw, 'session', [600, 900, 1800]),
      batchRecords: oneOf(draw, 'batch', [3, 10, 500, 500, 500]),
      tombstoneMs: oneOf(draw, 'tombstones', [0, 500, KEPT_MS, KEPT_MS]),
      redeployMs: oneOf(draw, 'redeploys', [0, draw('redeploy', 0, spanMs)]),
      exactlyOnce: draw('exactly once', 0, 5) < 2,
    } satisfies ProcessorsSettings
    return {
      nodes: Array.from({ length: oneOf(draw, 'nodes', [1, 2, 2, 2, 3]) }, (_, index) => `processor-${index + 1}`),
      settings,
      topics: [INPUT, OUTPUT].map((name) => ({ name, partitions, settings: { 'retention.ms': '-1' } })),
      operations: numbered(sends),
    }
  },
  start: (context) => new RunningProcessors(context),
}
