import { expect, it } from 'vitest'
import { Trial } from '../../../src/properties/harness/trial.ts'
import { property as metadataLog } from '../../../src/properties/quorum/metadata-log.property.ts'
import { property as metadataRetention } from '../../../src/properties/quorum/metadata-retention.property.ts'
import { property as raftSteps } from '../../../src/properties/quorum/raft-steps.property.ts'
import { property as snapshotFiles } from '../../../src/properties/quorum/snapshot-files.property.ts'
import { property as voterAdmission } from '../../../src/properties/quorum/voter-admission.property.ts'
import { property as voterChanges } from '../../../src/properties/quorum/voter-changes.property.ts'
import { property as voterContacts } from '../../../src/properties/quorum/voter-contacts.property.ts'
import type { Mutant } from '../../../src/sim/mutants/mutant.ts'
import { testProperty, testRound } from './in-vitest.ts'

testProperty(raftSteps, [
  'kafka-12619-committed-before-its-own-epoch',
  'kafka-10527-leads-again-in-its-epoch',
  'kafka-10533-a-majority-in-page-caches',
  'kafka-6082-follows-a-deposed-leader',
  'kafka-15489-leads-nobody-for-ever',
  'raft-answers-before-it-persists',
  'raft-removed-leader-counts-itself',
  'raft-takes-answers-to-an-earlier-role',
  'kip-996-epochs-without-end',
  'raft-votes-for-a-log-that-lacks-records',
])
testProperty(metadataLog, [
  'kafka-10533-answered-before-flushed',
  'kafka-14275-goes-on-after-a-failed-apply',
  'kafka-14618-snapshot-named-after-its-last-record',
  'samsa-wiped-voter-votes',
])
testProperty(metadataRetention, ['kafka-14238-metadata-trimmed-like-a-topic'])
testProperty(snapshotFiles)
testProperty(voterAdmission, ['kip-853-lost-voter-founds-quorum'])
testProperty(voterChanges, ['raft-overlapping-voter-changes', 'kip-853-voter-known-by-id'])
testProperty(voterContacts, ['kip-853-former-leader-address'])

it('snapshot-files catches a snapshot that gets its name before it is synced', async () => {
  const replace: Mutant['replace'] = (rules) => ({
    ...rules,
    snapshots: { ...rules.snapshots, completionSteps: ['rename', 'sync-directory'] },
  })
  const trial = new Trial(snapshotFiles, { seed: 1, mutant: { replace } as Mutant, shrinks: false })
  await trial.runRound()
  expect(String(trial.failure?.error)).toContain('cannot be used')
})

testRound('a moved voter updates its entry again if a snapshot has replaced its own update', voterChanges, 176_786_168)
