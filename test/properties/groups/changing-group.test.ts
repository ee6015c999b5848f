import { testProperty } from '../harness/in-vitest.ts'
import { property } from './changing-group.property.ts'

testProperty(property)
