import { errorCode } from '../../../../protocol/errors.ts'
import { protocolRule } from '../../invariant.ts'
import { checkEquals } from '../codes.ts'
import { Intervals } from '../intervals.ts'

const FEATURES_SINCE = 3
/** Earlier clients cannot parse a feature whose lowest level is 0. */
const LEVEL_ZERO_SINCE = 4

export const describedFeatures = protocolRule<Intervals>('S31 described features', {
  statement:
    "ApiVersions lists the feature levels of the node's image, and each feature that the client can parse with a range that has its level.",
  source: 'KIP-584; KAFKA-17492',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    ApiVersionsRequest: (intervals, fact, model) => intervals.begin(model, fact),
    ApiVersionsResponse(intervals, fact, model) {
      const { request, body } = fact
      const states = intervals.states(model, fact)
      if (states === undefined || request.version < FEATURES_SINCE || body.errorCode !== errorCode.NONE)
        return undefined
      const unparsable = body.supportedFeatures.find(({ minVersion }) => minVersion === 0)
      if (unparsable !== undefined && request.version < LEVEL_ZERO_SINCE)
        return `ApiVersions v${request.version} lists level 0 of ${unparsable.name}`
      const unsupported = body.finalizedFeatures.find(({ name, maxVersionLevel: level }) => {
        const range = body.supportedFeatures.find((supported) => supported.name === name)
        if (range === undefined) return request.version >= LEVEL_ZERO_SINCE || name === 'metadata.version'
        return level < range.minVersion || level > range.maxVersion
      })
      if (unsupported !== undefined) return `ApiVersions does not support its own level of ${unsupported.name}`
      return checkEquals(
        'ApiVersions, as feature levels,',
        body.finalizedFeatures.map(({ name, maxVersionLevel }) => `${name}=${maxVersionLevel}`).sort(),
        states.map(({ features }) =>
          [...features].flatMap(([name, level]) => (level > 0 ? `${name}=${level}` : [])).sort(),
        ),
      )
    },
  },
})
