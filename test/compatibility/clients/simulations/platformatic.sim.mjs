import { payments } from './payments.mjs'
import * as service from './platformatic.mjs'

export default payments(service)
