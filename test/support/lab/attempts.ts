/**
 * Scripts for every challenge, on the scene of the whole class: solutions, and typical wrong attempts with the reason that
 * they get. `;` separates lines, `+id` turns a switch on. Broker 2 leads at first; with three controllers broker 3 leads and
 * controller 5 is active.
 */

import { lessonNamed } from '../../../src/lab/lessons/table.ts'
import type { Scene } from '../../../src/lab/scenes/scene.ts'
import type { Interventions } from '../../../src/lab/script/act.ts'
import { readScript } from '../../../src/lab/script/script-text.ts'
import { seedOf } from '../../../src/lab/sharing/student.ts'
import { serviceMisses, serviceSolutions } from './service-attempts.ts'

export const sceneOf = (lesson: string): Scene => lessonNamed(lesson)!.sceneOf(seedOf(''))

export function scripted(scene: Scene, script: string): Interventions {
  const lines = script.split('; ')
  const read = readScript(lines.filter((line) => !line.startsWith('+')).join('\n'), scene)
  if ('problem' in read) throw new Error(read.problem.en)
  return { acts: read.acts, switches: lines.flatMap((line) => (line.startsWith('+') ? line.slice(1) : [])) }
}

const diverge = '8-14 isolate 2; 9-14 kill 2'
const unclean = '5-14 kill 3; 11 kill 1; 11 kill 2'

export const solutions: readonly (readonly [lesson: string, task: string, script: string])[] = [
  ...serviceSolutions,
  ['log', 'lose', '14.5-16 power 1'],
  ['log', 'duplicate', '5.5 set shop enable.idempotence false; 8 drop 1 shop Produce'],
  ['batching', 'few-requests', '5 set shop linger.ms 100'],
  ['batching', 'few-bytes', '5 set shop linger.ms 500; 5 set shop compression.type gzip'],
  ['keys', 'split', '8 partitions orders 4'],
  ['keys', 'hot', '8 send shop 20 A; 9 send shop 20 A'],
  ['offsets', 'twice', '9.3-10 kill billing'],
  ['offsets', 'never', '9.3-10 kill billing; +commit-first'],
  ['groups', 'everybody-stops', '9 kill bob'],
  ['groups', 'nobody-else', '9 kill bob; +new-protocol'],
  ['groups', 'nobody-else', '9 kill bob; +cooperative'],
  ['high-watermark', 'stall', '8 kill 3'],
  ['high-watermark', 'stall', '8 block 3 2'],
  ['in-sync', 'refused', '8 kill 1; 8 kill 3'],
  ['in-sync', 'everybody-leads', '8-19 kill 2; 13-19 kill 3'],
  ['in-sync', 'acks-one', '5 set shop acks 1; 8 isolate 2; 9 kill 2'],
  ['in-sync', 'lost', `${unclean}; +any-replica-may-lead`],
  ['leader-epochs', 'cut', diverge],
  ['leader-epochs', 'two-records', `${diverge}; +ignore-epochs`],
  ['quorum', 'no-successor', '8 kill 4; 8 kill 5; 9 kill 3'],
  ['quorum', 'three-in-turn', '6-16.5 kill 5; 15 kill 4'],
  ['retention', 'late', '9-20 kill billing'],
  ['retention', 'in-time', '5 set orders retention.ms 15000; 9-20 kill billing'],
  ['many-clients', 'idle', '8 set cho group.id billing'],
  ['many-clients', 'independent', '6-16 kill cho'],
]

