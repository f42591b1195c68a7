// Lets the member decode the objects of Kubernetes.
import {fromText, toArray} from '../data/bytes.js';
import {diff} from '../data/diff.js';
import {call} from './gateway.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {{yaml: Bytes, warnings: string[], problem: string}} Decoded No YAML: no object. */

/**
 * Other values are not worth a request.
 * @param {Bytes} value
 */
export const mayBeObject = (value) => /^(k8s\0|k8s:enc:|\xd9\xd9\xf7)/.test(value) ||
  (value.startsWith('{') && value.includes('"apiVersion"'));

/**
 * Never fails, because the console can still show the bytes.
 * @param {Bytes} value  @param {string} query  @returns {Promise<Decoded>}
 */
export async function decode(value, query = '') {
  const found = !mayBeObject(value) ? {} :
    await call(`ui/decode${query}`, toArray(value)).catch((error) => ({problem: error.message}));
  return {warnings: [], problem: '', ...found, yaml: fromText(found.yaml ?? '')};
}

/**
 * Like diff(), but compares objects as YAML. Managed fields show only if nothing else differs.
 * @param {Bytes} before  @param {Bytes} after
 */
export async function decodedDiff(before, after) {
  const values = [before, after];
  if (before === after || values.some((value) => value && !mayBeObject(value))) {
    return diff(before, after);
  }
  for (const query of ['?diff', '?diff&managed_fields']) {
    const [left, right] = await Promise.all(values.map((value) => decode(value, query)));
    if ((before && !left.yaml) || (after && !right.yaml)) break;
    if (left.yaml !== right.yaml) return diff(left.yaml, right.yaml, 'YAML');
  }
  return diff(before, after);
}
