#!/usr/bin/env node

// These commands run from one script with cached code, which starts faster (build/command.mjs). The others share their
// modules with the user's code, which imports the package.
const BUNDLED = ['up', 'format', 'info', 'doctor', 'topics', 'produce', 'consume', 'groups', 'transactions', 'mirror']

const args = process.argv.slice(2)
if (BUNDLED.includes(args[0])) {
  const { runBundled } = await import('../dist/cli/cached-bundle.js')
  await runBundled(args)
} else {
  // From 22.8 on, Node can cache compiled code for the next start.
  process.getBuiltinModule('node:module').enableCompileCache?.()
  const { main } = await import('../dist/cli/main.js')
  await main(args)
}
