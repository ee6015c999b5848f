import { property as deliveries } from '../../../src/properties/shares/deliveries/share-deliveries.property.ts'
import { property as members } from '../../../src/properties/shares/members/share-members.property.ts'
import { property as storage } from '../../../src/properties/shares/storage/share-storage.property.ts'
import { testProperty, testRound } from './in-vitest.ts'

testProperty(storage, [
  'kip-932-first-write-wins',
  'kip-932-needed-snapshot-pruned',
  'samsa-late-deletion-wipes-share-state',
  'samsa-new-group-reuses-state-epoch',
  'samsa-share-state-in-one-record',
  'samsa-old-leader-writes-new-state',
])
testProperty(members, [
  'kip-932-reset-with-members',
  'kip-932-previous-epoch-fenced',
  'kip-932-ready-partition-unassigned',
])
testProperty(deliveries, [
  'kip-932-start-passes-a-lock',
  'kip-932-aborted-record-delivered',
  'kip-932-former-holder-acknowledges',
  'kip-932-locked-record-acquired',
  'kip-932-accepted-before-stored',
  'kip-932-only-the-start-restored',
  'kip-932-poison-returns-forever',
  'samsa-share-reset-goes-unnoticed',
])

testRound(
  'a fetch may find the high watermark lagging although its topic is deleted before the response',
  deliveries,
  176_786_034,
)

testRound('a fetch may wait while only a gap in the offsets lies before an open transaction', deliveries, 38_664_684)
