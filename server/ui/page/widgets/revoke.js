// Asks before it revokes a lease, and names the keys that go with it.
import {readLease, revokeLease} from '../api/cluster.js';
import {explainUnconfirmed} from '../api/writes.js';
import {counted, leaseId} from '../data/units.js';
import {oneAtATime, openForm, toast} from './dialog.js';
import {h} from './dom.js';
import {keyText, touched} from './parts.js';

const KEYS_NAMED = 8;
const HAS_ENDED = 'The lease has already expired or been revoked.';

/**
 * @param {string} id  @param {import('../data/bytes.js').Bytes[]} keys that the user has seen
 * @returns {() => Promise<string>} tries to revoke the lease, and resolves with the report
 */
function revoker(id, keys) {
  const shown = new Set(keys);
  let hasTried = false;
  return async () => {
    // The API has no condition for a revocation, so this check comes just before it.
    const lease = await readLease(id, true);
    if (lease.hasEnded && !hasTried) return HAS_ENDED;
    if (lease.keys.some((key) => !shown.has(key))) {
      throw new Error('Nothing was revoked. The lease has new keys. Cancel, and start again.');
    }
    hasTried = true;
    return revokeLease(id).then(() => 'Revoked the lease.', (error) => {
      if (!/lease not found/.test(error.message)) explainUnconfirmed(error);
      return 'The lease is gone already. An earlier try may have revoked it.';
    });
  };
}

/** @param {string} id  @param {() => unknown} onChange */
async function readAndConfirm(id, onChange) {
  const {hasEnded, keys} = await readLease(id, true);
  if (hasEnded) throw new Error(HAS_ENDED);
  keys.sort();
  const revoke = revoker(id, keys);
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
      toast(await revoke());
      onChange();
    },
  });
}

export const confirmRevoke = oneAtATime(readAndConfirm);
