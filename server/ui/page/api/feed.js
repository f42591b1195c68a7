// The newest changes of the keys below a prefix, from a watch. After a pause or a lost connection,
// the feed goes on where it was. It leaves changes out only if it must, and then records a gap.
// After a flood it goes on with the present, and fills the gap from the newest change backwards.
// It begins anew if the user's rights change, or if the member restarts, perhaps from a snapshot.
import {fromBase64} from '../data/bytes.js';
import {keyRange, prefixRange, rangeFields, within} from '../data/ranges.js';
import {list, number} from './cluster.js';
import {stream} from './gateway.js';
import {childOf, sleep, whenVisible} from './pace.js';
import {PastChanges} from './past_changes.js';
import {pulse} from './pulse.js';
import {readRange} from './reads.js';
import {readableRanges, refreshRights} from './rights.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('../data/ranges.js').Range} Range */
/** @typedef {ReturnType<typeof changeOf>} Change */
/** @typedef {{revision: number, cause: 'flood' | 'compaction' | 'size'}} Gap After its revision. */

const FIRST_ITEMS = 200;
export const ITEMS_MAX = 3200;
const VALUE_BYTES_KEPT = 120;
const RETRY_MS = 2000;
// A watch sends whole values. The feed takes a burst, and after it only so much a second.
const BURST_BYTES = 4_000_000;
const BYTES_PER_MS = 100;
const FLOOD_REST_MS = 3000;
// A flood that goes on ends the next watch within this time, so the page does not read it all.
const CALM_MS = 1000;

/** @param {any} event */
function changeOf({type, kv}) {
  const base64 = String(kv.value ?? '');
  return {
    revision: number(kv.mod_revision),
    key: fromBase64(kv.key),
    isDeletion: type === 'DELETE',
    version: number(kv.version),
    beginning: fromBase64(base64.slice(0, VALUE_BYTES_KEPT / 3 * 4)),
    bytes: base64.length / 4 * 3 - base64.slice(-2).replace(/[^=]/g, '').length,
  };
}

/** @param {any[]} events of several ranges  @returns {Change[]} the oldest first */
const changesOf = (events) => events.map(changeOf).sort((a, b) => a.revision - b.revision);

/** @param {Change | Gap} item  @returns {number} a gap is newer than the changes of its revision */
const ageOf = (item) => -item.revision - ('cause' in item ? 0.5 : 0);

/** @param {Change | Gap} item  @param {number} revision */
const isFloodSince = (item, revision) =>
  'cause' in item && item.cause === 'flood' && item.revision >= revision;

export class Feed {
  /** @type {(Change | Gap)[]} The newest first. */
  items = [];
  limit = FIRST_ITEMS;
  /** @type {Map<string, number>} For each range, the last revision that has arrived whole. */
  seen = new Map();
  /** A range without an entry in `seen` begins after this revision. */
  floor = -1;
  /** After a flood: a revision that was left out. The next watch begins with the present. */
  leftOut = 0;
  /** The oldest revision that floods have skipped, until its search has ended. */
  firstSkipped = Infinity;
  /** @type {PastChanges | null} The search for the changes that floods have skipped. */
  skipped = null;
  /** @type {PastChanges | null} The search for the changes before the oldest item. */
  past = null;
  /** The `source` of the items. */
  begunWith = '';
  /** The highest revision that the store is known to have had. */
  highest = 0;
  restarts = 0;
  hasGoneBack = false;
  allowance = BURST_BYTES;
  allowedAtMs = performance.now();
  isOpen = false;
  /** @type {unknown} */
  error = null;

  /** @param {Bytes} prefix  @param {() => void} onChange */
  constructor(prefix, onChange) {
    this.prefix = prefix;
    this.onChange = onChange;
  }

  get ranges() {
    return within(readableRanges(), prefixRange(this.prefix));
  }

  get source() {
    return JSON.stringify([pulse.restarts, this.ranges]);
  }

  /** True while older changes may still arrive. */
  get isSearching() {
    const {past} = this;
    return !past || !(past.isComplete || past.isTooLarge || this.items.length === this.limit);
  }

  /** Keeps more items. The next run searches for them. */
  extend() {
    this.limit *= 2;
    this.searchBeforeOldest();
  }

  searchBeforeOldest() {
    const {revision} = this.items[this.items.length - 1];
    this.past = new PastChanges(this.ranges, revision, this.past?.compactRevision ?? 0);
  }

  /**
   * A watch sends the oldest change first, so it begins now. PastChanges reads the newest first.
   * @param {import('./cluster.js').Overview} overview
   */
  begin({revision, compactRevision}) {
    // Only a restart can take the store back. Otherwise the overview may just lag behind the watch.
    this.hasGoneBack ||= this.restarts !== pulse.restarts && revision < this.highest;
    Object.assign(this, {items: [], seen: new Map(), floor: revision, leftOut: 0, highest: revision,
      firstSkipped: Infinity, skipped: null, isOpen: false, restarts: pulse.restarts,
      begunWith: this.source});
    this.past = new PastChanges(this.ranges, revision, compactRevision);
    this.onChange();
  }

  /** @param {AbortSignal} signal */
  async run(signal) {
    while (!signal.aborted) {
      await refreshRights();
      const restMs = pulse.overview && !pulse.overview.isStarting && this.ranges.length > 0 ?
        await this.round(pulse.overview, signal) : RETRY_MS / 4;
      this.onChange();
      await sleep(restMs, signal);
      await whenVisible();
    }
  }

