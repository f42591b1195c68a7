// Formats JSON without converting it, so that large numbers, escapes and repeated names stay as
// they are stored.
import {asText} from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

// A string, an empty object or list, a word or number, or punctuation.
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[\w.+-]+|[^ \t\r\n]/g;
const INDENTS_MAX = 32;

/** @param {Bytes} value  @returns {any} the object or list, or null if the value is neither */
export function parseJson(value) {
  if (!/^\s*[[{]/.test(value)) return null;
  try {
    return JSON.parse(asText(value) ?? '');
  } catch {
    return null;
  }
}

/** @param {Bytes} json that parseJson() accepts  @returns {Bytes} */
export function formatJson(json) {
  let depth = 0;
  let formatted = '';
  const newLine = () => '\n' + '  '.repeat(Math.min(depth, INDENTS_MAX));
  for (const [token] of json.matchAll(TOKEN)) {
    if (token === '{' || token === '[') {
      ++depth;
      formatted += token + newLine();
    } else if (token === '}' || token === ']') {
      --depth;
      formatted += newLine() + token;
    } else if (token === ',') {
      formatted += token + newLine();
    } else if (token === ':') {
      formatted += ': ';
    } else {
      formatted += token[0] === '"' ? token : token.replace(/\s+/, '');
    }
  }
  return formatted;
}

/** @param {Bytes} formatted  @returns {{kind: string, bytes: Bytes}[]} the parts to colour */
export function jsonParts(formatted) {
  const parts = formatted.matchAll(/("[^"\\]*(?:\\.[^"\\]*)*"?)(?=(:?))|([\w.+-]+)|[^"\w.+-]+/g);
  return [...parts].map(([bytes, string, colon, word]) =>
    ({bytes, kind: colon ? 'name' : string ? 'string' : word ? 'literal' : ''}));
}
