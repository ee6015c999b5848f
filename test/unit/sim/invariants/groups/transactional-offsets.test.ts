import { describe, expect, test } from 'vitest'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { CoordinatorScene } from './coordinator-scene.ts'
import { aAlone, aAndB, classicGroup, ordersId, position } from './records.ts'

describe('S17 committed positions stay', () => {
  const name = 'S17 committed positions stay'
  const pending = () => new CoordinatorScene(name, { stored: [position(5)] }).writePending(position(7)).commit()

  test('a stable fetch fails while a transaction has an offset for the partition', () => {
    expect(pending().fetchOffset(true)(-1, errorCode.UNSTABLE_OFFSET_COMMIT).violation).toBeUndefined()
    expect(pending().fetchOffset(true)(5).violation).toContain('although an open transaction has an offset for it')
  })

  test('other fetches return the earlier offset until the marker is committed', () => {
    expect(pending().fetchOffset()(5).violation).toBeUndefined()
    expect(pending().fetchOffset()(7).violation).toContain('it returned 7')
    expect(pending().writeMarker('COMMIT').fetchOffset()(5).violation).toBeUndefined()
    expect(pending().writeMarker('COMMIT').fetchOffset()(7).violation).toContain('it returned 7')
  })

  test('a stable fetch waits until the marker is committed', () => {
    expect(pending().writeMarker('COMMIT').fetchOffset(true)(7).violation).toContain('are not committed')
    expect(pending().writeMarker('COMMIT').fetchOffset(true)(5).violation).toContain('the group committed 7')
  })

  test.each([
    ['COMMIT', 7, 5],
    ['ABORT', 5, 7],
  ] as const)('after a %s marker a fetch returns %i, not %i', (type, right, wrong) => {
    const scene = pending().writeMarker(type).commit()
    expect(scene.fetchOffset(true)(right).violation).toBeUndefined()
    expect(scene.fetchOffset(true)(wrong).violation).toContain(`it returned ${wrong}`)
  })

  test.each([
    ['writePending', undefined],
    ['write', expect.stringContaining('producerId is -1 instead of 7')],
  ] as const)('TxnOffsetCommit stores its offset in the transaction: %s', (write, violation) => {
    const scene = new CoordinatorScene(name)
    const answer = scene.sendOffset(7).verified()
    scene[write](position(7)).commit()
    expect(answer().violation).toEqual(violation)
  })

  test('TxnOffsetCommit is not acknowledged before its record is committed', () => {
    const scene = new CoordinatorScene(name)
    const answer = scene.sendOffset(7).verified()
    scene.writePending(position(7))
    expect(answer().violation).toContain('the record of offset 7 of orders-0 is not committed')
  })
})

describe('S17 dead generations commit nothing', () => {
  const name = 'S17 dead generations commit nothing'
  const refused = (error: string | undefined) => error && expect.stringContaining(`but it must fail with ${error}`)

  test.each([
    ['a', 3, aAndB, undefined],
    ['a', 2, aAndB, 'ILLEGAL_GENERATION'],
    ['c', 3, aAndB, 'UNKNOWN_MEMBER_ID'],
    ['', -1, aAndB, undefined],
    ['a', 3, aAlone, undefined],
    ['a', 2, aAlone, 'ILLEGAL_GENERATION'],
    ['b', 3, aAlone, 'UNKNOWN_MEMBER_ID'],
    ['', -1, aAlone, undefined],
    ['a', 3, [], 'ILLEGAL_GENERATION'],
  ])('a transaction commits as "%s" in generation %i, case %#', (member, generation, stored, error) => {
    const scene = new CoordinatorScene(name, { stored })
    scene.sendOffset(5, member, generation).verified()
    expect(scene.writePending(position(5)).violation).toEqual(refused(error))
  })

  test('the generation is checked when the verification ends', () => {
    const scene = new CoordinatorScene(name, { stored: aAndB })
    const commit = scene.sendOffset(5, 'a', 3)
    scene.write(classicGroup(3, null))
    commit.verified()
    expect(scene.writePending(position(5)).violation).toEqual(refused('ILLEGAL_GENERATION'))
  })

  test('nothing is written after a failed verification', () => {
    const scene = new CoordinatorScene(name)
    scene.sendOffset(5).verified(errorCode.INVALID_PRODUCER_EPOCH)
    expect(scene.writePending(position(5)).violation).toEqual(refused('INVALID_PRODUCER_EPOCH'))
  })
})

test.each([
  [5, 'COORDINATOR_LOAD_IN_PROGRESS', undefined],
  [1, 'COORDINATOR_NOT_AVAILABLE', undefined],
  [5, 'NETWORK_EXCEPTION', expect.stringContaining('but it must get COORDINATOR_LOAD_IN_PROGRESS')],
] as const)('S16 errors have a cause: version %i reports a lost verification as %s', (version, error, violation) => {
  const commit = new CoordinatorScene('S16 errors have a cause').sendOffset(5, '', -1, version)
  expect(commit.verified(errorCode.NETWORK_EXCEPTION)(errorCode[error]).violation).toEqual(violation)
})

describe('retention', () => {
  const settings = { 'internal.offsets.retention.ms': '2000', 'offsets.retention.check.interval.ms': '500' }
  const pending = (name: string) =>
    new CoordinatorScene(name, { settings, stored: [position(5)] }).writePending(position(7))

  test('an offset does not expire while a transaction has one for its partition', () => {
    expect(pending('L7 unused offsets expire').pass(5000).violation).toBeUndefined()
    expect(pending('S17 offsets are deleted for a cause').pass(5000).write(position(null)).violation).toContain(
      'was deleted, although it is in use',
    )
  })

  test('it expires after the transaction has aborted', () => {
    const scene = pending('L7 unused offsets expire').pass(5000).writeMarker('ABORT')
    expect([scene.pass(500).violation, scene.pass(1000).violation]).toEqual([
      undefined,
      expect.stringContaining('it has expired'),
    ])
  })

  test('a pending offset is deleted with its topic', () => {
    const scene = new CoordinatorScene('L7 unused offsets expire').writePending(position(7))
    scene.cluster.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId: ordersId })
    expect(scene.pass(1500).violation).toContain('although its topic was deleted')
  })
})
