import { testProperty } from '../harness/in-vitest.ts'
import { property as metadataRecords } from './metadata-records.property.ts'

testProperty(metadataRecords, ['kafka-14275-an-image-with-a-hole'])
