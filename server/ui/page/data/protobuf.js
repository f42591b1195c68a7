// Reads protobuf messages without their schema (https://protobuf.dev/programming-guides/encoding/).
import {asText, hexOf} from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{number: number, value: Bytes | bigint}} Field */
/** @typedef {{[number: number]: [name: string, inner?: Names]}} Names */

const DEPTH_MAX = 24;

/** @param {Bytes} message  @returns {Field[] | null} null if the bytes are not a message */
export function fieldsOf(message) {
  let at = 0;
  const varint = () => {
    let value = 0n;
    for (let shift = 0n; shift < 70n && at < message.length; shift += 7n) {
      const byte = message.charCodeAt(at++);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    return null;
  };
  /** @param {bigint | null} size */
  const take = (size) =>
    (size === null || size > message.length - at ? null : message.slice(at, (at += Number(size))));
  /** @type {Record<number, () => Bytes | bigint | null>} */
  const byWireType = {0: varint, 1: () => take(8n), 2: () => take(varint()), 5: () => take(4n)};
  const fields = [];
  while (at < message.length) {
    const tag = Number(varint());
    const value = tag < 8 ? null : byWireType[tag % 8]?.() ?? null;
    if (value === null) return null;
    fields.push({number: Math.floor(tag / 8), value});
  }
  return fields;
}

/**
 * @param {Bytes} message  @param {number} number  @returns {Bytes} empty if the field is missing
 */
export function bytesAt(message, number) {
  const value = fieldsOf(message)?.find((field) => field.number === number)?.value;
  return typeof value === 'string' ? value : '';
}

/**
 * The encoding does not tell a string from a message, so this guesses. A message that begins with
 * field 1 begins with a line feed, and may be all text.
 * @param {Field[]} fields  @param {Names} names  @returns {Bytes} a line for each field
 */
export function printFields(fields, names, depth = 0) {
  const indent = '  '.repeat(depth);
  return fields.map(({number, value}) => {
    const [name, innerNames = {}] = names[number] ?? [String(number)];
    if (typeof value === 'bigint') return `${indent}${name}: ${BigInt.asIntN(64, value)}\n`;
    if (value === '') return '';
    const isText = asText(value) !== null;
    const inner = depth < DEPTH_MAX && (!isText || value[0] === '\n') ? fieldsOf(value) : null;
    if (inner) {
      return `${indent}${name} {\n${printFields(inner, innerNames, depth + 1)}${indent}}\n`;
    }
    const shown = isText ? JSON.stringify(value) : `0x${value.replace(/[^]/g, hexOf)}`;
    return `${indent}${name}: ${shown}\n`;
  }).join('');
}