export const misses: readonly (readonly [lesson: string, task: string, script: string, reason: RegExp])[] = [
  ...serviceMisses,
  ['log', 'lose', '14.5-16 kill 1', /outlives the process/],
  ['log', 'lose', '14.5 power 1', /Start the broker/],
  ['log', 'lose', '5 set orders flush.messages 1; 14.5-16 power 1', /had reached the disk/],
  ['log', 'duplicate', '8 drop 1 shop Produce', /recognised the retry/],
  ['log', 'duplicate', '5.5 set shop enable.idempotence false', /no reason to retry/],
  ['log', 'duplicate', '5.5 set shop enable.idempotence false; 8 drop shop 1 Produce', /never arrived/],
  ['batching', 'few-requests', '5 set shop linger.ms 500', /Records wait/],
  ['batching', 'few-requests', '5 set shop linger.ms 100; 5 set shop batch.size 256', /Still \d+ requests/],
  ['batching', 'few-requests', '5 kill shop', /keep flowing/],
  ['batching', 'few-bytes', '5 set shop linger.ms 1000', /only compression/],
  ['batching', 'few-bytes', '5 set shop compression.type lz4', /small batch/],
  ['batching', 'few-bytes', '5 kill 1', /keep flowing/],
  ['keys', 'split', '8 send shop 20 A', /same hash/],
  ['keys', 'split', '8 partitions orders 2', /never shrink/],
  ['keys', 'split', '29.6 partitions orders 4', /earlier/],
  ['keys', 'hot', '8 partitions orders 4', /of your own/],
  ['keys', 'hot', '8 send shop 20; 9 send shop 20', /without a key/],
  ['keys', 'hot', '8 send shop 5 A', /lead is only/],
  ['offsets', 'twice', '9.3 kill billing', /Start it again/],
  ['offsets', 'twice', '9-10 kill billing', /was idle/],
  ['offsets', 'twice', '9.3-10 kill billing; +commit-first', /commits first/],
  ['offsets', 'never', '9.3-10 kill billing', /When would it have to commit/],
  ['offsets', 'never', '9-10 kill billing; +commit-first', /was idle/],
  ['offsets', 'never', '9-10 kill 1', /has not been killed/],
  ['groups', 'everybody-stops', '9 kill bob; +cooperative', /Turn the switch off/],
  ['groups', 'everybody-stops', '28.5 kill bob', /not noticed yet/],
  ['groups', 'everybody-stops', '9 kill ann; 9 kill bob; 9 kill cho', /only one/],
  ['groups', 'nobody-else', '9 kill bob', /gave up partitions too/],
  ['groups', 'nobody-else', '0 kill bob', /no partition yet/],
  ['groups', 'nobody-else', '9-10 kill 1', /No member has been killed/],
  ['high-watermark', 'stall', '8 kill 2', /Leave the leader alone/],
  ['high-watermark', 'stall', '8-14 kill shop', /less than two seconds/],
  ['high-watermark', 'stall', '8-9 isolate 3', /less than two seconds/],
  ['in-sync', 'refused', '8 kill 3', /at least min.insync.replicas/],
  ['in-sync', 'refused', '8 kill 2; 8 kill 1', /Leave the leader alone/],
  ['in-sync', 'refused', '5 set shop acks 1; 8 kill 1; 8 kill 3', /leaves acks as it is/],
  ['in-sync', 'everybody-leads', '8-13 kill 2', /Only these have led: 2, 3/],
  ['in-sync', 'everybody-leads', '8-13 kill 1', /Only these have led: 2\./],
  ['in-sync', 'everybody-leads', '8-19 kill 2; 13 kill 3', /not all are in sync/],
  ['in-sync', 'acks-one', '8 isolate 2; 9 kill 2', /Set acks=1 first/],
  ['in-sync', 'acks-one', '5 set shop acks 1; 8 kill 2', /had copied everything/],
  ['in-sync', 'acks-one', '5 set shop acks 1; 8 isolate 2', /must take over/],
  ['in-sync', 'lost', unclean, /Turn the switch on/],
  ['in-sync', 'lost', '8 kill 2; +any-replica-may-lead', /had been in sync/],
  ['in-sync', 'lost', '8 kill 1; 8 kill 3; +any-replica-may-lead', /had been in sync/],
  ['leader-epochs', 'cut', '8-12 kill 3', /same broker leads/],
  ['leader-epochs', 'cut', '8-14 kill 2', /nothing that the others lacked/],
  ['leader-epochs', 'cut', '8-14 isolate 2; 9 kill 2', /not back/],
  ['leader-epochs', 'two-records', diverge, /With epochs/],
  ['leader-epochs', 'two-records', '8-14 kill 2; +ignore-epochs', /nothing that the others lacked/],
  ['leader-epochs', 'two-records', '8 isolate 2; 9 kill 2; +ignore-epochs', /not back/],
  ['quorum', 'no-successor', '8 kill 3', /session expired/],
  ['quorum', 'no-successor', '8 kill 5; 8 kill 3', /a majority/],
  ['quorum', 'no-successor', '28 kill 3', /not down for ten seconds/],
  ['quorum', 'three-in-turn', '8 kill 5', /Only these were active: 5, /],
  ['quorum', 'three-in-turn', '8 kill 5; 8 kill 6', /Only these were active: 5\./],
  ['quorum', 'three-in-turn', '8 kill 3', /Leave the leader alone/],
  ['retention', 'late', '9 kill billing', /Start the consumer again/],
  ['retention', 'late', '9-11 kill billing', /came back in time/],
  ['retention', 'late', '9-15 kill shop', /has not been away/],
  ['retention', 'in-time', '9-10 kill billing', /less than ten seconds/],
  ['retention', 'in-time', '9-20 kill billing', /longer than the log keeps/],
  ['retention', 'in-time', '9 kill billing', /Start the consumer again/],
  ['many-clients', 'idle', '8 kill cho', /is down/],
  ['many-clients', 'idle', '8 set bob group.id audit', /more than two members/],
  ['many-clients', 'idle', '29.9 set cho group.id billing', /earlier/],
  ['many-clients', 'independent', '6 kill cho', /still behind/],
  ['many-clients', 'independent', '6-7 kill cho', /for longer/],
  ['many-clients', 'independent', '6-16 kill ann; 6-16 kill bob', /It was billing/],
]
