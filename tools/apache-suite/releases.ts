/** The releases of Apache Kafka whose tests run, and the jars that they need. */

export interface Release {
  readonly version: string
  /** Each as `GROUP:ARTIFACT:VERSION[:CLASSIFIER]`. The tests are in those with the classifier `test`. */
  readonly libraries: readonly string[]
  /** A pattern for the names of the classes that belong to the suite. */
  readonly classes: string
}

const TEST_LIBRARIES = [
  'org.junit.jupiter:junit-jupiter:5.14.4',
  'org.junit.platform:junit-platform-launcher:1.14.4',
  'org.javassist:javassist:3.30.2-GA',
  'org.mockito:mockito-junit-jupiter:5.20.0',
  'org.bouncycastle:bcpkix-jdk18on:1.82',
  'org.apache.logging.log4j:log4j-core:2.25.5',
]

/** Later releases have these in a module whose jar is not published. The share consumer of 4.0 used a protocol that was withdrawn. */
const CLIENT_SUITES = [
  'PlaintextConsumer(Assign|Callback|Commit|Fetch|Poll|Subscription)?',
  'Consumer(Bounce|Integration|WithLegacyMessageFormatIntegration)',
  'SaslPlainPlaintextConsumer',
  'Producer(Compression|FailureHandling|IdExpiration|Integration|SendWhileDeletion)',
  '(AdminClient|Consumer|Producer)Rebootstrap',
  'Admin(ClientWithPoliciesIntegration|FenceProducers)',
  'admin\\.(AddPartitions|DeleteTopic|DescribeAuthorizedOperations)',
  'ConcurrentListOffsetsRequest|ListOffsetsIntegration',
  'CreateTopicsRequest(WithPolicy)?|RackAwareAutoTopicCreation',
  'ClientTelemetry|GroupAuthorizerIntegration|MetadataVersionIntegration',
]

const ofKafka = (versionAndClassifier: string, artifacts: string): string[] =>
  artifacts.split(' ').map((artifact) => `org.apache.kafka:${artifact}:${versionAndClassifier}`)

export const releases: readonly Release[] = [
  {
    version: '4.4.0',
    libraries: [
      ...TEST_LIBRARIES,
      ...ofKafka('4.4.0', 'kafka_2.13 kafka-tools kafka-streams kafka-test-common-runtime'),
      ...ofKafka('4.4.0:test', 'kafka_2.13 kafka-server kafka-storage kafka-tools connect-runtime'),
      ...ofKafka('4.4.0:test-fixtures', 'kafka-clients kafka-server kafka-server-common kafka-metadata kafka-streams'),
      ...ofKafka('4.4.0:test-fixtures', 'kafka-storage kafka-storage-api kafka-group-coordinator connect-runtime'),
      'org.apache.logging.log4j:log4j-slf4j-impl:2.25.5',
      'junit:junit:4.13.2',
      'no.nav.security:mock-oauth2-server:2.2.1',
      'org.apache.httpcomponents:httpclient:4.5.14',
    ],
    classes: 'Test$',
  },
  {
    version: '4.0.2',
    libraries: [
      ...TEST_LIBRARIES,
      ...ofKafka('4.0.2', 'kafka_2.13 kafka-test-common-runtime'),
      ...ofKafka(
        '4.0.2:test',
        'kafka_2.13 kafka-clients kafka-server kafka-server-common kafka-metadata kafka-storage',
      ),
    ],
    classes: `^(integration\\.)?kafka\\.(.*\\.)?(${CLIENT_SUITES.join('|')})Test$`,
  },
]

/** The parts of a method's name, which is `VERSION:CLASS#METHOD`. */
export function parseMethod(method: string): { version: string; className: string; name: string } {
  const [version = '', className = '', name = ''] = method.split(/[:#]/)
  return { version, className, name }
}
