import { property } from '../../../src/properties/authorization/acl-decisions.property.ts'
import { testProperty } from './in-vitest.ts'

testProperty(property, [
  'kip-11-allow-overrides-deny',
  'kafka-14435-acls-of-others-ignored',
  'kip-1276-subnet-compared-as-text',
  'kip-801-implied-operations-ignored',
])
