import { property as brokerLifecycle } from '../../../src/properties/membership/broker-lifecycle.property.ts'
import { testProperty } from './in-vitest.ts'

testProperty(brokerLifecycle)
