import { describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import type { RequestContext } from '../../../../src/broker/handlers/request-context.ts'
import type { Services } from '../../../../src/broker/handlers/services.ts'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'
import { MetadataImage } from '../../../../src/broker/metadata/image.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import type { ApiVersionsResponse } from '../../../../src/protocol/messages/18-api-versions.ts'

function answered(clusterId: string | null = null, nodeId = -1, settings = {}): ApiVersionsResponse {
  const answers: unknown[] = []
  const services = {
    quorum: { voterSetBefore: () => ({ members: [] }) },
    image: new MetadataImage(),
    settings: new BrokerSettings(settings),
    clusterId: 'own',
    nodeId: 1,
  } as unknown as Services
  const request = { clientSoftwareName: 'a', clientSoftwareVersion: '1', clusterId, nodeId }
  handlersOf('broker')
    .get(apis.apiVersions.key)!
    .handle(services, { apiVersion: 5 } as RequestContext, request, (answer) => answers.push(answer))
  return answers[0] as ApiVersionsResponse
}

describe('ApiVersions', () => {
  it.each([
    ['own', 1, 'NONE'],
    ['own', 2, 'REBOOTSTRAP_REQUIRED'],
    ['other', 1, 'REBOOTSTRAP_REQUIRED'],
    ['own', -1, 'INVALID_REQUEST'],
    [null, 1, 'INVALID_REQUEST'],
  ])('for cluster %s and node %i returns %s', (clusterId, nodeId, error) => {
    expect(errorName(answered(clusterId, nodeId).errorCode)).toBe(error)
  })

  it('lists only the APIs that are served, in the order of their keys, and those of client metrics only if enabled', () => {
    const served = Object.values(apis).filter(({ key }) => handlersOf('broker').has(key))
    const expected = served.map(({ key, advertised }) => ({
      apiKey: key,
      minVersion: advertised.min,
      maxVersion: advertised.max,
    }))
    expect(answered(null, -1, { 'client.metrics.enable': 'true' }).apiKeys).toEqual(expected)
    expect(answered().apiKeys).toEqual(expected.filter(({ apiKey }) => apiKey !== 71 && apiKey !== 72))
  })
})
