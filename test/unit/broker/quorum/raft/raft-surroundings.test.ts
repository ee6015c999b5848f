import { expect, test } from 'vitest'
import { observersIn, progressOf } from '../../../../../src/broker/quorum/raft/raft-surroundings.ts'
import { uuidFromBytes } from '../../../../../src/protocol/uuid.ts'

test('a voter keeps its progress, and is no observer, as soon as the upgrade of a static quorum is appended', () => {
  const directoryId = uuidFromBytes(new Uint8Array(16).fill(2))
  const progress = { directoryId, endOffset: 5, lastFetchUs: 1, lastCaughtUpUs: 1 }
  const replicas = new Map([[2, progress]])
  const electorate = { voters: [2], directories: new Map([[2, directoryId]]) }
  expect(observersIn(replicas, electorate)).toEqual([])
  expect(progressOf({ kind: 'leader', deadlineUs: 0, epochStart: 0, heard: [], replicas }, electorate, 2)).toBe(
    progress,
  )
})
