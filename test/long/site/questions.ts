/** What users type into the search, each with the pages that answer it. One of them must be among the first three results. */

export const QUESTIONS: Readonly<Record<string, RegExp>> = {
  'How do I replay a failing seed?': /testing\/simulation|tutorials\/chaos|#samsa-replay/,
  'test my Python service for lost records': /any-language|tutorials\/service|init-services/,
  'Which batch size and codec should I choose?': /(measuring|tutorials)\/benchmark/,
  'Why can my client in Docker not connect?': /running\/network|doctor/,
  'start a broker in a jest test': /application-tests|first-tests/,
  'accept a known finding': /testing\/findings/,
  'grading homework': /teaching\/|tutorials\/class|#samsa-grade/,
  'Does it work on Windows?': /platforms/,
  'What does exit code 11 mean?': /exit-code/,
  'enable TLS': /running\/security/,
  'outbox with postgres': /databases|recipes/,
  'Does my cluster lose data in a rolling upgrade?': /verify/,
  '--dead-letters': /commands.html#samsa-chaos/,
  '--network-mbit': /commands.html#samsa-bench/,
  'log.retention.hours': /reference\/settings/,
  fetchWaitMsMax: /ClusterOptions/,
  startCluster: /application-tests|functions\/startCluster/,
  promethues: /metrics/,
  채점: /ko\/docs/,
}
