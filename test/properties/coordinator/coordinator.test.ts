import { testProperty } from '../harness/in-vitest.ts'
import { property } from './coordinator-runtime.property.ts'

testProperty(property, ['coordinator-responds-before-commit', 'coordinator-served-before-loaded'])
