/** The methods that run on every push. They stop no broker and measure no time, so they pass on a busy machine too. */

const METHODS_BY_CLASS: Readonly<Record<string, readonly string[]>> = {
  '4.4.0:kafka.api.AuthorizerIntegrationTest': [
    'testCommitWithNoAccess',
    'testProduceWithTopicRead',
    'testProduceWithTopicWrite',
  ],
  '4.4.0:kafka.api.PlaintextProducerSendTest': ['testSendOffset'],
  '4.4.0:kafka.api.SslProducerSendTest': ['testClose'],
  '4.4.0:kafka.server.DeleteRecordsRequestTest': ['testErrorWhenDeletingRecordsWithInvalidOffset'],
  '4.4.0:kafka.server.DescribeClusterRequestTest': ['testDescribeClusterRequestIncludingClusterAuthorizedOperations'],
  '4.4.0:kafka.server.DynamicConfigChangeTest': ['testClientIdQuotaConfigChange', 'testConfigChange'],
  '4.4.0:kafka.server.EdgeCaseRequestTest': [
    'testHeaderOnlyRequest',
    'testInvalidApiKeyRequest',
    'testInvalidApiVersionRequest',
    'testMalformedHeaderRequest',
    'testProduceRequestWithNullClientId',
  ],
  '4.4.0:kafka.server.FetchRequestTest': ['testFetchRequestV4WithReadCommitted', 'testZStdCompressedRecords'],
  '4.4.0:kafka.server.OffsetCommitRequestTest': [
    'testOffsetCommitWithNewConsumerGroupProtocol',
    'testOffsetCommitWithOldConsumerGroupProtocol',
  ],
  '4.4.0:kafka.server.OffsetDeleteRequestTest': ['testOffsetDeleteWithNewConsumerGroupProtocol'],
  '4.4.0:kafka.server.SaslApiVersionsRequestTest': ['testApiVersionsRequestAfterSaslHandshakeRequest'],
  '4.4.0:org.apache.kafka.server.log.LogAppendTimeTest': ['testProduceConsumeWithConfigOnTopic'],
  '4.4.0:org.apache.kafka.tiered.storage.integration.TransactionsTest': [
    'testBasicTransactions',
    'testEmptyAbortAfterCommit',
    'testFencingOnCommit',
  ],
  '4.0.2:kafka.api.PlaintextConsumerAssignTest': ['testAssignAndCommitSyncAllConsumed', 'testAssignAndConsume'],
}

export const sample: readonly string[] = Object.entries(METHODS_BY_CLASS).flatMap(([type, names]) =>
  names.map((name) => `${type}#${name}`),
)
