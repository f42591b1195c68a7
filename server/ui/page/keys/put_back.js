// Asks before it puts a key or a folder back to an earlier revision.
import {pulse} from '../api/pulse.js';
import {batchesOf, planPutBack, putBack} from '../api/put_back.js';
import {Conflict} from '../api/writes.js';
import {diff} from '../data/diff.js';
import {keyRange, prefixRange} from '../data/ranges.js';
import {count, counted} from '../data/units.js';
import {openForm, toast} from '../widgets/dialog.js';
import {h, show} from '../widgets/dom.js';
import {badge, field, keyText, messageOf, notice} from '../widgets/parts.js';
import {confirm} from './confirm.js';
import {FIRST_LINES, difference} from './difference.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('../api/put_back.js').Step} Step */

const KEYS_NAMED = 8;

/** @param {Step} step  @returns {[string, string]} what happens to the key, and its colour */
const effectOf = ({value, seenRevision}) =>
  (value === null ? ['Delete', 'bad'] : seenRevision === 0 ? ['Create', 'good'] : ['Change', '']);

/** @param {Step[]} steps */
function summaryOf(steps) {
  const effects = steps.map((step) => effectOf(step)[0]);
  const counts = ['Create', 'Change', 'Delete'].flatMap((effect) => {
    const keys = effects.filter((each) => each === effect).length;
    return keys === 0 ? [] : `${effect.toLowerCase()}s ${counted(keys, 'key')}`;
  });
  return new Intl.ListFormat('en').format(counts);
}

/** @param {'key' | 'folder'} kind  @param {Step[]} steps  @param {number} revision */
function detailsOf(kind, steps, revision) {
  const transactions = batchesOf(steps).length;
  const withoutLease = steps.filter((step) => step.hasLostLease).length;
  const lines = kind === 'key' ? diff(steps[0].current, steps[0].value ?? '') : [];
  return [
    h('p', {}, `Going back to revision ${count(revision)} ${summaryOf(steps)}.`),
    lines.length > 0 && difference(lines, FIRST_LINES),
    kind === 'folder' && h('ul.touched', {},
      steps.slice(0, KEYS_NAMED).map((step) =>
        h('li', {}, badge(...effectOf(step)), keyText(step.key))),
      steps.length > KEYS_NAMED &&
        h('li.muted', {}, `and ${count(steps.length - KEYS_NAMED)} more`)),
    withoutLease > 0 && notice({level: 'warning',
      title: `${counted(withoutLease, 'key')} will not expire`, advice: 'The lease has ended.'}),
    transactions > 1 && notice({level: 'warning', title: `This takes ${transactions} transactions`,
      advice: 'Other clients see the states in between.'}),
  ];
}

/**
 * @param {'key' | 'folder'} kind  @param {Bytes} path  @param {number} revision
 * @param {() => unknown} onChange
 */
async function planAndConfirm(kind, path, revision, onChange) {
  const steps = await planPutBack(kind === 'key' ? keyRange(path) : prefixRange(path), revision);
  if (steps.length === 0) throw new Error(`Nothing differs from revision ${count(revision)}.`);
  const progress = h('p.muted', {role: 'status'});
  let done = 0;
  return confirm({
    verb: 'Put back', keys: steps.length, path,
    details: [...detailsOf(kind, steps, revision), progress],
    async run() {
      try {
        await putBack(steps.slice(done), (keys) => {
          done += keys;
          show(progress, `${count(done)} of ${counted(steps.length, 'key')} are back.`);
        });
      } catch (error) {
        if (!(error instanceof Conflict)) throw error;
        throw new Error('A key has changed in the meantime. Cancel, and begin again.');
      } finally {
        onChange();
      }
      toast(`Put back ${counted(done, 'key')}.`);
    },
  });
}

/** @type {typeof planAndConfirm} */
export const confirmPutBack = (...all) => planAndConfirm(...all).catch((error) => {
  toast(messageOf(error));
  return false;
});

/** @param {Bytes} folder  @param {() => unknown} onChange */
export function askForRevision(folder, onChange) {
  const {compactRevision = 0, revision = 1} = pulse.overview ?? {};
  const input = h('input', {name: 'revision', inputmode: 'numeric', autocomplete: 'off',
    autofocus: true});
  return openForm({
    title: 'Put back a folder',
    body: [
      h('p.subject', {}, folder === '' ? 'All keys' : keyText(folder)),
      field('To revision', input, `The history reaches from revision ${
        count(Math.max(1, compactRevision))} to ${count(revision)}.`),
    ],
    action: 'Review',
    submit() {
      const digits = input.value.replace(/[\s,]/g, '');
      if (!/^[1-9]\d{0,14}$/.test(digits)) throw new Error('Write the number of a revision.');
      return planAndConfirm('folder', folder, Number(digits), onChange);
    },
  });
}
