// Changes keys. Each change is a transaction that succeeds only if the keys are still as the user
// has seen them. So it is also safe to repeat a change whose response was lost. The repetition then
// finds that the keys have changed, and must not conclude that nothing was written. A browser may
// even repeat a request by itself, without telling the page.
import {rangeFields} from '../data/ranges.js';
import {number} from './cluster.js';
import {ApiError, call} from './gateway.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/**
 * @typedef {object} Write
 * @property {Bytes} key
 * @property {number} seenRevision The key's mod revision; 0 if the key must not exist.
 * @property {Bytes | null} value null deletes the key.
 * @property {string | null} lease
 * @property {boolean} [keepsLease] Naming the lease would need the rights to all of its keys.
 * @property {boolean} [hasNewLease] Each try grants a lease of its own.
 */

/** A key has changed since the user saw it. This try has written nothing. */
export class Conflict extends Error {
  /** @param {boolean} isRetry An earlier try has had no response, and may have worked. */
  constructor(isRetry) {
    super('a key has changed in the meantime');
    this.isRetry = isRetry;
  }
}

/** @type {Set<string>} The conditions of the transactions that have had no response. */
const unconfirmed = new Set();

/** @param {unknown} error of a change that can be repeated  @returns {never} */
export function explainUnconfirmed(error) {
  if (!(error instanceof ApiError && error.isUncertain)) throw error;
  throw new Error(`${error.message}. The change is not confirmed. It is safe to try again.`);
}

/** @param {object[]} compare */
const markConfirmed = (compare) =>
  compare.forEach((each) => unconfirmed.delete(JSON.stringify(each)));

/** @param {object[]} compare  @param {object[]} success  @returns {Promise<any>} */
async function transact(compare, success) {
  const conditions = compare.map((each) => JSON.stringify(each));
  const response = await call('kv/txn', {compare, success}).catch((error) => {
    if (error.isUncertain) conditions.forEach((each) => unconfirmed.add(each));
    explainUnconfirmed(error);
  });
  if (!response.succeeded) throw new Conflict(conditions.some((each) => unconfirmed.has(each)));
  markConfirmed(compare);
  return response;
}

/**
 * @param {Write[]} writes  @param {boolean} isRetry
 * @returns {Promise<boolean>} true if the keys are as the writes would leave them
 */
async function isInEffect(writes, isRetry) {
  const compare = writes.flatMap(/** @returns {object[]} */ ({key, value, lease, hasNewLease}) => {
    const common = {key: btoa(key), result: 'EQUAL'};
    if (value === null) return [{...common, target: 'VERSION', version: 0}];
    return [{...common, target: 'VALUE', value: btoa(value)}, {...common, target: 'LEASE',
      ...hasNewLease && isRetry ? {result: 'NOT_EQUAL', lease: '0'} : {lease: lease ?? '0'}}];
  });
  // The member limits the comparisons of a transaction, and has accepted one for each key.
  for (let at = 0; at < compare.length; at += writes.length) {
    const request = {compare: compare.slice(at, at + writes.length)};
    if (!(await call('kv/txn', request).catch(explainUnconfirmed)).succeeded) return false;
  }
  return true;
}

/**
 * @param {Write[]} writes
 * @returns {Promise<number | null>} the revision of the change; null if it was made already
 */
export async function write(writes) {
  const compare = writes.map(({key, seenRevision}) =>
    ({key: btoa(key), target: 'MOD', result: 'EQUAL', mod_revision: seenRevision}));
  try {
    const response = await transact(compare,
      writes.map(({key, value, lease, keepsLease}) => (value === null ?
        {request_delete_range: {key: btoa(key)}} :
        {request_put: {key: btoa(key), value: btoa(value),
          ...keepsLease ? {ignore_lease: true} : {lease: lease ?? '0'}}})));
    return number(response.header.revision);
  } catch (error) {
    if (!(error instanceof Conflict && await isInEffect(writes, error.isRetry))) throw error;
    markConfirmed(compare);
    return null;
  }
}

/** @param {Bytes} key  @param {Bytes} value  @param {number} seconds to live; 0: no limit */
export async function create(key, value, seconds) {
  // If the write fails, the lease stays empty and expires.
  const lease = seconds > 0 ? (await call('lease/grant', {TTL: seconds})).ID : null;
  return write([{key, seenRevision: 0, value, lease, hasNewLease: lease !== null}]);
}

/**
 * Deletes the range, unless it has a key that was created after the user saw the count.
 * @param {import('../data/ranges.js').Range} range  @param {number} countedAt a revision
 */
export async function deleteRange(range, countedAt) {
  const fields = rangeFields(range);
  const response = await transact(
    [{...fields, target: 'CREATE', result: 'LESS', create_revision: countedAt + 1}],
    [{request_delete_range: fields}]);
  return {
    deleted: number(response.responses[0].response_delete_range.deleted),
    revision: number(response.header.revision),
  };
}
