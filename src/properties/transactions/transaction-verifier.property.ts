/**
 * The verifier against coordinators that respond with anything at any time. `transaction-coordinator` checks that verified batches
 * leave no orphans. This checks each query and each result, which the simulator cannot attribute to a verification.
 */

import fc from 'fast-check'
import { codesOf } from '../../sim/model/error-codes.ts'
import { ensure } from '../harness/property.ts'
import { stateful } from '../harness/stateful.ts'
import { states, VerifierScene } from './verifier-scene.ts'

const codes = codesOf(
  ...(['NONE', 'NONE', 'NONE', 'CONCURRENT_TRANSACTIONS', 'CONCURRENT_TRANSACTIONS', 'NOT_COORDINATOR'] as const),
  ...(['PRODUCER_FENCED', 'TRANSACTION_ABORTABLE', 'OPERATION_NOT_ATTEMPTED'] as const),
)

export const property = stateful({
  name: 'transaction-verifier',
  statement:
    'A leader asks the coordinator about exactly the partitions that begin a transaction, and passes each result on once.',
  parts: ['broker/transactions/verification'],
  guarantees: ['atomicity'],
  states,
  cases: 60,
  stepsMax: 40,
  setup: fc.record({ isEnabled: fc.constantFrom(true, true, true, false), queriesMax: fc.integer({ min: 1, max: 3 }) }),
  start: (setup, context) => new VerifierScene(setup, context),
  commands: {
    verify: {
      weight: 10,
      run(scene, step) {
        const transactionalId = step.pick(['t', 'u', 'v'])!
        const mode = step.pick(['add', 'verify', 'verify-abortable'] as const)!
        const kinds = ['unknown', 'unknown', 'unknown', 'ended', 'ended', 'open', 'fenced', 'follower'] as const
        const logs = Array.from({ length: step.integer(1, 3) }, () => step.pick(kinds)!)
        const retriesConcurrent = step.oneIn(2)
        step.say(
          `${mode} for ${transactionalId}${retriesConcurrent ? ' with retries' : ''}, in partitions that are ${logs}`,
        )
        scene.verify(transactionalId, { mode, retriesConcurrent }, logs)
      },
    },
    respond: {
      weight: 8,
      run(scene, step) {
        const request = step.pick([...scene.inFlight])
        if (request === undefined) return
        const how = step.pick([
          'responds',
          'responds',
          'responds',
          'responds',
          'denies all',
          'does not respond',
        ] as const)!
        step.say(`broker ${request.to} ${how}`)
        scene.respond(request, how, () => (step.oneIn(12) ? undefined : step.pick(codes)))
      },
    },
    move: {
      weight: 2,
      run(scene, step) {
        scene.coordinator = { id: step.pick([2, 2, 1, 3, -1])!, epoch: step.pick([1, 2, 0])! }
        step.say(`the metadata has the coordinator ${JSON.stringify(scene.coordinator)}`)
      },
    },
    wait: {
      weight: 4,
      run(scene, step) {
        step.say('a backoff passes')
        scene.passBackoff()
      },
    },
    stop: {
      weight: 0.2,
      run(scene, step) {
        step.say('the broker stops')
        scene.stop()
      },
    },
  },
  afterStep: (scene) => scene.check(),
  finish(scene) {
    scene.passBackoff()
    for (const request of scene.inFlight) scene.respond(request, 'responds', () => codes[0])
    ensure(scene.pending.size === 0, 'a verification has no result')
  },
})
