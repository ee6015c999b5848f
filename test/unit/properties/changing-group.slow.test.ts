import { property } from '../../../src/properties/groups/changing-group.property.ts'
import { testProperty, testRound } from './in-vitest.ts'

testProperty(property)
testRound('new static members wait for the sessions of all the crashed ones', property, 176_787_019)
