import { property } from '../../../src/properties/groups/changing-group.property.ts'
import { testProperty } from './in-vitest.ts'

testProperty(property)
