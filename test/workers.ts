/** The settings of vitest's workers, for all configurations. */

export const workerSettings = {
  setupFiles: ['test/setup.ts'],
  // Simulations create many short-lived objects.
  execArgv: ['--min-semi-space-size=32', '--max-semi-space-size=64'],
  // Node parses these certificates at every start, which takes 60 ms, and tests start hundreds of processes.
  // Only npm needs them: `test/package/packed.ts` restores the variable.
  env: { NODE_EXTRA_CA_CERTS: '', SAMSA_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] ?? '' },
}
