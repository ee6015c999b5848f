import { property as metadataRecords } from '../../../src/properties/metadata/metadata-records.property.ts'
import { testProperty } from './in-vitest.ts'

testProperty(metadataRecords, ['kafka-14275-an-image-with-a-hole'])
