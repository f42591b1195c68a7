// The keys that the user may read and write. The server checks every request; the page needs the
// ranges only to watch them, and to disable buttons that would fail.
import {fromBase64} from '../data/bytes.js';
import {covers, merged, prefixRange, rangeOf} from '../data/ranges.js';
import {call, currentUser} from './gateway.js';

/** @typedef {import('../data/ranges.js').Range} Range */

const FRESH_MS = 10_000;
const ALL = [prefixRange('')];

let readable = ALL;
let writable = ALL;
let readAt = -Infinity;
let reading = Promise.resolve();

export const readableRanges = () => readable;

/**
 * A change compares the keys first, so it needs both permissions.
 * @param {Range} range
 */
export const mayChange = (range) => covers(readable, range) && covers(writable, range);

export const mayWriteAny = () => writable.length > 0;

/**
 * @param {string} user  @returns {Promise<Range[][]>} the readable ranges, and the writable ones
 */
async function rangesOf(user) {
  const options = {timeoutMs: 2000};
  if (!(await call('auth/status', {}, options)).enabled) return [ALL, ALL];
  /** @type {{roles?: string[]}} */
  const {roles = []} = await call('auth/user/get', {name: user}, options);
  if (roles.includes('root')) return [ALL, ALL];
  const found = await Promise.all(roles.map((role) => call('auth/role/get', {role}, options)));
  const permissions = found.flatMap(({perm = []}) => perm);
  return ['WRITE', 'READ'].map((other) => merged(permissions
    .filter(({permType = 'READ'}) => permType !== other)
    .map((each) => rangeOf(fromBase64(each.key), fromBase64(each.range_end)))));
}

/** Reads the rights again if they are old. Without a leader that fails, and the known ones stay. */
export function refreshRights() {
  const user = currentUser();
  if (user !== null && performance.now() - readAt >= FRESH_MS) {
    readAt = performance.now();
    reading = rangesOf(user).then((ranges) => void ([readable, writable] = ranges), () => {});
  }
  return reading;
}
