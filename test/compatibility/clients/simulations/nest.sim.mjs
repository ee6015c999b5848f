import { startShop } from './kafkajs.mjs'
import { startBilling } from './nest/billing.ts'
import { payments } from './payments.mjs'

export default payments({ startBilling, startShop })
