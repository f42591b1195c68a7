// Keys and values are bytes. Here they are strings with one character for each byte, as atob()
// gives them. Such strings compare in the order of the store, and work as keys of a Map.

/** @typedef {string} Bytes */

// With ignoreBOM, a byte-order mark stays in the text.
const decoder = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});

/** @param {string | undefined} base64 The gateway leaves out empty fields.  @returns {Bytes} */
export const fromBase64 = (base64) => atob(base64 ?? '');

/** @param {Bytes} bytes */
export function toArray(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let at = 0; at < bytes.length; ++at) array[at] = bytes.charCodeAt(at);
  return array;
}

/** @param {string} text  @returns {Bytes} its UTF-8 */
export function fromText(text) {
  const array = new TextEncoder().encode(text);
  let bytes = '';
  for (let at = 0; at < array.length; at += 8192) {
    bytes += String.fromCharCode(...array.subarray(at, at + 8192));
  }
  return bytes;
}

/** @param {Bytes} bytes  @returns {string | null} null if the bytes are not UTF-8 */
export function fromUtf8(bytes) {
  try {
    return decoder.decode(toArray(bytes));
  } catch {
    return null;
  }
}

/** @param {Bytes} bytes  @returns {string | null} null if people would call the bytes binary */
export const asText = (bytes) =>
  (/[\0-\x08\x0e-\x1a\x1c-\x1f]/.test(bytes) ? null : fromUtf8(bytes));

/** @param {Bytes} bytes  @param {number} at  @returns {number} not within a UTF-8 character */
export function boundary(bytes, at) {
  const last = Math.min(at + 3, bytes.length);
  while (at < last && (bytes.charCodeAt(at) & 0xc0) === 0x80) ++at;
  return Math.min(at, bytes.length);
}

/** @param {string} byte */
export const hexOf = (byte) => byte.charCodeAt(0).toString(16).padStart(2, '0');

/** @param {string} digits */
export const byteOf = (digits) => String.fromCharCode(parseInt(digits, 16));

/** @param {Bytes} bytes  @returns {string} offsets, 16 bytes a line, and their ASCII */
export function hexDump(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const line = bytes.slice(at, at + 16);
    const digits = [...line].map(hexOf).join(' ').padEnd(47);
    lines.push(`${at.toString(16).padStart(8, '0')}  ${digits}  ${line.replace(/[^ -~]/g, '.')}`);
  }
  return lines.join('\n');
}
