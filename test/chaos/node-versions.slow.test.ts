import { expect, test } from 'vitest'
import { hashesByNode } from './built.ts'
import { seeds } from './determinism-plans.ts'

const here = await hashesByNode(process.execPath, seeds)

test.for(['SAMSA_NODE_22', 'SAMSA_NODE_24'])(
  'the same plan runs the same way on the Node that %s names',
  async (variable, { skip }) => {
    const node = process.env[variable] ?? ''
    skip(node === '', `${variable} does not name an executable of Node`)
    expect(here).toHaveLength(seeds.length)
    expect(await hashesByNode(node, seeds)).toEqual(here)
  },
)
