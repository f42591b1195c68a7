// Cuts JSON and YAML into parts that get colours. The parts of a line, joined, are that line.
import {asText} from './bytes.js';
import {jsonParts, parseJson} from './json.js';
import {looksLikeYaml, yamlLines} from './yaml.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{kind: 'name' | 'string' | 'literal' | 'comment' | '', bytes: Bytes}} Part */
/** @typedef {'JSON' | 'YAML' | null} Syntax */

/** @param {Bytes} value  @returns {Syntax} */
export function syntaxOf(value) {
  if (parseJson(value)) return 'JSON';
  return asText(value) !== null && looksLikeYaml(value) ? 'YAML' : null;
}

/** @param {Syntax} syntax  @param {Bytes[]} lines from the first one  @returns {Part[][]} */
export function coloured(syntax, lines) {
  if (syntax === 'YAML') return yamlLines(lines);
  return lines.map((bytes) => (syntax === 'JSON' ? jsonParts(bytes) : [{kind: '', bytes}]));
}

/** @param {Part[]} parts  @param {number} from  @param {number} to  @returns {Part[]} */
export function partsBetween(parts, from, to) {
  const kept = [];
  let at = 0;
  for (const part of parts) {
    if (at >= to) break;
    const bytes = part.bytes.slice(Math.max(0, from - at), to - at);
    if (bytes) kept.push({...part, bytes});
    at += part.bytes.length;
  }
  return kept;
}
