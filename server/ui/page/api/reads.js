// Reads keys. The reads are serializable, so they go on while the member has no leader.
import {fromBase64} from '../data/bytes.js';
import {rangeFields} from '../data/ranges.js';
import {list, number} from './cluster.js';
import {call} from './gateway.js';
import {originOf} from './times.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('../data/ranges.js').Range} Range */
/** @typedef {ReturnType<typeof keyValueOf>} KeyValue */
/** @typedef {{key: Bytes, isFolder: boolean, keys: number, modRevision: number}} Entry */
/** @typedef {KeyValue & {isDeletion: boolean, origin: import('./times.js').Origin}} Change */

/** @param {any} kv */
export const keyValueOf = (kv) => ({
  key: fromBase64(kv.key),
  value: fromBase64(kv.value),
  createRevision: number(kv.create_revision),
  modRevision: number(kv.mod_revision),
  version: number(kv.version),
  lease: /** @type {string | null} */ (kv.lease ?? null),
});

/** @param {Range} range  @param {object} fields of a RangeRequest  @param {AbortSignal} [signal] */
export async function readRange(range, fields, signal) {
  const request = {...rangeFields(range), serializable: true, ...fields};
  const response = await call('kv/range', request, {signal});
  return {
    kvs: list(response.kvs).map(keyValueOf),
    count: number(response.count),
    hasMore: Boolean(response.more),
    revision: number(response.header.revision),
  };
}

/**
 * A page of one folder; or, with `contains`, of a search in all keys.
 * @param {{prefix: Bytes, contains: Bytes}} query  @param {Bytes} start  @param {number} limit
 * @param {AbortSignal} signal  @returns {Promise<{entries: Entry[], next: Bytes}>}
 */
export async function listKeys({prefix, contains}, start, limit, signal) {
  const response = await call('inspect/list', {
    prefix: btoa(prefix), separator: btoa(contains ? '' : '/'), contains: btoa(contains),
    start: btoa(start), limit, serializable: true,
  }, {signal});
  return {
    entries: list(response.entries).map((entry) => ({
      key: fromBase64(entry.key),
      isFolder: Boolean(entry.folder),
      keys: number(entry.keys),
      modRevision: number(entry.mod_revision),
    })),
    next: fromBase64(response.next),
  };
}

/**
 * @param {Bytes} key  @param {number} wanted  @param {AbortSignal} [signal]
 * @param {number} until the last revision; 0: the newest
 */
export async function readHistory(key, wanted, signal, until = 0) {
  /** @type {Change[]} The newest first. */
  const changes = [];
  for (;;) {
    const response = await call('inspect/history', {
      key: btoa(key), limit: wanted - changes.length,
      before_revision: changes[changes.length - 1]?.modRevision ?? (until && until + 1),
    }, {signal});
    changes.push(...list(response.events).map(({type, kv}, at) =>
      ({...keyValueOf(kv), isDeletion: type === 'DELETE', origin: originOf(response, at)})));
    const hasMore = Boolean(response.more);
    if (!hasMore || changes.length >= wanted) {
      return {changes, hasMore, compactRevision: number(response.compact_revision)};
    }
  }
}
