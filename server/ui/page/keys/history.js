// The changes of a key, the newest first, each with its difference from the one before.
import {circumstances} from '../api/follow.js';
import {decodedDiff, mayBeObject} from '../api/objects.js';
import {readHistory} from '../api/reads.js';
import {mayChange} from '../api/rights.js';
import {diff} from '../data/diff.js';
import {keyRange} from '../data/ranges.js';
import {linkTo} from '../data/route.js';
import {count, size} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {
  authorText, badge, button, emptyState, errorState, loading, timeText,
} from '../widgets/parts.js';
import {difference} from './difference.js';
import {changeButton} from './heading.js';
import {confirmPutBack} from './put_back.js';

/** @typedef {import('../api/reads.js').Change} Change */
/** @typedef {import('../data/diff.js').Line} Line */

const PAGE_CHANGES = 10;
// Larger values are compared only when the user asks.
const UNASKED_BYTES_MAX = 100_000;

export class History {
  element = h('div.history-list');
  /** @type {Awaited<ReturnType<typeof readHistory>> | null} */
  found = null;
  /** @type {Map<number, {lines: Line[] | null}>} by revision; null: on its way */
  diffs = new Map();
  /** @type {number | undefined} The key's mod revision now, if it exists. */
  current;
  /** The revision of the key's newest change, which may be its deletion; 0 if it has none. */
  newest = 0;
  wanted = PAGE_CHANGES;
  readFor = 0;  // what `wanted` was at the last read
  readUnder = '';  // the circumstances() of the last read
  /** @type {unknown} */
  error = null;

  /**
   * @param {import('../data/bytes.js').Bytes} key
   * @param {number} until the revision of the newest change that is shown; 0: no limit
   * @param {() => unknown} onChange  @param {AbortSignal} signal
   */
  constructor(key, until, onChange, signal) {
    this.key = key;
    this.until = until;
    this.onChange = onChange;
    this.signal = signal;
    this.draw();
  }

  /** Reads nothing if the newest change is shown already. */
  async refresh() {
    const {wanted, current, until} = this;
    const now = circumstances();
    const isValid = wanted === this.readFor && now === this.readUnder && !this.error;
    const shown = isValid ? this.found?.changes[0] : undefined;
    try {
      this.newest =
        current ?? (await readHistory(this.key, 1, this.signal)).changes[0]?.modRevision ?? 0;
      if (shown && [this.newest, until].includes(shown.modRevision)) {
        this.draw();
        return true;
      }
      // The last change that is shown needs the one before it.
      const found = await readHistory(this.key, wanted + 1, this.signal, until);
      if (wanted !== this.wanted) return true;
      const revisions = new Set(
        now === this.readUnder ? found.changes.map((change) => change.modRevision) : []);
      this.diffs = new Map([...this.diffs].filter(([revision]) => revisions.has(revision)));
      Object.assign(this, {found, readFor: wanted, readUnder: now, error: null});
    } catch (error) {
      this.error = error;
    }
    this.draw();
    return !this.error;
  }

  /** @param {number} revision  @param {string} old  @param {string} value */
  async compare(revision, old, value) {
    const known = {lines: mayBeObject(value) ? null : diff(old, value)};
    this.diffs.set(revision, known);
    if (known.lines) return;
    known.lines = await decodedDiff(old, value);
    this.draw();
  }

  /** @param {Change} change  @param {Change | undefined} before */
  differenceOf({modRevision, value, version}, before) {
    const old = version > 1 ? before?.value ?? '' : '';
    const compare = () => this.compare(modRevision, old, value);
    if (!this.diffs.has(modRevision) && old.length + value.length <= UNASKED_BYTES_MAX) compare();
    const known = this.diffs.get(modRevision);
    if (!known) {
      return button('Show the difference', () => {
        compare();
        this.draw();
      });
    }
    if (!known.lines) return h('p.muted', {role: 'status'}, 'Decoding…');
    if (known.lines.length === 0) {
      return h('p.muted', {}, value === '' ? 'The value is empty.' : 'The value stayed the same.');
    }
    return difference(known.lines);
  }

  /** @param {Change} change  @param {number} at  @param {Change[]} all */
  item(change, at, all) {
    const {modRevision, isDeletion, version, value, origin} = change;
    const [what, level] = isDeletion ? ['Deleted', 'bad'] : version === 1 ? ['Created', 'good'] :
      [all[at + 1] ? 'Changed' : 'Oldest value', ''];
    // The oldest value outlasts the compaction of its revision, and can be read until it changed.
    const readableAt = at > 0 ? all[at - 1].modRevision - 1 : this.found?.compactRevision ?? 0;
    const putBack = () => confirmPutBack('key', this.key, modRevision, this.onChange,
      Math.max(modRevision, readableAt));
    const isCurrent = this.until ? modRevision === this.current : at === 0;
    return h('li', {'data-id': `${modRevision} ${version}`},
      h('div.change', {}, h('strong', {}, `Revision ${count(modRevision)}`), badge(what, level),
        h('span.muted.grow', {}, timeText(origin.time), ' · ', authorText(origin),
          !isDeletion && ` · ${size(value.length)}`),
        !isDeletion && (isCurrent ? badge('Current', 'accent') :
          changeButton('Restore', 'undo', mayChange(keyRange(this.key)), putBack))),
      !isDeletion && this.differenceOf(change, all[at + 1]));
  }

  body() {
    if (!this.found) return this.error ? errorState(this.error, () => this.refresh()) : loading();
    const {changes, compactRevision} = this.found;
    const compacted = compactRevision > 0 && changes[changes.length - 1]?.version !== 1 &&
      h('p.muted', {}, `The history before revision ${count(compactRevision)} is compacted.`);
    const newest = this.until > 0 && this.newest > this.until &&
      h('p.muted.later', {}, `Changes after revision ${count(this.until)} are not shown. `,
        h('a', {href: linkTo({view: 'keys', key: this.key, tab: 'history'})}, 'Show the newest'));
    if (changes.length === 0) {
      const title = `This key has no history${newest ? ' up to that revision' : ''}`;
      return emptyState('undo', title, compacted, newest);
    }
    const {readFor} = this;
    const older = () => Object.assign(this, {wanted: readFor + PAGE_CHANGES}).refresh();
    const end = changes.length > readFor ? button('Show older changes', older) : compacted;
    return [
      newest,
      h('ol', {}, changes.slice(0, readFor).map((each, at) => this.item(each, at, changes))),
      this.error ? errorState(this.error, () => this.refresh()) : end,
    ];
  }

  draw() {
    show(this.element, this.body());
  }
}
