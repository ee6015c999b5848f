/** Planted: a service imports another. */
import { device } from '../registry/node/device.ts'

export const planted = device
