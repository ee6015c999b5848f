/** The test files that `npm test` leaves out, because they start Apache Kafka or many other processes, or replay many plans. */

const inFolder = (folder: string, ...names: readonly string[]) => names.map((name) => `test/${folder}/${name}.test.ts`)

/** These run on every push, by `npm run test:long thorough -- --sample`. */
export const slowSample: readonly string[] = [
  ...inFolder('cli', 'chaos', 'kafka', 'leader-blows', 'pictures', 'replay', 'up-cluster'),
  ...inFolder('cli', 'full-disk', 'grade', 'hostile-frames', 'lab', 'transactions'),
  ...inFolder(
    'compatibility',
    'apache-boots',
    'apache-log',
    'apache-replicates',
    'apache-tools',
    'avro-schemas',
    'broker-kills',
  ),
  ...inFolder('compatibility', 'compression', 'doctor', 'serializers', 'protobuf-serializers'),
  ...inFolder('examples', 'bug-your-users-will-find', 'ci-validators', 'documents', 'examples', 'payments'),
  ...inFolder('compatibility', 'container', 'mixed-groups', 'platformatic', 'simulated-clients'),
  ...inFolder('compatibility', 'apache-messages', 'apache-producer', 'groups', 'key-stores', 'prometheus'),
  ...inFolder('lab', 'every-lesson', 'failure', 'hand-in', 'lecture', 'page'),
  ...inFolder('chaos', 'browser', 'node-versions', 'saved-plans'),
  ...inFolder('conformance', 'tls'),
  ...inFolder('cli', 'service'),
  ...inFolder('cli', 'metrics-port', 'registry', 'secured'),
  ...inFolder('unit', 'services/metrics/server', 'workloads/real-run'),
  ...inFolder('cli', 'bad-input', 'format', 'groups-bad-input', 'lab-server', 'mutants', 'no-addons'),
  ...inFolder('cli', 'second-signal', 'up-configuration', 'verify-verdicts'),
  ...inFolder('unit', 'broker/groups/group-scale', 'long/blind', 'long/corpus', 'long/runner'),
  ...inFolder('unit', 'sim/run/outsiders', 'sim/swarm/single-broker-plan', 'testing/live/plans'),
  ...inFolder('unit', 'lab/lessons', 'sim/invariants/responses/tampered-responses', 'sim/swarm/cluster-plan'),
  ...inFolder('compatibility', 'kcat', 'librdkafka'),
  ...inFolder(
    'unit',
    'campaign/workers/work-pool',
    'cli/campaign/merge',
    'cluster/faults/leader-faults',
    'services/mirror/mirror',
  ),
  ...inFolder('application', 'idle'),
  ...inFolder('application', 'postgres/preparation', 'postgres/server'),
  ...inFolder('released', 'lab', 'plans', 'programs'),
  ...inFolder('package', 'installed'),
  ...inFolder('twin', 'sequences', 'states/samsa'),
]

/** All of them run by `npm run test:long thorough`. */
export const slowTests: readonly string[] = [
  ...slowSample,
  ...inFolder('cli', 'bench', 'bench-workload', 'demo', 'merge', 'readme', 'verify-outages'),
  ...inFolder('examples', 'invoices', 'order-service'),
  ...inFolder('compatibility', 'postgres-clients', 'redis-clients'),
  ...inFolder('package', 'types'),
  ...inFolder('cli', 'service-variety'),
  ...inFolder('unit', 'testing/live/slow-commands'),
  ...inFolder('compatibility', 'cluster', 'committed-reads'),
  ...inFolder('compatibility', 'apache-sasl', 'secured-clients'),
  ...inFolder('compatibility', 'apache-administration', 'apache-broker-joins', 'apache-cleaned-logs'),
  ...inFolder('compatibility', 'apache-cluster-tools', 'apache-compaction', 'apache-format', 'apache-groups-tool'),
  ...inFolder('compatibility', 'apache-listeners', 'apache-metadata', 'apache-mirror', 'apache-offsets'),
  ...inFolder('compatibility', 'apache-properties', 'apache-reassignment', 'apache-registry', 'apache-settings'),
  ...inFolder('compatibility', 'apache-snapshots', 'apache-transactions', 'apache-uses', 'joins-apache'),
  ...inFolder('compatibility', 'apache-transaction-coordinator'),
  ...inFolder('compatibility', 'apache-acls'),
  ...inFolder('twin', 'authorization/authorization', 'states/apache'),
  ...inFolder('compatibility', 'apache-quotas', 'throttled-kafkajs'),
  ...inFolder('compatibility', 'new-groups', 'other-machines', 'python-service', 'test-cluster'),
]
