// Shows any bytes as text. Bytes that are not UTF-8 become \xNN, and so do characters that are
// invisible or that turn the direction of the text. Two different keys never get the same text.
import {byteOf, fromText, fromUtf8, hexOf} from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{text: string, isEscape: boolean}} Run */

// One character, if it is valid, or else one byte.
const BEYOND_ASCII =
  '[\\xc2-\\xdf][\\x80-\\xbf]|[\\xe0-\\xef][\\x80-\\xbf]{2}|[\\xf0-\\xf4][\\x80-\\xbf]{3}';
// A key also escapes a backslash that would read as an escape, and a blank at its end.
const WITHIN_KEY = new RegExp(`${BEYOND_ASCII}|[^ -~]|\\\\(?=x[0-9a-fA-F]{2})`, 'g');
const IN_KEY = new RegExp(`${WITHIN_KEY.source}| $`, 'g');
const IN_VALUE = new RegExp(`${BEYOND_ASCII}|[^ -~\\t\\n]`, 'g');
const HIDDEN_IN_KEY = /[\p{Cc}\p{Cf}\p{Z}\p{Default_Ignorable_Code_Point}]/u;
// Emoji and some scripts need the two joiners.
const HIDDEN_IN_VALUE = /(?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u;

/** @param {Bytes} bytes  @param {RegExp} special  @param {RegExp} hidden */
function runsOf(bytes, special, hidden) {
  /** @type {Run[]} */
  const runs = [];
  /** @param {string} text  @param {boolean} isEscape */
  const add = (text, isEscape) => {
    const last = runs[runs.length - 1];
    if (last?.isEscape === isEscape) last.text += text;
    else if (text) runs.push({text, isEscape});
  };
  let done = 0;
  for (const {0: found, index = 0} of bytes.matchAll(special)) {
    if (index > done) add(bytes.slice(done, index), false);
    const character = found.length > 1 ? fromUtf8(found) : null;
    if (character !== null && !hidden.test(character)) add(character, false);
    else add([...found].map((byte) => `\\x${hexOf(byte)}`).join(''), true);
    done = index + found.length;
  }
  add(bytes.slice(done), false);
  return runs;
}

/** @param {Bytes} part of a key  @param {'ends' | 'goes on'} then what the key does after it */
export const keyRuns = (part, then = 'ends') =>
  runsOf(part, then === 'ends' ? IN_KEY : WITHIN_KEY, HIDDEN_IN_KEY);

/** @param {Bytes} value */
export const valueRuns = (value) => runsOf(value, IN_VALUE, HIDDEN_IN_VALUE);

/** @param {Bytes} key  @returns {string} text that parseKey() turns into the key again */
export const printKey = (key) => keyRuns(key).map((run) => run.text).join('');

/** @param {string} name  @returns {string} escaped like a key: a name may hold any character */
export const printName = (name) => printKey(fromText(name));

/** @param {string} typed  @returns {Bytes} */
export const parseKey = (typed) =>
  fromText(typed).replace(/\\x([0-9a-fA-F]{2})/g, (_, digits) => byteOf(digits));
