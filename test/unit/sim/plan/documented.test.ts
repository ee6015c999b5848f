/** `docs/testing/plans.md` and `docs/reference/plan-format.md` describe the plans that samsa reads. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { realSimulator } from '../../../../src/campaign/real-simulator.ts'
import { defaultDiskProfile } from '../../../../src/sim/devices/sim-disk/disk-profile.ts'
import { defaultNetworkProfile } from '../../../../src/sim/devices/sim-network/network-profile.ts'
import { workloads } from '../../../../src/workloads/table.ts'

const guide = readFileSync(new URL('../../../../docs/testing/plans.md', import.meta.url), 'utf8')
const page = readFileSync(new URL('../../../../docs/reference/plan-format.md', import.meta.url), 'utf8')

test('the example runs, and its fault fires', async () => {
  const { violations, struck } = await realSimulator().run(JSON.parse(/```json\n(.*?)```/s.exec(guide)![1]!))
  expect([violations, [...struck]]).toEqual([[], [['power-loss', 1]]])
})

test('every workload and device field is documented', () => {
  const fields = Object.keys({ ...defaultDiskProfile, ...defaultNetworkProfile })
  expect([...fields, ...workloads.map(({ name }) => name)].filter((name) => !page.includes(`\`${name}\``))).toEqual([])
})
