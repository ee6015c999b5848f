// handouts/election.md

import type { Candidate, Voter } from './types.js'

export function grantVote(voter: Voter, candidate: Candidate): boolean {
  return true
}

export function commitOffset(ends: number[], epochStart: number, committed: number): number {
  return Math.max(...ends)
}
