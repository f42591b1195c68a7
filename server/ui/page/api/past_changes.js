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

export class PastChanges {
  revisions = FIRST_REVISIONS;
  bytes = 0;

  /** @param {Range[]} ranges  @param {number} last revision  @param {number} compactRevision */
  constructor(ranges, last, compactRevision) {
    this.ranges = ranges;
    /** The newest revision that has not been searched. */
    this.last = last;
    this.compactRevision = compactRevision;
  }

  get isComplete() {
    return this.last < Math.max(this.compactRevision, 1);
  }

  get isTooLarge() {
    return this.bytes > BYTES_MAX;
  }

  /** @param {AbortSignal} signal  @returns {Promise<any[]>} the events of the next stretch */
  async next(signal) {
    const first = Math.max(this.last - this.revisions + 1, this.compactRevision, 1);
    const events = [];
    for (const range of this.ranges) {
      const watch = childOf(signal);
      const found = await this.read(range, first, watch.signal).finally(() => watch.abort());
      if (!found) return [];
      events.push(found);
    }
    this.last = first - 1;
    this.revisions *= GROWTH;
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
    const bytesBefore = this.bytes;
    for await (const {result, bytes} of stream('watch', requests, signal)) {
      if (result.compact_revision) {
        this.compactRevision = number(result.compact_revision);
        return null;
      }
      if (result.canceled) throw new Error(result.cancel_reason ?? 'the watch has ended');
      if (result.created) continue;
      const events = list(result.events);
      const wanted = events.filter(({kv}) => number(kv.mod_revision) <= this.last);
      found.push(wanted);
      this.bytes += bytes;
      if (events.length === 0 || wanted.length < events.length) return found.flat();
      if (this.isTooLarge) return null;
      const left = this.last - number(events[events.length - 1].kv.mod_revision);
      if (left > 0 && this.bytes - bytesBefore > STRETCH_BYTES_MAX) {
        this.revisions = Math.ceil(left / 2);
        return null;
      }
    }
    throw new Error('the watch has ended');
  }
}
