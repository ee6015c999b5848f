import { property as expirations } from '../../../src/properties/node/expirations.property.ts'
import { property as permissions } from '../../../src/properties/node/handler-permissions.property.ts'
import { property as settingChanges } from '../../../src/properties/node/setting-changes.property.ts'
import { testProperty } from './in-vitest.ts'

testProperty(permissions, [
  'kip-11-allow-overrides-deny',
  'kip-801-implied-operations-ignored',
  'cve-2018-1288-consumer-fetches-as-a-follower',
])
testProperty(settingChanges)
testProperty(expirations)
