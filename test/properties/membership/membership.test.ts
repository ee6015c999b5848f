import { testProperty } from '../harness/in-vitest.ts'
import { property as brokerLifecycle } from './broker-lifecycle.property.ts'

testProperty(brokerLifecycle)
