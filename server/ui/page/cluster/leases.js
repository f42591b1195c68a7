// The leases, a page at a time, with their time left and their keys.
import {listLeases, readLease} from '../api/cluster.js';
import {ApiError, forgetRefusals} from '../api/gateway.js';
import {repeat} from '../api/pace.js';
import {pulse} from '../api/pulse.js';
import {mayWrite, refreshRights} from '../api/rights.js';
import {keyRange} from '../data/ranges.js';
import {keyLink} from '../data/route.js';
import {count, counted, duration, leaseId} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {
  button, cardHead, emptyState, errorState, iconButton, keyText, loading, pager, withinPages,
} from '../widgets/parts.js';
import {confirmRevoke} from '../widgets/revoke.js';

/** @typedef {import('../api/cluster.js').Lease & {hasOldKeys?: boolean}} Lease */

const PAGE_LEASES = 5;
const REFRESH_MS = 3000;
// The API has no pages. So a longer list of leases, or of a lease's keys, is read less often.
const LIVE_ITEMS_MAX = 2000;
// The rest after a list of keys has not arrived in time, and the longest one after a refusal.
const LONG_REST_MS = 60_000;
// And more leases than this are read only when the user asks.
const UNASKED_LEASES_MAX = 50_000;

const stateOfStore = () => `${pulse.restarts} ${pulse.overview?.revision}`;

/** @param {Lease} lease  @param {() => unknown} onRevoked */
function leaseRow({id, granted, endsAtMs, keys, hasOldKeys}, onRevoked) {
  const left = Math.max(0, (endsAtMs - performance.now()) / 1000);
  return h('li', {'data-id': id},
    h('span.lease-keys', {}, keys.length === 0 ?
      h('span.muted', {}, hasOldKeys ? 'Keys unknown' : 'No keys') :
      h('a', {href: keyLink(keys[0])}, keyText(keys[0])),
    keys.length > 1 && h('small.muted', {}, `+${count(keys.length - 1)}`),
    keys.length > 0 && hasOldKeys && h('small.muted', {}, 'may be old')),
    h('span', {}, duration(Math.ceil(left)), h('span.muted', {}, ` of ${duration(granted)}`)),
    h('code.muted', {}, leaseId(id)),
    h('span.meter', {}, h('span', {style: {width: `${Math.min(100, 100 * left / granted)}%`}})),
    iconButton('delete', `Revoke the lease ${leaseId(id)}`, () => confirmRevoke(id, onRevoked),
      !keys.every((key) => mayWrite(keyRange(key)))));
}

export class LeasesCard {
  element = h('section.card.leases');
  /** @type {string[] | null} */
  ids = null;
  /** @type {Lease[]} */
  leases = [];
  /**
   * The leases whose keys were too many, or did not arrive in time, with the state of that reading.
   * @type {Map<string, {store: string, dueMs: number}>}
   */
  large = new Map();
  /** The last refusal. Its cause may be one foreign key, which can go at any time. */
  refused = {store: '', dueMs: 0, restMs: REFRESH_MS};
  listedAtMs = -Infinity;
  first = 0;
  isAsked = false;
  /** @type {unknown} */
  error = null;

  /** @param {AbortSignal} signal */
  constructor(signal) {
    this.signal = signal;
    const beat = new Promise((resolve) => {
      pulse.events.addEventListener('beat', () => pulse.overview && resolve(null), {signal});
    });
    (pulse.overview ? Promise.resolve() : beat)
      .then(() => repeat(REFRESH_MS, () => this.read(), signal));
  }

  get isOffered() {
    return !this.isAsked && (pulse.overview?.leases ?? 0) > UNASKED_LEASES_MAX;
  }

  /** @param {string} id */
  async readOne(id) {
    const known = this.leases.find((lease) => lease.id === id)?.keys ?? [];
    const store = stateOfStore();
    const last = this.large.get(id);
    if (last && (last.store === store || performance.now() < last.dueMs)) {
      const hasOldKeys = last.store !== store;
      return {...await readLease(id, false, this.signal), keys: known, hasOldKeys};
    }
    this.large.delete(id);
    const lease = await readLease(id, true, this.signal).catch((error) => {
      if (/took too long/.test(error.message)) {
        this.large.set(id, {store: '', dueMs: performance.now() + LONG_REST_MS});
      }
      throw error;
    });
    const restMs = REFRESH_MS * lease.keys.length / LIVE_ITEMS_MAX;
    if (restMs > REFRESH_MS) this.large.set(id, {store, dueMs: performance.now() + restMs});
    return lease;
  }

  async list() {
    this.ids = (await listLeases(this.signal)).sort();
    this.listedAtMs = performance.now();
  }

  get isListOld() {
    const length = Math.min(this.ids?.length ?? 0, pulse.overview?.leases ?? 0);
    return length <= LIVE_ITEMS_MAX ||
      performance.now() - this.listedAtMs > REFRESH_MS * length / LIVE_ITEMS_MAX;
  }

  /** @returns {Promise<boolean>} false if a lease of the page has ended */
  async readPage() {
    /** @type {string[]} */
    const ids = this.ids ?? [];
    this.first = withinPages(this.first, PAGE_LEASES, ids.length);
    const {first} = this;
    const page = ids.slice(first, first + PAGE_LEASES);
    const leases = await Promise.all(page.map((id) => this.readOne(id)));
    if (first === this.first) this.leases = leases.filter((lease) => !lease.hasEnded);
    for (const id of this.large.keys()) if (!page.includes(id)) this.large.delete(id);
    return !leases.some((lease) => lease.hasEnded);
  }

  /** Each refusal is a line in the audit log, so this asks only after a change, and ever less. */
  reconsiderRefusal() {
    const {store, dueMs, restMs} = this.refused;
    if (store === stateOfStore() || performance.now() < dueMs) return;
    forgetRefusals();
    this.refused = {store: stateOfStore(), dueMs: performance.now() + restMs,
      restMs: Math.min(2 * restMs, LONG_REST_MS)};
  }

  get isDenied() {
    return this.error instanceof ApiError && this.error.isDenied;
  }

  async read() {
    if (this.isOffered) return;
    if (this.isDenied) this.reconsiderRefusal();
    else this.refused = {store: stateOfStore(), dueMs: 0, restMs: REFRESH_MS};
    try {
      await refreshRights();
      if (this.isListOld || !await this.readPage()) {
        await this.list();
        await this.readPage();
      }
      this.error = null;
    } catch (error) {
      this.error = error;
    }
    this.draw();
  }

  body() {
    if (this.isDenied) {
      return emptyState('lock', 'No permission',
        h('p', {}, 'The list needs permission to read the keys of all leases.'));
    }
    if (this.error) return errorState(this.error, () => this.read());
    if (this.isOffered) {
      return emptyState('keys', counted(pulse.overview?.leases ?? 0, 'lease'),
        button('List them', () => Object.assign(this, {isAsked: true}).read()));
    }
    if (!this.ids) return loading();
    const {first, ids: {length}} = this;
    if (length === 0) {
      return emptyState('keys', 'No leases', h('p', {}, 'A key with a TTL has one.'));
    }
    return [
      h('ul', {}, this.leases.map((lease) => leaseRow(lease, () => this.read()))),
      pager(first, PAGE_LEASES, length, (to) => Object.assign(this, {first: to}).read()),
    ];
  }

  draw() {
    show(this.element, cardHead('Leases'), this.body());
  }
}
