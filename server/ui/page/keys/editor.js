// The dialogs that create a key and edit one. Neither overwrites a change that the user has not
// seen.
import {decodedDiff} from '../api/objects.js';
import {readRange} from '../api/reads.js';
import {Conflict, create, write} from '../api/writes.js';
import {diff} from '../data/diff.js';
import {parseKey, printKey} from '../data/escapes.js';
import {parseJson} from '../data/json.js';
import {keyRange} from '../data/ranges.js';
import {keyLink} from '../data/route.js';
import {count, duration, parseDuration} from '../data/units.js';
import {openForm, toast} from '../widgets/dialog.js';
import {h, show} from '../widgets/dom.js';
import {PLAIN, field, keyText, notice} from '../widgets/parts.js';
import {confirm} from './confirm.js';
import {difference} from './difference.js';
import {ValueInput} from './value_input.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('../api/reads.js').KeyValue} KeyValue */

/**
 * JSON shows as it was typed, even if it is an object of Kubernetes.
 * @param {Bytes} before  @param {Bytes} after
 */
const preview = async (before, after) => before !== after && difference(
  after.startsWith('{') ? diff(before, after) : await decodedDiff(before, after));

/**
 * Like confirm(). A conflict closes the confirmation, so that the user is back in the editor.
 * @param {Omit<import('./confirm.js').Question, 'run'>} question
 * @param {() => Promise<number | null>} change  @param {string} report
 * @returns {Promise<boolean | Conflict>} false if the user has cancelled
 */
async function confirmWrite(question, change, report) {
  /** @type {Conflict | undefined} */
  let conflict;
  const run = () => change().then((revision) => {
    toast(revision ? report : 'The key has this value already, perhaps from an earlier try.');
  }, (error) => {
    if (!(error instanceof Conflict)) throw error;
    conflict = error;
  });
  const isAgreed = await confirm({...question, run});
  return conflict ?? isAgreed;
}

/** @param {Bytes} folder  @param {() => unknown} onChange */
export function createKey(folder, onChange) {
  const name = h('input.key', {name: 'key', value: printKey(folder), autofocus: true, ...PLAIN});
  const input = new ValueInput('', false);
  const ttl = h('input', {name: 'ttl', placeholder: 'For ever; or 90s, 5m, 2h, 7d', ...PLAIN});
  name.setSelectionRange(name.value.length, name.value.length);
  return openForm({
    title: 'New key',
    body: [field('Key', name), input.element, field('Time to live', ttl)],
    action: 'Review',
    hasUnsavedInput: () => input.isEdited,
    async submit() {
      const [key, {value}] = [parseKey(name.value), input];
      if (key === '') throw new Error('The key needs a name.');
      const seconds = ttl.value.trim() === '' ? 0 : parseDuration(ttl.value);
      const outcome = await confirmWrite({
        verb: 'Create', keys: 1, path: key,
        details: [seconds > 0 && h('p', {}, `The key expires after ${duration(seconds)}.`),
          await preview('', value)],
      }, () => create(key, value, seconds), 'Created 1 key.');
      if (outcome instanceof Conflict) {
        throw new Error(`This key exists already${outcome.isRetry ?
          ', with another value. The earlier try may have created it' : '. Choose another name'}.`);
      }
      if (!outcome) return false;
      location.hash = keyLink(key);
      onChange();
      return true;
    },
  });
}

/** @param {KeyValue} seen  @param {KeyValue | undefined} current */
function consequenceOf(seen, current) {
  if (!current) return seen.lease === null && 'If you save again, your value recreates the key.';
  return current.value === seen.value ? 'Its value is the one that you began with.' :
    'If you save again, your value replaces this change:';
}

/** @param {KeyValue} seen  @param {KeyValue | undefined} current  @param {Conflict} conflict */
const conflictOf = async (seen, current, {isRetry}) => [
  notice({
    level: 'warning',
    title: current ?
      `The key has changed at revision ${count(current.modRevision)}, while you edited` :
      'The key was deleted while you edited',
    advice: [isRetry ? 'The earlier try may have worked before that. ' : 'Nothing was saved. ',
      consequenceOf(seen, current)],
  }),
  current && await preview(seen.value, current.value),
];

/** @param {KeyValue} kv  @param {() => unknown} onChange */
export function editKey(kv, onChange) {
  const {key} = kv;
  const input = new ValueInput(kv.value, true);
  const conflict = h('div.stack.conflict', {role: 'alert'});
  /** @type {KeyValue | undefined} The state of the key that the user knows. */
  let seen = kv;
  return openForm({
    title: 'Edit a key',
    body: [h('p.subject', {}, keyText(key)), conflict, input.element],
    action: 'Review',
    hasUnsavedInput: () => input.isEdited,
    async submit() {
      const {value} = input;
      const {value: old = '', modRevision = 0, lease = null} = seen ?? {};
      if (seen && value === old) throw new Error('The key has this value already.');
      // Such a key is a lock or a registration, which must not stay for ever.
      if (!seen && kv.lease !== null) {
        throw new Error('The key had a lease. Saved again, it would never expire. ' +
          'If you want that, copy the value, and use “New key”.');
      }
      const outcome = await confirmWrite({
        verb: seen ? 'Change' : 'Create', keys: 1, path: key,
        // A long difference would push what follows it out of sight.
        details: [lease !== null && h('p', {}, 'The key keeps its lease.'),
          parseJson(old) && !parseJson(value) && notice({level: 'warning',
            title: 'The new value is not JSON', advice: 'The old one was.'}),
          await preview(old, value)],
      }, () => write([{key, seenRevision: modRevision, value, lease, keepsLease: lease !== null}]),
      'Saved 1 key.');
      if (outcome instanceof Conflict) {
        // The user knows the new state only once it is shown.
        const [current] = (await readRange(keyRange(key), {})).kvs;
        show(conflict, await conflictOf(kv, current, outcome));
        conflict.scrollIntoView();
        seen = current;
      }
      if (outcome !== true) return false;
      onChange();
      return true;
    },
  });
}
