// Asks before it revokes a lease, and names the keys that go with it.
import {readLease, revokeLease} from '../api/cluster.js';
import {explainUnconfirmed} from '../api/writes.js';
import {counted, leaseId} from '../data/units.js';
import {oneAtATime, openForm, toast} from './dialog.js';
import {h} from './dom.js';
import {keyText, touched} from './parts.js';

const KEYS_NAMED = 8;

/**
 * @param {string} id  @param {import('../data/bytes.js').Bytes[]} keys that the user has seen
 * @returns {Promise<boolean>} false if the lease is gone already
 */
async function revoke(id, keys) {
  // The API has no condition for a revocation, so this check comes just before it.
  const shown = new Set(keys);
  if ((await readLease(id, true)).keys.some((key) => !shown.has(key))) {
    throw new Error('Nothing was revoked. The lease has new keys. Cancel, and start again.');
  }
  return revokeLease(id).then(() => true,
    (error) => !/lease not found/.test(error.message) && explainUnconfirmed(error));
}

/** @param {string} id  @param {() => unknown} onChange */
async function readAndConfirm(id, onChange) {
  const {hasEnded, keys} = await readLease(id, true);
  if (hasEnded) throw new Error('The lease has already expired or been revoked.');
  keys.sort();
  const action = keys.length === 0 ? 'Revoke the lease' :
    `Revoke the lease and delete ${counted(keys.length, 'key')}`;
  await openForm({
    title: `${action}?`,
    body: [
      h('p.subject', {}, `Lease ${leaseId(id)}`),
      keys.length > 0 && touched(keys.slice(0, KEYS_NAMED).map(keyText), keys.length),
      h('p.muted', {}, 'Its owner can no longer renew it, and loses the locks that it holds.'),
    ],
    action,
    isDangerous: true,
    async submit() {
      toast(await revoke(id, keys) ? 'Revoked the lease.' :
        'The lease is gone already. An earlier try may have revoked it.');
      onChange();
    },
  });
}

export const confirmRevoke = oneAtATime(readAndConfirm);