  /**
   * Watches until something ends the watch.
   * @param {import('./cluster.js').Overview} overview  @param {AbortSignal} signal
   * @returns {Promise<number>} the time to rest
   */
  async round(overview, signal) {
    const {revision} = overview;
    if (this.source !== this.begunWith) this.begin(overview);
    if (this.leftOut > 0) {
      Object.assign(this, {floor: Math.max(revision, this.leftOut), leftOut: 0, seen: new Map()});
      this.skipped = new PastChanges(this.ranges, this.floor, 0, this.firstSkipped);
    }
    const {ranges} = this;
    const round = childOf(signal);
    // The pulse notices a connection that has died in silence.
    const check = () => refreshRights().then(() => {
      if (pulse.error || this.source !== this.begunWith) round.abort();
      else this.highest = Math.max(this.highest, pulse.overview?.revision ?? 0);
    });
    pulse.events.addEventListener('beat', check, {signal: round.signal});
    document.addEventListener('visibilitychange', () => round.abort(), {signal: round.signal});
    try {
      const watching = this.watch(ranges, round.signal);
      return await Promise.race([watching, this.search(round.signal).then(() => watching)]);
    } catch (error) {
      this.error = round.signal.aborted ? pulse.error : error;
      // If the token has ended, a call asks for the login.
      const probe = keyRange(ranges[0].begin);
      if (this.error) await readRange(probe, {count_only: true}, signal).catch(() => {});
      return this.error ? RETRY_MS : 0;
    } finally {
      round.abort();
    }
  }

  /** @param {AbortSignal} signal */
  async fillGaps(signal) {
    const {skipped} = this;
    if (!skipped) return;
    await sleep(CALM_MS, signal);
    const hasRoom = () =>
      this.items.filter(({revision}) => revision > skipped.last).length < this.limit;
    while (!skipped.isComplete && !skipped.isTooLarge && hasRoom()) {
      const events = await skipped.next(signal);
      const wasFull = this.items.length === this.limit;
      this.items = this.items.filter((item) => !isFloodSince(item, skipped.last));
      this.add(changesOf(events));
      // The list has dropped its oldest changes, and now has room for one again.
      if (wasFull && this.items.length < this.limit) this.searchBeforeOldest();
    }
    if (signal.aborted) return;
    Object.assign(this, {skipped: null, firstSkipped: Infinity});
    if (!skipped.isComplete && !skipped.isTooLarge) return;
    // A gap that is left stays for good, so it names what has ended the search.
    const cause = skipped.isComplete ? 'compaction' : 'size';
    this.items = this.items.map((item) =>
      (isFloodSince(item, skipped.oldest - 1) ? {revision: item.revision, cause} : item));
    this.onChange();
  }

  /** @param {AbortSignal} signal */
  async search(signal) {
    await this.fillGaps(signal);
    const {past} = this;
    while (past && this.isSearching) {
      const events = await past.next(signal);
      if (past !== this.past) return;
      this.add(changesOf(events));
      if (past.isTooLarge && !past.isComplete) this.add([{revision: past.last, cause: 'size'}]);
    }
  }

  /** @param {Range[]} ranges  @param {AbortSignal} signal  @returns the time to rest */
  async watch(ranges, signal) {
    const ids = ranges.map((range) => JSON.stringify(range));
    /** @param {string} id */
    const seenOf = (id) => this.seen.get(id) ?? this.floor;
    const requests = ranges.map((range, at) => ({create_request: {
      ...rangeFields(range), watch_id: at + 1, start_revision: seenOf(ids[at]) + 1, fragment: true,
    }}));
    for await (const {result, bytes} of stream('watch', requests, signal)) {
      const id = ids[number(result.watch_id) - 1];
      if (result.compact_revision) {
        this.add([{revision: seenOf(id), cause: 'compaction'}]);
        this.seen.set(id, Math.max(seenOf(id) + 1, number(result.compact_revision) - 1));
        return 0;
      }
      if (result.canceled) throw new Error(result.cancel_reason ?? 'the watch has ended');
      Object.assign(this, {isOpen: true, error: null});
      const changes = list(result.events).map(changeOf);
      if (changes.length > 0 && !this.spend(bytes)) {
        this.add([{revision: Math.max(seenOf(id), this.items[0]?.revision ?? 0), cause: 'flood'}]);
        this.leftOut = changes[changes.length - 1].revision;
        this.firstSkipped = Math.min(this.firstSkipped, ...ids.map((each) => seenOf(each) + 1));
        return FLOOD_REST_MS;
      }
      this.add(changes);
      // The next fragment may have more of the last revision.
      const last = changes[changes.length - 1]?.revision;
      if (last) this.seen.set(id, result.fragment ? last - 1 : last);
    }
    throw new Error('the watch has ended');
  }

  /** @param {number} bytes  @returns {boolean} false if earlier messages have used up all */
  spend(bytes) {
    const nowMs = performance.now();
    const left = Math.min(BURST_BYTES, this.allowance + (nowMs - this.allowedAtMs) * BYTES_PER_MS);
    Object.assign(this, {allowance: left > 0 ? left - bytes : 0, allowedAtMs: nowMs});
    return left > 0;
  }

  /** @param {(Change | Gap)[]} fresh the oldest first. A new watch may repeat some. */
  add(fresh) {
    const all = [...fresh.slice(-this.limit).reverse(), ...this.items];
    const byId = new Map(all.map((item) => [`${ageOf(item)} ${'key' in item && item.key}`, item]));
    this.items = [...byId.values()].sort((a, b) => ageOf(a) - ageOf(b)).slice(0, this.limit);
    this.highest = Math.max(this.highest, this.items[0]?.revision ?? 0);
    this.onChange();
  }
}
