import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import { bytesOf } from '../../facts/batch.ts'
import type { Model } from '../../model/model.ts'
import { innerCheck } from '../invariant.ts'

/** A node looks at its backlog only when it applies a batch, so this many must have followed. */
const REMINDERS = 3
const LIMIT = 'metadata.log.max.record.bytes.between.snapshots'
const INTERVAL = 'metadata.log.max.snapshot.interval.ms'

interface State {
  /** The end of the last snapshot, or of the first image of this process. */
  coveredEnd: number
  /** When the last snapshot was written, or this process had its first image. */
  coveredUs: number
  due: { readonly sinceUs: number; readonly after: string; reminders: number } | undefined
}

function covered(state: State, { endOffset }: { readonly endOffset: number }, { nowUs }: Model): true {
  Object.assign(state, { coveredEnd: Math.max(state.coveredEnd, endOffset), coveredUs: nowUs, due: undefined })
  return true
}

export const snapshotsAreTaken = innerCheck<State>('L7 snapshots are taken', {
  statement:
    'A node writes a metadata snapshot once enough records or time have followed the last one, even if an earlier attempt failed.',
  source: 'KIP-630',
  scope: 'node',
  initial: () => ({ coveredEnd: 0, coveredUs: 0, due: undefined }),
  on: {
    SnapshotWritten: covered,
    SnapshotLoaded: covered,
    ImageApplied(state, fact, model) {
      const node = model.node(fact.node)
      if (node.imageEnd === 0) covered(state, fact, model)
      if (state.due !== undefined) return void state.due.reminders++
      const batches = node.metadataLog.batchesFrom(state.coveredEnd)
      const applied = batches.filter(({ header }) => !header.isControl && header.lastOffset < fact.endOffset)
      const due = (after: string) => ({ sinceUs: model.nowUs, after, reminders: 0 })
      if (bytesOf(applied) > node.setting(LIMIT)) state.due = due(`${node.setting(LIMIT)} bytes`)
      else if (node.hasWaited(state.coveredUs, node.setting(INTERVAL) * 1000))
        state.due = due(`${node.setting(INTERVAL)} ms`)
    },
    NodeTick({ coveredEnd: offset, due }, fact, model) {
      const node = model.node(fact.node)
      if (due === undefined || due.reminders < REMINDERS) return
      if (model.nowUs - Math.max(due.sinceUs, node.quietSinceUs()) <= node.slackUs) return
      const message = `metadata is applied up to ${node.imageEnd} and the last snapshot ends at ${offset}, with more than ${due.after} between them`
      return { message, partition: METADATA_DIRECTORY, offset }
    },
  },
})
