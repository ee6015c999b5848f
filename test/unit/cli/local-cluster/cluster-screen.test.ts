import { describe, expect, it } from 'vitest'
import type { PartitionPicture } from '../../../../src/cli/local-cluster/cluster-picture.ts'
import { type Shown, screenLines } from '../../../../src/cli/local-cluster/cluster-screen.ts'

const broker = (id: number) =>
  ({ id, endpoint: `127.0.0.1:${9091 + id}`, state: 'running', failure: undefined }) as const

const partition = (topic: string, number: number, outOfSync?: number): PartitionPicture => ({
  topic,
  partition: number,
  leader: 1,
  replicas: [1, 2, 3].map((id) => ({
    broker: id,
    isInSync: id !== outOfSync,
    behind: id === outOfSync ? 1234 : 0,
  })),
})

const shown = (partitions: readonly PartitionPicture[], more: Partial<Shown> = {}): Shown => ({
  brokers: [1, 2, 3].map(broker),
  picture: { controller: 2, partitions },
  chosen: 1,
  happened: [],
  isEnding: false,
  ...more,
})

const texts = (what: Shown, columns = 80, rows = 24): string[] =>
  screenLines(what, { columns, rows }).map(({ text }) => text.trimEnd())

describe('the screen of a cluster', () => {
  it('says who leads, who is in sync, how far each replica is behind, and who is the active controller', () => {
    expect(texts(shown([partition('orders', 0), partition('orders', 1, 3)])).slice(0, 9)).toEqual([
      'samsa: 3 brokers, 1 of 2 partitions fully in sync',
      '  broker  address         state    controller  leads  in ISR  behind',
      '> 1       127.0.0.1:9092  running                  2  2 of 2       0',
      '  2       127.0.0.1:9093  running  active          0  2 of 2       0',
      '  3       127.0.0.1:9094  running                  0  1 of 2   1 234',
      '',
      '  partition  leader  replicas (records behind)',
      '  orders-1   1       1  2 (0)  3 out of sync (1 234)',
      '  orders-0   1       1  2 (0)  3 (0)',
    ])
  })

  it.each([
    [80, 24],
    [200, 60],
    [40, 10],
    [10, 3],
    [1, 1],
  ])('fills %i by %i, and not more', (columns, rows) => {
    const many = Array.from({ length: 500 }, (_, index) => partition('orders', index, index % 4))
    const happened = Array.from({ length: 100 }, (_, index) => `12:00:00 broker ${index} is down`)
    const lines = screenLines(shown(many, { happened }), { columns, rows })
    expect(lines).toHaveLength(rows)
    expect(new Set(lines.map(({ text }) => text.length))).toEqual(new Set([columns]))
  })

  it('says how many partitions do not fit, and leaves room for recent events', () => {
    const many = Array.from({ length: 1500 }, (_, index) => partition('orders', index))
    const happened = Array.from({ length: 9 }, (_, index) => `12:00:0${index} something`)
    const lines = texts(shown(many, { happened }))
    expect(lines).toContain('  and 1 490 more')
    expect(lines.slice(-5, -1)).toEqual(happened.slice(-4))
  })

  it('escapes control characters in text from other people', () => {
    const happened = ['12:00:00 broker 1: connection of \u001b[2Jevil\u202e\r\n closed']
    const lines = texts(shown([partition(`\u001b]0;title\u0007${'x'.repeat(200)}`, 7)], { happened }))
    expect(lines.join('')).toMatch(/^[ -~]*$/)
    expect(lines.join('\n')).toContain('\\u{1b}[2Jevil\\u{202e}\\u{d}\\u{a} closed')
    expect(lines.join('\n')).toMatch(/x\.\.\.-7 {2}1/)
  })

  it('omits addresses if the terminal is narrow, and partitions if it is short', () => {
    expect(texts(shown([partition('orders', 0)]), 60, 6)).toEqual([
      'samsa: 3 brokers, 1 partition, every replica in sync',
      '  broker  state    controller  leads  in ISR  behind',
      '> 1       running                  1  1 of 1       0',
      '  2       running  active          0  1 of 1       0',
      '  3       running                  0  1 of 1       0',
      '1-3 select   k kill   p pause or resume   r restart   q quit',
    ])
  })

  it.each(['down', 'paused', 'unresponsive'] as const)(
    'does not call the replicas of a broker that is %s in sync',
    (state) => {
      const brokers = [{ ...broker(1), state }, broker(2), broker(3)]
      const lines = texts(shown([partition('orders', 0)], { brokers }))
      expect(lines[0]).toBe('samsa: 3 brokers, 0 of 1 partition fully in sync, 1 without a live leader')
      expect(lines).toContain(`  orders-0   1       1 ${state}, still in ISR  2 (0)  3 (0)`)
    },
  )

  it('names partitions without a leader, and replicas that never reported their progress', () => {
    const unknown = { broker: 2, isInSync: true, behind: undefined }
    const lines = texts(shown([{ topic: 'orders', partition: 0, leader: -1, replicas: [unknown] }]))
    expect(lines[0]).toBe('samsa: 3 brokers, 0 of 1 partition fully in sync, 1 without a live leader')
    expect(lines).toContain('  orders-0   none    2 (?)')
  })
})
