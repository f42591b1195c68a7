// The keys that the user may read and write. The server checks every request; the page needs the
// ranges only to watch them, and to disable buttons that would fail.
import {covers, merged, prefixRange, rangeOf} from '../data/ranges.js';
import {readAuthStatus, readRole, readUser} from './accounts.js';
import {currentUser, forgetRefusals, keepRights, keptRights} from './gateway.js';
import {pulse} from './pulse.js';

/** @typedef {import('../data/ranges.js').Range} Range */
/** @typedef {{readable: Range[], writable: Range[], isRoot: boolean}} Rights */

const FRESH_MS = 2000;
const ALL = [prefixRange('')];
const OF_ROOT = {readable: ALL, writable: ALL, isRoot: true};

let rights = keptRights() ?? OF_ROOT;
/** The state of the users and roles from which `rights` come. */
let authStatus = '';
let readAt = -Infinity;
let reading = Promise.resolve();

export const readableRanges = () => rights.readable;

/** Without authentication, everybody is root. */
export const isRoot = () => rights.isRoot;

/** @param {Range} range */
export const mayRead = (range) => covers(rights.readable, range);

/** @param {Range} range */
export const mayWrite = (range) => covers(rights.writable, range);

/**
 * A change compares the keys first, so it needs both permissions.
 * @param {Range} range
 */
export const mayChange = (range) => mayRead(range) && mayWrite(range);

export const mayWriteAny = () => rights.writable.length > 0;

/** @returns {string} a text that changes with the rights */
export const rightsVersion = () => JSON.stringify(rights);

/** @param {string} user  @param {import('./gateway.js').Options} options */
async function rightsOf(user, options) {
  const {roles} = await readUser(user, options);
  if (roles.includes('root')) return OF_ROOT;
  const found = await Promise.all(roles.map((role) => readRole(role, options)));
  const [readable, writable] = ['WRITE', 'READ'].map((other) => merged(found
    .flatMap((role) => role.permissions).filter(({type}) => type !== other)
    .map(({key, end}) => rangeOf(key, end))));
  return {readable, writable, isRoot: false};
}

/** @param {string} user */
async function readRights(user) {
  const options = {timeoutMs: 2000};
  const status = await readAuthStatus(options);
  const now = JSON.stringify([status, pulse.restarts]);
  if (now === authStatus) return;
  forgetRefusals();
  rights = status.isEnabled ? await rightsOf(user, options) : OF_ROOT;
  authStatus = now;
}

/** Reads the rights again if they are old. Without a leader that fails, and the known ones stay. */
export function refreshRights() {
  const user = currentUser();
  if (user !== null && performance.now() - readAt >= FRESH_MS) {
    readAt = Infinity;
    reading = readRights(user).then(() => keepRights(user, rights), () => {})
      .finally(() => (readAt = performance.now()));
  }
  return reading;
}
