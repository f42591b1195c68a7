// Asks before it puts a key or a folder back to an earlier revision.
import {readOverview} from '../api/cluster.js';
import {decodedDiff} from '../api/objects.js';
import {pulse} from '../api/pulse.js';
import {batchesOf, planPutBack, putBack} from '../api/put_back.js';
import {readOrigins, revisionAt} from '../api/times.js';
import {keyRange, prefixRange} from '../data/ranges.js';
import {parseTime, printTime} from '../data/times.js';
import {count, counted} from '../data/units.js';
import {inform, oneAtATime, openForm, toast} from '../widgets/dialog.js';
import {h, show} from '../widgets/dom.js';
import {PLAIN, badge, field, keyText, notice, touched} from '../widgets/parts.js';
import {confirm} from './confirm.js';
import {difference} from './difference.js';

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

/**
 * @param {'key' | 'folder'} kind  @param {Step[]} steps  @param {string} goal
 * @param {import('../data/diff.js').Line[]} lines that change in a single key
 */
function detailsOf(kind, steps, goal, lines) {
  if (steps.length === 0) return null;
  const transactions = batchesOf(steps).length;
  const forEver = steps.filter((step) => step.hasLostLease && step.lease === null).length;
  return [
    h('p', {}, `Going back to ${goal} ${summaryOf(steps)}.`),
    lines.length > 0 && difference(lines),
    kind === 'folder' && touched(steps.slice(0, KEYS_NAMED)
      .map((step) => [badge(...effectOf(step)), keyText(step.key)]), steps.length),
    forEver > 0 && notice({level: 'warning', title: `${counted(forEver, 'key')} will never expire`,
      advice: 'A lock then stays taken until somebody deletes it.'}),
    transactions > 1 && notice({level: 'warning', title: `This takes ${transactions} transactions`,
      advice: 'Other clients see the states in between.'}),
  ];
}

/** @param {Step[]} skipped */
const skipsOf = (skipped) => h('div.stack.skipped', {},
  notice({level: 'warning', title: `${counted(skipped.length, 'key')} skipped: lease expired`,
    advice: 'A lock or a registration would otherwise stay forever.'}),
  touched(skipped.map(({key}) => [badge('Skip', 'warning'), keyText(key)])));

/** @param {number} done  @param {{key: Bytes, reason: string}[]} left */
function reportResult(done, left) {
  const sum = `Restored ${counted(done, 'key')}.`;
  if (left.length === 0) return toast(sum);
  inform(`${counted(left.length, 'key')} not restored`, [h('p', {}, sum),
    touched(left.map(({key, reason}) =>
      [keyText(key), h('span.reason.muted', {}, ` (${reason})`)]))]);
}

/**
 * @param {'key' | 'folder'} kind  @param {Bytes} path  @param {number} revision
 * @param {() => unknown} onChange
 * @param {number} readAt a later revision with the same state, since `revision` may be compacted
 */
async function planAndConfirm(kind, path, revision, onChange, readAt = revision) {
  const plan = await planPutBack(kind === 'key' ? keyRange(path) : prefixRange(path), readAt);
  const time = (await readOrigins([revision]))[0]?.time;
  const goal = `revision ${count(revision)}${time ? ` of ${printTime(time)}` : ''}`;
  // People paste the time or the revision of a mistake, but that state includes the mistake.
  const advice = kind === 'key' ? '' :
    ' To take back a change, name the revision or the second before it.';
  if (!plan) throw new Error(`No key is here, now or at ${goal}.${advice}`);
  if (plan.length === 0) throw new Error(`Nothing differs from ${goal}.${advice}`);
  const lines = kind === 'key' ? await decodedDiff(plan[0].current, plan[0].value ?? '') : [];
  const lost = plan.filter((step) => step.hasLostLease);
  const alsoLost = h('input', {type: 'checkbox'});
  const chosen = () => plan.filter((step) => alsoLost.checked || !step.hasLostLease);
  const details = h('div.stack');
  const progress = h('p.muted', {role: 'status'});
  const draw = () => show(details, detailsOf(kind, chosen(), goal, lines),
    lost.length > 0 && !alsoLost.checked && skipsOf(lost));
  alsoLost.onchange = draw;
  draw();

  let done = 0;
  /** @type {{key: Bytes, reason: string}[]} */
  const left = [];
  /** @type {Set<Step>} */
  const reported = new Set();
  const isDone = await confirm({
    verb: 'Restore', keys: () => chosen().length, path,
    details: [details, lost.length > 0 &&
      h('label.check', {}, alsoLost, 'Also restore keys whose lease has expired'), progress],
    async run() {
      // After an error, the next attempt goes on with the steps that have no report.
      alsoLost.disabled = true;
      const steps = chosen();
      await putBack(steps.filter((step) => !reported.has(step)), (part, reason) => {
        for (const step of part) reported.add(step);
        if (reason === null) done += part.length;
        else left.push({key: part[0].key, reason});
        show(progress, `${count(done)} of ${counted(steps.length, 'key')} are back.`);
      }).finally(onChange);
    },
  });
  const reason = 'its lease has expired';
  if (!alsoLost.checked) left.push(...lost.map(({key}) => ({key, reason})));
  if (isDone) reportResult(done, left);
  return isDone;
}

export const confirmPutBack = oneAtATime(planAndConfirm);

/** @param {string} typed a revision or a time */
async function revisionOf(typed) {
  // The times of revisions are those of the member's clock.
  const {time: now, revision: newest} = await readOverview();
  const time = parseTime(typed, now);
  // A number that is not a revision of this store may be Unix seconds.
  const digits = typed.replace(/[\s,]/g, '');
  if (/^[1-9]\d{0,14}$/.test(digits) && (time === null || Number(digits) <= newest)) {
    return Number(digits);
  }
  if (time !== null && time > now) throw new Error(`${printTime(time)} is in the future.`);
  if (time !== null) return revisionAt(time);
  throw new Error(`Enter a revision, or a time such as “10 minutes ago” or “${printTime(now)}”.`);
}

/** @param {Bytes} folder  @param {() => unknown} onChange */
export function askForRevision(folder, onChange) {
  const {compactRevision = 0, revision = 1, time = 0} = pulse.overview ?? {};
  const input = h('input', {name: 'revision', autofocus: true, ...PLAIN,
    placeholder: `${revision}, or 10 minutes ago, or ${printTime(time)}`});
  return openForm({
    title: 'Restore a folder',
    body: [
      h('p.subject', {}, folder === '' ? 'All keys' : keyText(folder)),
      field('To a revision or a time', input, `The history reaches from revision ${
        count(Math.max(1, compactRevision))} to ${count(revision)}.`),
    ],
    action: 'Review',
    submit: async () => planAndConfirm('folder', folder, await revisionOf(input.value), onChange),
  });
}
