// Makes a range of keys what it was at an earlier revision, by new changes.
import {count, size} from '../data/units.js';
import {readLease} from './cluster.js';
import {ApiError, call} from './gateway.js';
import {keyValueOf, readRange} from './reads.js';
import {write} from './writes.js';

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

/** @param {string} limit */
const tooMuch = (limit) =>
  new Error(`The console puts back at most ${limit}. Use “quoratectl undo” for this folder.`);

/** @param {Range} range  @param {number} revision 0: the newest */
async function keysAt(range, revision) {
  const found = await readRange(range, {revision, keys_only: true, limit: KEYS_MAX});
  if (found.hasMore) throw tooMuch(`${count(KEYS_MAX)} keys`);
  const byKey = new Map(found.kvs.map((kv) => [kv.key, kv]));
  return {revision: revision || found.revision, byKey};
}

/**
 * Halves the batches if the server's limits are lower than the defaults.
 * @template T  @param {T[]} batch  @param {(batch: T[]) => Promise<void>} send
 */
async function sendInParts(batch, send) {
  try {
    await send(batch);
  } catch (error) {
    const isTooLarge =
      error instanceof ApiError && /too many op|too large|larger/.test(error.message);
    if (!isTooLarge || batch.length === 1) throw error;
    await sendInParts(batch.slice(0, batch.length >> 1), send);
    await sendInParts(batch.slice(batch.length >> 1), send);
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
    });
    if (bytes > BYTES_MAX) throw tooMuch(size(BYTES_MAX));
  }
  return byKey;
}

/**
 * A key gets its old lease again, if that lease has not ended.
 * @param {Range} range  @param {number} revision
 * @returns {Promise<Step[]>} a step for each key that differs
 */
export async function planPutBack(range, revision) {
  const [then, now] = [await keysAt(range, revision), await keysAt(range, 0)];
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
    const lease = hasLostLease ? null : was?.lease ?? null;
    if (was && is && was.value === is.value && (hasLostLease || lease === is.lease)) return [];
    return {key, seenRevision: is?.modRevision ?? 0, value: was?.value ?? null, lease,
      current: is?.value ?? '', hasLostLease};
  });
}

/** @param {Step[]} steps  @returns {Step[][]} one batch for each transaction */
export function batchesOf(steps) {
  /** @type {Step[][]} */
  const batches = [];
  let bytes = Infinity;
  for (const step of steps) {
    const more = 2 * step.key.length + (step.value?.length ?? 0);
    if (bytes + more > BATCH_BYTES_MAX || batches[batches.length - 1].length === BATCH_KEYS_MAX) {
      batches.push([]);
      bytes = 0;
    }
    batches[batches.length - 1].push(step);
    bytes += more;
  }
  return batches;
}

/** @param {Step[]} steps  @param {(keys: number) => void} onWritten after each transaction */
export async function putBack(steps, onWritten) {
  for (const batch of batchesOf(steps)) {
    await sendInParts(batch, async (part) => {
      await write(part);
      onWritten(part.length);
    });
  }
}
