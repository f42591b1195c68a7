// The keys that the user may read and write. The server checks every request; the page needs the
// ranges only to watch them, and to disable buttons that would fail.
import {covers, merged, prefixRange, rangeOf} from '../data/ranges.js';
import {readAuthStatus, readRole, readUser} from './accounts.js';
import {currentUser, forgetRefusals} from './gateway.js';

/** @typedef {import('../data/ranges.js').Range} Range */

const FRESH_MS = 10_000;
const ALL = [prefixRange('')];
const OF_ROOT = {readable: ALL, writable: ALL, isRoot: true};

let rights = OF_ROOT;
let authStatus = '';
let readAt = -Infinity;
let reading = Promise.resolve();

export const readableRanges = () => rights.readable;

/** Without authentication, everybody is root. */
export const isRoot = () => rights.isRoot;

/** @param {Range} range */
export const mayWrite = (range) => covers(rights.writable, range);

/**
 * A change compares the keys first, so it needs both permissions.
 * @param {Range} range
 */
export const mayChange = (range) => covers(rights.readable, range) && mayWrite(range);

export const mayWriteAny = () => rights.writable.length > 0;

/** @param {string} user */
async function rightsOf(user) {
  const options = {timeoutMs: 2000};
  const status = await readAuthStatus(options);
  if (JSON.stringify(status) !== authStatus) forgetRefusals();
  authStatus = JSON.stringify(status);
  if (!status.isEnabled) return OF_ROOT;
  const {roles} = await readUser(user, options);
  if (roles.includes('root')) return OF_ROOT;
  const found = await Promise.all(roles.map((role) => readRole(role, options)));
  const [readable, writable] = ['WRITE', 'READ'].map((other) => merged(found
    .flatMap((role) => role.permissions).filter(({type}) => type !== other)
    .map(({key, end}) => rangeOf(key, end))));
  return {readable, writable, isRoot: false};
}

/** Reads the rights again if they are old. Without a leader that fails, and the known ones stay. */
export function refreshRights() {
  const user = currentUser();
  if (user !== null && performance.now() - readAt >= FRESH_MS) {
    readAt = performance.now();
    reading = rightsOf(user).then((found) => void (rights = found), () => {});
  }
  return reading;
}
