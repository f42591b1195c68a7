// Makes a range of keys what it was at an earlier revision, by new changes. The rules are those of
// `quoratectl undo` (ctl/browse/undo_command.cc).
import {count, size} from '../data/units.js';
import {readLease} from './cluster.js';
import {ApiError, call} from './gateway.js';
import {mayBeObject} from './objects.js';
import {keyValueOf, readRange} from './reads.js';
import {Conflict, write} from './writes.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('../data/ranges.js').Range} Range */
/** @typedef {import('./reads.js').KeyValue} KeyValue */
/** @typedef {import('./writes.js').Write & {current: Bytes, hasLostLease: boolean}} Step */

// The plan is in the browser's memory.
const KEYS_MAX = 20_000;
const BYTES_MAX = 64_000_000;
// Within the server's default limits.
const BATCH_KEYS_MAX = 128;
const BATCH_BYTES_MAX = 1_000_000;
const READ_KEYS_MAX = 32;
// A browser opens six HTTP/1.1 connections to a server.
const WRITES_IN_FLIGHT_MAX = 6;

/** @param {string} limit */
const tooMuch = (limit) =>
  new Error(`The console restores at most ${limit}. Use “quoratectl undo” for this folder.`);

/** @param {Range} range  @param {number} revision 0: the newest */
async function keysAt(range, revision) {
  const found = await readRange(range, {revision, keys_only: true, limit: KEYS_MAX});
  if (found.hasMore) throw tooMuch(`${count(KEYS_MAX)} keys`);
  const byKey = new Map(found.kvs.map((kv) => [kv.key, kv]));
  return {revision: revision || found.revision, byKey};
}

/** @param {unknown} error */
const isTooLarge = (error) =>
  error instanceof ApiError && /too many op|too large|larger/.test(error.message);

/**
 * If the server refuses a batch, it has done nothing, and each half gets a try of its own.
 * @template T  @param {T[]} batch  @param {(batch: T[]) => Promise<void>} send
 * @param {(error: unknown) => unknown} isRefusal
 */
async function sendInParts(batch, send, isRefusal) {
  try {
    await send(batch);
  } catch (error) {
    if (!isRefusal(error) || batch.length === 1) throw error;
    await sendInParts(batch.slice(0, batch.length >> 1), send, isRefusal);
    await sendInParts(batch.slice(batch.length >> 1), send, isRefusal);
  }
}

/** @param {Bytes[]} keys  @param {number} revision */
async function valuesAt(keys, revision) {
  /** @type {Map<Bytes, KeyValue>} */
  const byKey = new Map();
  let bytes = 0;
  for (let at = 0; at < keys.length; at += READ_KEYS_MAX) {
    await sendInParts(keys.slice(at, at + READ_KEYS_MAX), async (batch) => {
      const success =
        batch.map((key) => ({request_range: {key: btoa(key), revision, serializable: true}}));
      for (const {response_range: found} of (await call('kv/txn', {success})).responses) {
        const kv = keyValueOf(found.kvs[0]);
        byKey.set(kv.key, kv);
        bytes += kv.value.length;
      }
    }, isTooLarge);
    if (bytes > BYTES_MAX) throw tooMuch(size(BYTES_MAX));
  }
  return byKey;
}

/**
 * A key gets its old lease again. If that lease has ended, the step says so, and would leave the
 * key with its present lease, or with none.
 * @param {Range} range  @param {number} revision
 * @returns {Promise<Step[] | null>} a step for each key that differs; null if the range has no key
 *   at either revision
 */
export async function planPutBack(range, revision) {
  const [then, now] = [await keysAt(range, revision), await keysAt(range, 0)];
  if (then.byKey.size + now.byKey.size === 0) return null;
  const changed = [...new Set([...then.byKey.keys(), ...now.byKey.keys()])].sort()
    .filter((key) => then.byKey.get(key)?.modRevision !== now.byKey.get(key)?.modRevision);
  const [old, current] = await Promise.all([then, now].map((state) =>
    valuesAt(changed.filter((key) => state.byKey.has(key)), state.revision)));
  const ended = new Set();
  for (const lease of new Set([...old.values()].map((kv) => kv.lease))) {
    if (lease !== null && (await readLease(lease, false)).hasEnded) ended.add(lease);
  }
  return changed.flatMap((key) => {
    const [was, is] = [old.get(key), current.get(key)];
    const hasLostLease = ended.has(was?.lease);
    const lease = (hasLostLease ? is : was)?.lease ?? null;
    if (was && is && was.value === is.value && lease === is.lease) return [];
    return {key, seenRevision: is?.modRevision ?? 0, value: was?.value ?? null, lease,
      keepsLease: lease !== null && lease === is?.lease, current: is?.value ?? '', hasLostLease};
  });
}

/**
 * Such a step needs a revision of its own (ctl/v3/client/kube_objects.h).
 * @param {Step} step
 */
const changesObject = ({key, value, current}) =>
  key.startsWith('/registry/') || mayBeObject(value ?? '') || mayBeObject(current);

/** @param {Step[]} steps  @returns {Step[][]} one batch for each transaction */
export function batchesOf(steps) {
  /** @type {Step[][]} */
  const batches = [];
  let bytes = Infinity;
  for (const step of steps.filter((each) => !changesObject(each))) {
    const more = 2 * step.key.length + (step.value?.length ?? 0);
    if (bytes + more > BATCH_BYTES_MAX || batches[batches.length - 1].length === BATCH_KEYS_MAX) {
      batches.push([]);
      bytes = 0;
    }
    batches[batches.length - 1].push(step);
    bytes += more;
  }
  return [...batches, ...steps.filter(changesObject).map((step) => [step])];
}

/** @param {unknown} error  @returns {string | null} why a key was left; null for other errors */
function reasonOf(error) {
  if (error instanceof Conflict) {
    return error.isRetry ? 'it has changed, perhaps after an earlier try restored it' :
      'it has changed in the meantime';
  }
  if (!(error instanceof ApiError)) return null;
  if (error.isDenied) return 'your roles do not allow it, or a key of its lease';
  if (/lease not found/.test(error.message)) return 'its lease has expired in the meantime';
  return isTooLarge(error) ? 'its value is too large for a transaction' : null;
}

/**
 * Leaves a key that the server refuses, and goes on with the others.
 * @param {Step[]} steps
 * @param {(steps: Step[], reason: string | null) => void} report each step once; without a
 *   reason, the steps are written. No report follows an error.
 */
export async function putBack(steps, report) {
  /** @param {Step[]} batch */
  const send = (batch) =>
    sendInParts(batch, (part) => write(part).then(() => report(part, null), (error) => {
      if (part.length > 1 || reasonOf(error) === null) throw error;
      report(part, reasonOf(error));
    }), reasonOf);
  const batches = batchesOf(steps);
  while (batches.length > 0) {
    const together = batches.splice(0, changesObject(batches[0][0]) ? WRITES_IN_FLIGHT_MAX : 1);
    for (const result of await Promise.allSettled(together.map(send))) {
      if (result.status === 'rejected') throw result.reason;
    }
  }
}
