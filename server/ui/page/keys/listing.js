// The part of the key tree that the user has opened. The member lists one level at a time and in
// pages, so the number of keys in the store does not matter.
import {listKeys} from '../api/reads.js';
import {foldersOf} from '../data/ranges.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('../api/reads.js').Entry} Entry */
/**
 * @typedef {object} Row
 * @property {'key' | 'folder' | 'more'} kind "more" stands for the entries that are not read yet.
 * @property {Bytes} key
 * @property {number} depth
 * @property {Listing} parent
 * @property {number} keys Of a folder.
 * @property {boolean} isOpen
 * @property {boolean} hasChanged A moment ago.
 */

const PAGE_ENTRIES = 200;
const REQUEST_ENTRIES_MAX = 10_000;
const DEPTH_MAX = 32;
const CHANGE_MS = 1200;

/** @param {Entry} entry A key may end in "/", and then has the name of its folder. */
const idOf = ({key, isFolder}) => `${isFolder ? 'folder' : 'key'} ${key}`;

/** The first entries of one folder, or of a search. */
export class Listing {
  /** @type {Entry[] | null} */
  entries = null;
  /** @type {Bytes} */
  next = '';
  /** @type {unknown} */
  error = null;
  /** @type {Map<Bytes, Listing>} The open folders within this one. */
  opened = new Map();
  /** @type {Map<string, number>} */
  changedAtMs = new Map();
  wanted = PAGE_ENTRIES;
  reading = Promise.resolve();

  /** @param {Bytes} prefix  @param {Bytes} contains  @param {AbortSignal} signal */
  constructor(prefix, contains, signal) {
    this.prefix = prefix;
    this.contains = contains;
    this.signal = signal;
  }

  /**
   * Readings take turns, so an old response never replaces a newer one.
   * @param {'anew' | 'on'} how
   */
  read(how) {
    return (this.reading = this.reading.then(async () => {
      const entries = how === 'on' ? [...this.entries ?? []] : [];
      let next = how === 'on' ? this.next : '';
      let hasMore = how === 'anew' || !this.entries || next !== '';
      try {
        while (hasMore && entries.length < this.wanted) {
          const limit = Math.min(this.wanted - entries.length, REQUEST_ENTRIES_MAX);
          const page = await listKeys(this, next, limit, this.signal);
          entries.push(...page.entries);
          next = page.next;
          hasMore = next !== '';
        }
        if (how === 'anew') this.noteChanges(entries);
        Object.assign(this, {entries, next, error: null});
      } catch (error) {
        this.error = error;
      }
    }));
  }

  /** @param {Entry[]} entries */
  noteChanges(entries) {
    const old = new Map(this.entries?.map((entry) => [idOf(entry), entry]));
    const nowMs = performance.now();
    this.changedAtMs = new Map(this.entries && entries.map((entry) => {
      const was = old.get(idOf(entry));
      const isSame = was?.modRevision === entry.modRevision && was?.keys === entry.keys;
      return [idOf(entry), isSame ? this.changedAtMs.get(idOf(entry)) ?? -Infinity : nowMs];
    }));
  }

  /** @returns {Promise<void> | undefined} undefined if the next page is already on its way */
  readMore() {
    if ((this.entries?.length ?? 0) < this.wanted && !this.error) return undefined;
    this.wanted = (this.entries?.length ?? 0) + PAGE_ENTRIES;
    return this.read('on');
  }

  /**
   * Reads this listing and those of its open folders again.
   * @returns {Promise<boolean>} success
   */
  async refresh() {
    await this.read('anew');
    const inner = (this.entries ?? []).map(({key, isFolder}) =>
      (isFolder && this.opened.get(key)?.refresh()) || true);
    return (await Promise.all(inner)).every(Boolean) && !this.error;
  }

  /** @param {Bytes} folder directly within this one */
  open(folder) {
    const listing = this.opened.get(folder) ?? new Listing(folder, '', this.signal);
    this.opened.set(folder, listing);
    return listing;
  }

  /** Reads a new listing, and opens a folder that is its only entry. */
  async unfold(depth = 0) {
    await this.read('on');
    const [only, second] = this.entries ?? [];
    if (only?.isFolder && !second && depth < 4) await this.open(only.key).unfold(depth + 1);
  }

  /**
   * Opens the folders that lead to a key.
   * @param {Bytes} key
   */
  async reveal(key) {
    /** @type {Listing} */
    let listing = this;
    const folders = foldersOf(key).slice(0, DEPTH_MAX);
    await Promise.all(folders.map((folder) => (listing = listing.open(folder)).read('on')));
  }

  /** @param {Row[]} rows  @returns {Row[]} with those of this listing and its open folders */
  rows(rows = [], depth = 0) {
    const sinceMs = performance.now() - CHANGE_MS;
    const common = {depth, parent: this, keys: 0, isOpen: false, hasChanged: false};
    for (const entry of this.entries ?? []) {
      const {key, isFolder, keys} = entry;
      const inner = isFolder ? this.opened.get(key) : undefined;
      const hasChanged = (this.changedAtMs.get(idOf(entry)) ?? -Infinity) > sinceMs;
      const kind = isFolder ? 'folder' : 'key';
      rows.push({...common, kind, key, keys, isOpen: Boolean(inner), hasChanged});
      inner?.rows(rows, depth + 1);
    }
    if (!this.entries || this.next !== '') rows.push({...common, kind: 'more', key: this.prefix});
    return rows;
  }
}
