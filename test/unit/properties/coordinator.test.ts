import { property } from '../../../src/properties/coordinator/coordinator-runtime.property.ts'
import { testProperty } from './in-vitest.ts'

testProperty(property, ['coordinator-responds-before-commit', 'coordinator-served-before-loaded'])
