// Ranges of keys, as the API has them.

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{begin: Bytes, end: Bytes}} Range The end is not part of it. */

// Greater than every key, because it is not a byte.
const NO_END = '\u0100';
// No key is empty.
const FIRST_KEY = '\0';

/** @param {Bytes} key  @returns {Range} */
export const keyRange = (key) => ({begin: key, end: `${key}\0`});

/** @param {Bytes} prefix  @returns {Range} */
export function prefixRange(prefix) {
  let last = prefix.length - 1;
  while (last >= 0 && prefix[last] === '\xff') --last;
  const end = last < 0 ? NO_END :
    prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
  return {begin: prefix || FIRST_KEY, end};
}

/** @param {Range} range  @returns the fields of a request */
export function rangeFields({begin, end}) {
  if (end === `${begin}\0`) return {key: btoa(begin)};
  return {key: btoa(begin), range_end: btoa(end === NO_END ? '\0' : end)};
}

/** @param {Bytes} key  @param {Bytes} end as in a request or a permission  @returns {Range} */
export function rangeOf(key, end) {
  return end === '' ? keyRange(key) : {begin: key || FIRST_KEY, end: end === '\0' ? NO_END : end};
}

/** @param {Range[]} ranges  @returns {Range[]} in order; none touches another */
export function merged(ranges) {
  /** @type {Range[]} */
  const all = [];
  for (const {begin, end} of [...ranges].sort((a, b) => (a.begin < b.begin ? -1 : 1))) {
    const last = all[all.length - 1];
    if (!last || begin > last.end) all.push({begin, end});
    else if (end > last.end) last.end = end;
  }
  return all;
}

/** @param {Range[]} ranges that are merged  @param {Range} inner */
export const covers = (ranges, inner) =>
  ranges.some(({begin, end}) => begin <= inner.begin && inner.end <= end);

/** @param {Range[]} ranges  @param {Range} outer  @returns {Range[]} their parts within `outer` */
export const within = (ranges, outer) => ranges
  .map(({begin, end}) =>
    ({begin: begin > outer.begin ? begin : outer.begin, end: end < outer.end ? end : outer.end}))
  .filter(({begin, end}) => begin < end);

/** @param {Bytes} key  @returns {Bytes[]} "a/b/c" gives "a/" and "a/b/" */
export const foldersOf = (key) =>
  [...key.matchAll(/\//g)].map(({index = 0}) => key.slice(0, index + 1));
