// Changes keys. Each change is a transaction that succeeds only if the keys are still as the user
// has seen them. So it is also safe to repeat a change whose response was lost.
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
 */

/** Another client has changed a key since the user saw it. Nothing was written. */
export class Conflict extends Error {}

/** @param {object[]} compare  @param {object[]} success  @returns {Promise<any>} */
async function transact(compare, success) {
  const response = await call('kv/txn', {compare, success}).catch((error) => {
    if (!(error instanceof ApiError && error.isUncertain)) throw error;
    throw new Error(`${error.message}. The change is not confirmed. It is safe to try again.`);
  });
  if (!response.succeeded) throw new Conflict('a key has changed in the meantime');
  return response;
}

/** @param {Write[]} writes  @returns {Promise<number>} the revision of the change */
export async function write(writes) {
  const response = await transact(
    writes.map(({key, seenRevision}) =>
      ({key: btoa(key), target: 'MOD', result: 'EQUAL', mod_revision: seenRevision})),
    writes.map(({key, value, lease, keepsLease}) => (value === null ?
      {request_delete_range: {key: btoa(key)}} :
      {request_put: {key: btoa(key), value: btoa(value),
        ...keepsLease ? {ignore_lease: true} : {lease: lease ?? '0'}}})));
  return number(response.header.revision);
}

/** @param {Bytes} key  @param {Bytes} value  @param {number} seconds to live; 0: no limit */
export async function create(key, value, seconds) {
  // If the write fails, the lease stays empty and expires.
  const lease = seconds > 0 ? (await call('lease/grant', {TTL: seconds})).ID : null;
  await write([{key, seenRevision: 0, value, lease}]);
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
