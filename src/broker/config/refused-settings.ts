/**
 * Kafka 4.4 broker settings that are rejected unless they have Kafka's default, grouped by the reason. An operator who
 * sets one relies on it: ignoring it could, for example, leave a broker open that was meant to be secured.
 */

import type { UnservedSettings } from './setting.ts'

/** Kafka's names and defaults. The default is null if Kafka has none. */
export const refusedSettings: readonly UnservedSettings[] = [
  {
    because: 'a node does not fetch tokens from an identity provider; use PLAIN, SCRAM or SSL between nodes',
    settings: {
      'sasl.login.connect.timeout.ms': { type: 'int', default: null },
      'sasl.login.read.timeout.ms': { type: 'int', default: null },
      'sasl.login.retry.backoff.max.ms': { type: 'long', default: 10_000 },
      'sasl.login.retry.backoff.ms': { type: 'long', default: 100 },
      'sasl.oauthbearer.assertion.algorithm': { type: 'string', default: 'RS256' },
      'sasl.oauthbearer.assertion.claim.aud': { type: 'string', default: null },
      'sasl.oauthbearer.assertion.claim.exp.seconds': { type: 'int', default: 300, min: 0, max: 86400 },
      'sasl.oauthbearer.assertion.claim.iss': { type: 'string', default: null },
      'sasl.oauthbearer.assertion.claim.jti.include': { type: 'boolean', default: false },
      'sasl.oauthbearer.assertion.claim.nbf.seconds': { type: 'int', default: 60, min: 0, max: 3600 },
      'sasl.oauthbearer.assertion.claim.sub': { type: 'string', default: null },
      'sasl.oauthbearer.assertion.file': { type: 'string', default: null },
      'sasl.oauthbearer.assertion.private.key.file': { type: 'string', default: null },
      'sasl.oauthbearer.assertion.private.key.passphrase': { type: 'string', default: null, isSecret: true },
      'sasl.oauthbearer.assertion.template.file': { type: 'string', default: null },
      'sasl.oauthbearer.client.credentials.client.id': { type: 'string', default: null },
      'sasl.oauthbearer.client.credentials.client.secret': { type: 'string', default: null, isSecret: true },
      'sasl.oauthbearer.scope': { type: 'string', default: null },
      'sasl.oauthbearer.token.endpoint.url': { type: 'string', default: null },
    },
  },
  {
    because: 'Java classes cannot be loaded',
    settings: {
      'sasl.client.callback.handler.class': { type: 'class', default: null },
      'sasl.login.callback.handler.class': { type: 'class', default: null },
      'sasl.login.class': { type: 'class', default: null },
      'sasl.oauthbearer.jwt.retriever.class': {
        type: 'class',
        default: 'org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever',
      },
      'sasl.oauthbearer.jwt.validator.class': {
        type: 'class',
        default: 'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator',
      },
      'principal.builder.class': {
        type: 'class',
        default: 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
      },
      'ssl.engine.factory.class': { type: 'class', default: null },
      'ssl.provider': { type: 'string', default: null },
      'security.providers': { type: 'string', default: null },
      'alter.config.policy.class.name': { type: 'class', default: null },
      'create.topic.policy.class.name': { type: 'class', default: null },
      'client.quota.callback.class': { type: 'class', default: null },
    },
  },
  {
    because: 'config providers work only at the start of samsa up',
    settings: {
      'config.providers': { type: 'list', default: '' },
    },
  },
  {
    because: 'tiered storage is not supported',
    settings: {
      'remote.log.storage.system.enable': { type: 'boolean', default: false },
    },
  },
  {
    because: 'a controller becomes a voter only when an operator adds it',
    settings: {
      'controller.quorum.auto.join.enable': { type: 'boolean', default: false },
    },
  },
  {
    because: 'only the samsa command reads the directory from the settings; startCluster has the option directory',
    settings: {
      'log.dir': { type: 'list', default: '/tmp/kafka-logs' },
      'log.dirs': { type: 'list', default: null },
      'metadata.log.dir': { type: 'string', default: null },
    },
  },
]
