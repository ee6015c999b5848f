import { describe, expect, it } from 'vitest'
import { matchTopics, patternProblem } from '../../../../../src/broker/groups/consumer/patterns.ts'
import { patternSize } from '../../../../../src/world/pattern-size.ts'
import { re2Patterns } from '../../../../../src/world/re2-patterns.ts'
import { ConsumerScene } from './consumer-scene.ts'

/** Reads by pattern alone. */
const byPattern = (pattern: string) => ({ topics: '', pattern })

describe('a member that subscribes by pattern', () => {
  it('gets the matching topics once the pattern is resolved', () => {
    const scene = new ConsumerScene()
    expect(scene.join('m', byPattern('[ab]'))).toBe('2 ')
    scene.look()
    expect(scene.heartbeat('m', { epoch: 2 })).toBe('3 a0123 b01')
  })

  it('gets a topic that is created later', () => {
    const scene = new ConsumerScene()
    scene.join('m', byPattern('.'))
    scene.look()
    scene.heartbeat('m', { epoch: 2 })
    scene.grow('c', 1)
    expect(scene.heartbeat('m', { epoch: 3 })).toBe('3')
    scene.look()
    expect(scene.heartbeat('m', { epoch: 3 })).toBe('4 c0 a0123 b01')
  })

  it('also gets the topics that it subscribes to by name', () => {
    const scene = new ConsumerScene()
    expect(scene.join('m', { topics: 'a', pattern: 'b' })).toBe('2 a0123')
    scene.look()
    expect(scene.heartbeat('m', { epoch: 2 })).toBe('3 a0123 b01')
    expect(scene.heartbeat('m', { epoch: 3, pattern: '' })).toBe('3 a0123')
  })

  it('needs no new lookup if another member has the same pattern', () => {
    const scene = new ConsumerScene()
    scene.join('m', byPattern('b'))
    scene.look()
    scene.heartbeat('m', { epoch: 2 })
    expect(scene.join('n', byPattern('b'))).toBe('4 ')
    expect(scene.heartbeat('m', { epoch: 3 })).toBe('3 b0')
    scene.heartbeat('m', { epoch: 3, owned: 'b0' })
    expect(scene.heartbeat('n', { epoch: 4 })).toBe('4 b1')
  })

  it('revokes at once the topics that its new pattern does not match', () => {
    const scene = new ConsumerScene()
    scene.join('m', byPattern('[ab]'))
    scene.look()
    scene.heartbeat('m', { epoch: 2 })
    expect(scene.heartbeat('m', { epoch: 3, pattern: 'b' })).toBe('3 ')
    scene.look()
    expect(scene.heartbeat('m', { epoch: 3, owned: '' })).toBe('4 b01')
  })

  it('gives others its partitions if its new pattern matches nothing', () => {
    const scene = new ConsumerScene()
    scene.join('m', byPattern('b'))
    scene.look()
    scene.heartbeat('m', { epoch: 2 })
    scene.join('n', byPattern('b'))
    scene.heartbeat('m', { epoch: 3, owned: '', pattern: 'x' })
    scene.look()
    expect(scene.heartbeat('n', { epoch: 4 })).toBe('5 b01')
  })

  it('raises no epoch if the matches are unchanged', () => {
    const scene = new ConsumerScene()
    scene.join('m', byPattern('x'))
    for (let round = 0; round < 3; round++) scene.look()
    expect(scene.state).toBe('Stable 2')
  })
})

describe('the result of a pattern', () => {
  it('is dropped with its last member, however that member leaves', () => {
    const scene = new ConsumerScene()
    for (const id of ['m', 'n', 'o']) scene.join(id, byPattern('a'))
    scene.look()
    const patterns = () => [...scene.group.matches]
    scene.leave('m')
    scene.timeOut('session', 'n')
    expect(patterns()).toEqual([['a', ['a']]])
    expect([...scene.group.topics.keys()]).toEqual(['', 'a'])
    scene.heartbeat('o', { epoch: 4, topics: 'b', pattern: '' })
    expect(patterns()).toEqual([])
    expect([...scene.group.topics.keys()]).toEqual(['b'])
  })
})

describe('a pattern', () => {
  it.each(['[', 'a**', '(?=a)', '\\1', 'a{1001}', `(a{100}){100}`, '('.repeat(1001)])('is refused: %s', (pattern) => {
    const scene = new ConsumerScene()
    expect(scene.join('m', byPattern(pattern))).toBe('INVALID_REGULAR_EXPRESSION')
    expect(scene.group.members.size).toBe(0)
  })

  it.each([
    ['flags before a repetition', `(${'.?'.repeat(50)})(?i){1000}`],
    ['an empty quotation before a repetition', '(.?.?.?.?)*\\Q\\E{900}'],
    ['wide ranges that ignore case', `(?i)${'[B-\u{1e900}]'.repeat(100)}`],
    ['a class of escapes that is never closed', `[${'\\a'.repeat(400)}`],
  ])('is refused if it would block the broker: %s', (_, pattern) => {
    expect(new ConsumerScene().join('m', byPattern(pattern))).toBe('INVALID_REGULAR_EXPRESSION')
  })

  it('is refused with the message of Kafka', () => {
    expect(patternProblem('a[', new ConsumerScene().group, re2Patterns)).toBe(
      'SubscribedTopicRegex `a[` is not a valid regular expression: missing closing ].',
    )
  })

  it('is refused beyond the number that a group may have', () => {
    const scene = new ConsumerScene()
    for (let number = 0; number < 100; number++) scene.join(`m${number}`, byPattern(`${number}`))
    scene.sizeMax = 1000
    expect(scene.join('n', byPattern('100'))).toBe('INVALID_REGULAR_EXPRESSION')
    expect(scene.join('n', byPattern('99'))).toMatch(/^1/)
  })

  it.each([
    ['orders', 6],
    ['a{1000}', 1000],
    ['a{2,}b{1,3}c{0}', 2 + 3 + 1],
    ['(ab){3}', 3 * 3],
    ['((ab){3}c){2}', 2 * (3 * 3 + 1 + 1)],
    ['[^]a{9}]{2}', 2 * 8],
    ['\\{3}', 4],
    ['\\Qa{9}\\E', 8],
    ['(a{3}', 3],
    ['a)b', 3],
  ])('is measured with its repetitions expanded: %s', (pattern, size) => {
    expect(patternSize(pattern)).toBe(size)
  })

  it('that another implementation accepted is skipped if it is too large', () => {
    const matching = matchTopics(['a{2001}', 'a'], ['a'], re2Patterns)
    let step = matching.next()
    while (step.done !== true) step = matching.next()
    expect([...step.value]).toEqual([['a', ['a']]])
  })
})
