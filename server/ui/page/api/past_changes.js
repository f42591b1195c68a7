// Finds the latest changes of some keys before a revision. A watch only runs forwards, and the
// changes may lie a million revisions back. So the search watches stretches of the history, each
// one before the last. A stretch grows while it has few changes, and shrinks if it has too many.
import {rangeFields} from '../data/ranges.js';
import {list, number} from './cluster.js';
import {stream} from './gateway.js';
import {childOf} from './pace.js';

/** @typedef {import('../data/ranges.js').Range} Range */

const FIRST_REVISIONS = 200;
const GROWTH = 4;
// A watch sends whole values.
const STRETCH_BYTES_MAX = 2_000_000;
const BYTES_MAX = 40_000_000;
const EVENT_BYTES = 100; // beside the key and the value

/** @param {any[]} events */
const bytesOf = (events) => events.reduce((sum, {kv: {key, value = ''}}) =>
  sum + EVENT_BYTES + (key.length + value.length) / 4 * 3, 0);

export class PastChanges {
  revisions = FIRST_REVISIONS;
  /** Of the changes that were found. A stretch that is tried and given up does not count. */
  bytes = 0;

  /**
   * @param {Range[]} ranges  @param {number} last revision  @param {number} compactRevision
   * @param {number} oldest the revision at which the search ends
   */
  constructor(ranges, last, compactRevision, oldest = 1) {
    this.ranges = ranges;
    this.oldest = oldest;
    /** The newest revision that has not been searched. */
    this.last = last;
    this.compactRevision = compactRevision;
  }

  get isComplete() {
    return this.last < Math.max(this.compactRevision, this.oldest);
  }

  get isTooLarge() {
    return this.bytes > BYTES_MAX;
  }

  /** @param {AbortSignal} signal  @returns {Promise<any[]>} the events of the next stretch */
  async next(signal) {
    const first = Math.max(this.last - this.revisions + 1, this.compactRevision, this.oldest);
    const events = [];
    for (const range of this.ranges) {
      const watch = childOf(signal);
      const found = await this.read(range, first, watch.signal).finally(() => watch.abort());
      if (!found) return [];
      events.push(found);
    }
    const bytes = bytesOf(events.flat());
    this.bytes += bytes;
    this.last = first - 1;
    if (bytes * GROWTH < STRETCH_BYTES_MAX) this.revisions *= GROWTH;
    return events.flat();
  }

  /**
   * @param {Range} range  @param {number} first revision  @param {AbortSignal} signal
   * @returns {Promise<any[] | null>} null if a shorter stretch must be tried
   */
  async read(range, first, signal) {
    // The member responds to the second request once the watch has reached the present.
    const requests = [
      {create_request: {...rangeFields(range), start_revision: first, fragment: true}},
      {progress_request: {}}];
    const found = [];
    let bytes = 0;
    for await (const {result} of stream('watch', requests, signal)) {
      if (result.compact_revision) {
        this.compactRevision = number(result.compact_revision);
        return null;
      }
      if (result.canceled) throw new Error(result.cancel_reason ?? 'the watch has ended');
      if (result.created) continue;
      const events = list(result.events);
      const wanted = events.filter(({kv}) => number(kv.mod_revision) <= this.last);
      found.push(wanted);
      bytes += bytesOf(wanted);
      if (events.length === 0 || wanted.length < events.length) return found.flat();
      const reached = number(events[events.length - 1].kv.mod_revision);
      if (reached < this.last && bytes > STRETCH_BYTES_MAX) {
        this.revisions = Math.ceil(Math.min(this.last - reached, reached - first + 1) / 2);
        return null;
      }
      // One revision cannot be divided.
      if (this.bytes + bytes > BYTES_MAX && bytes > STRETCH_BYTES_MAX) {
        this.bytes += bytes;
        return null;
      }
    }
    throw new Error('the watch has ended');
  }
}
