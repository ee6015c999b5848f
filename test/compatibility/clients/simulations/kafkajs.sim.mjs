import * as service from './kafkajs.mjs'
import { payments } from './payments.mjs'

export default payments(service)
