/** Loads d3-node, an optional dependency that is needed only for charts. */

/// <reference path="./d3-node.d.ts" />

import type { D3Node } from 'd3-node'

/** The hint in a report without charts. */
export const WITHOUT_CHARTS =
  'Charts are left out: d3-node is not installed. To add them: npm install --save-dev d3-node'

/** Returns the d3-node constructor, or undefined if the package is not installed. */
export async function loadD3(): Promise<(() => D3Node) | undefined> {
  try {
    const { D3Node } = await import('d3-node')
    return () => new D3Node()
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ERR_MODULE_NOT_FOUND') return undefined
    throw error
  }
}
