// Deletes a key or a folder, and then offers to put it back.
import {readHistory, readRange} from '../api/reads.js';
import {Conflict, deleteRange, write} from '../api/writes.js';
import {prefixRange} from '../data/ranges.js';
import {count, counted} from '../data/units.js';
import {oneAtATime, toast} from '../widgets/dialog.js';
import {h} from '../widgets/dom.js';
import {button, keyText, touched} from '../widgets/parts.js';
import {confirm} from './confirm.js';
import {confirmPutBack} from './put_back.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */

const KEYS_NAMED = 5;

const consolation = () => h('p.muted', {}, 'You can restore keys until the history is compacted.');

/** @param {Bytes[]} keys  @returns {Promise<number>} the revision of their last deletion, or 0 */
async function lastDeletionOf(keys) {
  const histories = await Promise.all(keys.map((key) => readHistory(key, 1)));
  return Math.max(0, ...histories.map(({changes: [newest]}) =>
    (newest?.isDeletion ? newest.modRevision : 0)));
}

/**
 * @param {'key' | 'folder'} kind  @param {Bytes} path  @param {Bytes[]} named keys of the path
 * @param {{deleted: number, revision: number}} deletion  @param {() => unknown} onChange
 */
async function report(kind, path, named, {deleted, revision}, onChange) {
  if (deleted === 0) revision = await lastDeletionOf(named);
  toast(deleted > 0 ? `Deleted ${counted(deleted, 'key')} at revision ${count(revision)}.` :
    `The ${kind} is deleted already, perhaps by an earlier try.`,
  revision > 0 &&
    button('Restore', () => confirmPutBack(kind, path, revision - 1, onChange), {class: 'small'}));
  onChange();
}

/** @param {string} advice  @returns {(error: unknown) => never} */
const onConflict = (advice) => (error) => {
  if (!(error instanceof Conflict)) throw error;
  throw new Error(
    `${error.isRetry ? 'The earlier try may have worked.' : 'Nothing was deleted.'} ${advice}`);
};

/** @param {import('../api/reads.js').KeyValue} kv  @param {() => unknown} onChange */
export const deleteKey = ({key, modRevision}, onChange) => confirm({
  verb: 'Delete', keys: 1, path: key, details: consolation(),
  async run() {
    const revision = await write([{key, seenRevision: modRevision, value: null, lease: null}])
      .catch(onConflict('The key has changed in the meantime. Cancel, and look at it again.'));
    await report('key', key, [key], {deleted: revision ? 1 : 0, revision: revision ?? 0}, onChange);
  },
});

/** @param {Bytes} folder  @param {() => unknown} onChange */
async function countAndConfirm(folder, onChange) {
  const range = prefixRange(folder);
  const found = await readRange(range, {keys_only: true, limit: KEYS_NAMED});
  const named = found.kvs.map(({key}) => key);
  await confirm({
    verb: 'Delete', keys: found.count, path: folder,
    details: [touched(named.map(keyText), found.count), consolation()],
    async run() {
      const deletion = await deleteRange(range, found.revision).catch(onConflict(
        `The folder has new keys since revision ${count(found.revision)}. ` +
        'Cancel, and start again for a new count.'));
      await report('folder', folder, named, deletion, onChange);
    },
  });
}

export const deleteFolder = oneAtATime(countAndConfirm);
