// The details of a key: its revisions and lease, and its value or its history.
import {readLease} from '../api/cluster.js';
import {circumstances} from '../api/follow.js';
import {ApiError} from '../api/gateway.js';
import {pulse} from '../api/pulse.js';
import {readRange} from '../api/reads.js';
import {mayChange, mayWrite, refreshRights} from '../api/rights.js';
import {readOrigins} from '../api/times.js';
import {keyRange} from '../data/ranges.js';
import {linkTo} from '../data/route.js';
import {count, duration, leaseId, size} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {
  authorText, button, emptyState, errorState, facts, loading, timeText,
} from '../widgets/parts.js';
import {confirmRevoke} from '../widgets/revoke.js';
import {deleteKey} from './delete.js';
import {editKey} from './editor.js';
import {changeButton, heading} from './heading.js';
import {History} from './history.js';
import {ValueView} from './value.js';

const LEASE_FRESH_MS = 3000;

export class KeyPanel {
  head = h('div');
  body = h('div.panel-body');
  element = h('div.panel', {}, this.head, this.body);
  value = new ValueView();
  /** @type {import('../api/reads.js').KeyValue | null | undefined} null: the key does not exist */
  kv;
  /** @type {import('../api/cluster.js').Lease | null} */
  lease = null;
  leaseReadAtMs = -Infinity;
  /** @type {import('../api/times.js').Origin | undefined} Of the mod revision. */
  origin;
  /** @type {unknown} */
  error = null;
  reading = Promise.resolve(true);
  /** The circumstances() under which `kv` was read. */
  readUnder = '';

  /**
   * @param {import('../data/bytes.js').Bytes} key  @param {string} tab
   * @param {number} until the revision at which the history begins; 0: the newest
   * @param {() => unknown} onChange after the user has changed the key  @param {AbortSignal} signal
   */
  constructor(key, tab, until, onChange, signal) {
    this.key = key;
    this.tab = tab;
    this.onChange = onChange;
    this.signal = signal;
    this.history = new History(key, until, onChange, signal);
    pulse.events.addEventListener('beat', () => this.kv?.lease && this.countDown(), {signal});
    this.draw();
  }

  /** @param {string} tab */
  showTab(tab) {
    this.tab = tab;
    this.draw();
    this.refresh();
  }

  /** Readings take turns, so an old response never replaces a newer one. */
  refresh() {
    return (this.reading = this.reading.then(() => this.read()));
  }

  async read() {
    /** @param {object} fields */
    const get = async (fields) =>
      (await readRange(keyRange(this.key), fields, this.signal)).kvs[0] ?? null;
    try {
      await refreshRights();
      const now = circumstances();
      const isSame = this.kv && now === this.readUnder &&
        this.kv.modRevision === (await get({keys_only: true}))?.modRevision;
      const kv = isSame ? this.kv : await get({});
      if (kv && !(isSame && this.origin?.time)) {
        [this.origin] = await readOrigins([kv.modRevision], this.signal);
      }
      this.kv = kv;
      this.readUnder = now;
      this.error = null;
      if (this.kv?.lease) this.countDown();
    } catch (error) {
      this.error = error;
      if (error instanceof ApiError && error.isDenied) this.kv = undefined;
    }
    this.draw();
    if (this.error) return false;
    this.history.current = this.kv?.modRevision;
    return this.tab !== 'history' || this.history.refresh();
  }

  async countDown() {
    if (this.kv?.lease && performance.now() - this.leaseReadAtMs > LEASE_FRESH_MS) {
      this.leaseReadAtMs = performance.now();
      this.lease = await readLease(this.kv.lease, false, this.signal).catch(() => null);
    }
    this.drawHead();
  }

  /** @param {string} id */
  leaseText(id) {
    const left = this.lease?.id === id && (this.lease.endsAtMs - performance.now()) / 1000;
    return [left !== false && `${duration(Math.ceil(left))} left`, h('code.muted', {}, leaseId(id)),
      mayWrite(keyRange(this.key)) &&
        button('Revoke', () => confirmRevoke(id, this.onChange), {class: 'link'})];
  }

  drawHead() {
    const {key, kv, onChange} = this;
    const isAllowed = mayChange(keyRange(key));
    /** @param {string} label  @param {string} [tab] */
    const tabLink = (label, tab) => h('a', {href: linkTo({view: 'keys', key, tab}),
      'aria-current': (tab === 'history') === (this.tab === 'history') && 'page'}, label);
    show(this.head,
      heading('key', key, kv && [
        changeButton('Edit', 'edit', isAllowed, () => editKey(kv, onChange)),
        changeButton('Delete', 'delete', isAllowed, () => deleteKey(kv, onChange)),
      ]),
      kv ? facts([
        ['Size', size(kv.value.length)],
        ['Version', count(kv.version)],
        this.origin !== undefined && ['Modified', timeText(this.origin.time)],
        this.origin !== undefined && ['By', authorText(this.origin)],
        ['Mod revision', count(kv.modRevision)],
        ['Create revision', count(kv.createRevision)],
        kv.lease !== null && ['Lease', this.leaseText(kv.lease)],
      ]) : h('dl'),
      kv !== undefined &&
        h('nav.tabs', {'aria-label': 'Details'}, tabLink('Value'), tabLink('History', 'history')));
  }

  content() {
    if (this.kv === undefined) {
      return this.error ? errorState(this.error, () => this.refresh()) : loading();
    }
    if (this.tab === 'history') return this.history.element;
    if (this.kv) return this.value.of(this.kv);
    return emptyState('key', 'This key does not exist', h('p', {}, 'If it was deleted, ',
      h('a', {href: linkTo({view: 'keys', key: this.key, tab: 'history'})}, 'its history'),
      ' can put it back.'));
  }

  draw() {
    this.drawHead();
    const content = this.content();
    const shown = this.body.firstChild;
    if (content !== shown && !content.isEqualNode(shown)) this.body.replaceChildren(content);
  }
}
