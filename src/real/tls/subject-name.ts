/**
 * The subject of a certificate in the form of RFC 2253, exactly as Java writes it, because ACLs compare the text. The
 * parts are in reverse order, and only Java's nine attributes have names: an email address is `1.2.840.113549.1.9.1=#16…`.
 */

import { DerValue, Tag } from './der.ts'

const ATTRIBUTE_NAMES: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
}

/** The encodings of UTF8String, PrintableString, T61String, IA5String, GeneralString and BMPString, by tag. */
const TEXT_TAGS: Readonly<Record<number, 'utf8' | 'latin1' | 'utf16be'>> = {
  12: 'utf8',
  19: 'latin1',
  20: 'latin1',
  22: 'latin1',
  27: 'latin1',
  30: 'utf16be',
}

/** `certificate` is in DER. @throws {DerError} */
export function subjectName(certificate: Buffer): string {
  const content = new DerValue(certificate).at(0)
  // The version is omitted in certificates of version 1.
  const subject = content.at(content.at(0).tag === Tag.explicit ? 5 : 4)
  const parts = subject.children().map((part) => part.children().map(attributeText).join('+'))
  return parts.reverse().join(',')
}

function attributeText(attribute: DerValue): string {
  const oid = attribute.at(0).oid()
  const value = attribute.at(1)
  const name = ATTRIBUTE_NAMES[oid]
  const encoding = TEXT_TAGS[value.tag]
  if (name === undefined || encoding === undefined) return `${name ?? oid}=#${value.encoded.toString('hex')}`
  const text =
    encoding === 'utf16be' ? new TextDecoder('utf-16be').decode(value.content) : value.content.toString(encoding)
  const escaped = text.replace(/[,=+<>#;"\\]/g, '\\$&').replaceAll('\0', '\\00')
  return `${name}=${escaped.replace(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replace(/[ \r]/g, '\\$&'))}`
}
