/** Which values of settings are valid. Only the tables of names, types and bounds are the broker's. */

import type { Setting } from '../../../../broker/config/setting.ts'
import { topicSetting } from '../../../../broker/config/topic-settings.ts'
import type { Model } from '../../../model/model.ts'

export function isValidValue(
  { type, min = -Infinity, minAsked = min, max = Infinity, except = [], oneOf, each }: Setting,
  text: string,
): boolean {
  if (type === 'boolean') return /^(true|false)$/i.test(text)
  if (type === 'string' || type === 'list') {
    const words = type === 'list' ? text.split(',') : [text]
    return words.every((word) => (oneOf?.includes(word) ?? true) && (each?.test(word) ?? true))
  }
  const isNumber = type === 'double' ? text !== '' && !Number.isNaN(Number(text)) : /^-?\d+$/.test(text)
  return isNumber && Number(text) >= minAsked && Number(text) <= max && !except.includes(Number(text))
}

export function isValidTopicValue(name: string, text: string | null): boolean {
  const setting = topicSetting(name)
  return setting !== undefined && text !== null && isValidValue(setting, text)
}

/** Whether the minimum compaction lag exceeds the maximum, with the defaults in the image of the controller's node. */
export function areLagsContradictory(
  model: Model,
  node: number,
  settings: ReadonlyMap<string, string | null>,
): boolean {
  const lagMs = (bound: 'min' | 'max') =>
    Number(
      settings.get(`${bound}.compaction.lag.ms`) ?? model.node(node).setting(`log.cleaner.${bound}.compaction.lag.ms`),
    )
  return lagMs('min') > lagMs('max')
}
