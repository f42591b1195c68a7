// What takes the space in a folder, as bars. The member reads every row for it, so the card
// measures again only after a long rest, and says meanwhile that its figures are old.
import {readUsage} from '../api/cluster.js';
import {circumstances} from '../api/follow.js';
import {pulse} from '../api/pulse.js';
import {mayRead, refreshRights, rightsVersion} from '../api/rights.js';
import {prefixRange} from '../data/ranges.js';
import {folderLink, keyLink} from '../data/route.js';
import {count, duration, size} from '../data/units.js';
import {h, show} from './dom.js';
import {icon} from './icons.js';
import {
  bars, button, cardHead, crumbs, emptyState, errorState, hiddenKeysNote, iconButton, keyText,
  loading, table,
} from './parts.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('../api/cluster.js').Space} Space */

const ENTRIES_MAX = 10;
const ENTRIES_READ = 20;
// The member reads the keys again for each depth.
const DEPTH_MAX = 4;
// A larger store is measured only when the user asks.
const UNASKED_KEYS_MAX = 200_000;
// The rest grows with the store, so an open page makes the member read 1 MB a second on average.
const BYTES_PER_REST_MS = 1000;
const REST_MS_MIN = 2000;
// The rest ends early once the store has grown or shrunk by this share, or its alarms have changed.
const LARGE_CHANGE = 0.25;

/** @returns {string} a text that changes whenever the figures may have changed */
const stateOfStore = () => `${pulse.overview?.revision} ${circumstances()}`;

const sizeOfStore = () =>
  ({bytes: pulse.overview?.bytesInUse ?? 0, alarms: String(pulse.overview?.alarms ?? '')});

/** @param {Space} space */
const allBytes = (space) => space.bytes + space.historyBytes;

/**
 * One bar for a whole store says nothing. Kubernetes has its keys in "/registry/", and only
 * "compact_rev_key" beside it.
 * @param {Awaited<ReturnType<typeof readUsage>>} usage
 */
function isLumped({entries, total}) {
  const folders = entries.filter((entry) => entry.isFolder);
  return folders.some(({key, keys}) =>
    (folders.length === 1 || key === '/') && 2 * keys >= total.keys);
}

/**
 * Chooses the depth as `quoratectl du` does: see ctl/overview/du_command.cc.
 * @param {Bytes} folder  @param {AbortSignal} signal
 */
async function readLargest(folder, signal) {
  let usage = await readUsage(folder, 1, ENTRIES_READ, signal);
  for (let depth = 2; depth <= DEPTH_MAX && isLumped(usage); ++depth) {
    const deeper = await readUsage(folder, depth, ENTRIES_READ, signal);
    if (!deeper.entries.some((entry) => entry.isFolder)) break;
    usage = deeper;
  }
  return {...usage, entries: usage.entries.slice(0, ENTRIES_MAX)};
}

export class SpaceCard {
  element = h('section.card.space');
  /** @type {'waiting' | 'offered' | 'measuring'} */
  stage = 'waiting';
  /** @type {Awaited<ReturnType<typeof readUsage>> | null} */
  usage = null;
  /** @type {unknown} */
  error = null;
  keys = 0;
  /** What the last measurement began with. It has no end while it runs. */
  last = {store: '', rights: '', alarms: '', bytes: 0, beginMs: 0, endMs: Infinity};

  /**
   * @param {Bytes} folder  @param {'here' | 'in the tree'} opens where a click opens a folder
   * @param {AbortSignal} signal
   */
  constructor(folder, opens, signal) {
    this.folder = folder;
    this.opens = opens;
    this.signal = signal;
    pulse.events.addEventListener('beat', () => this.keepTrue(), {signal});
    this.draw();
  }

  /**
   * Begins once the size is known.
   * @param {number | undefined} keys
   */
  start(keys = pulse.overview?.keys) {
    if (keys === undefined) return;
    this.keys = keys;
    if (this.stage !== 'waiting') return;
    this.stage = 'offered';
    if (keys <= UNASKED_KEYS_MAX) this.measure(this.folder);
    else this.draw();
  }

  async keepTrue() {
    await refreshRights();
    const {store, rights, alarms, bytes, beginMs, endMs} = this.last;
    if (endMs === Infinity || this.stage !== 'measuring') return;
    if (rights !== rightsVersion()) {
      Object.assign(this, {stage: 'waiting', usage: null, error: null}).start(this.keys);
      return;
    }
    const now = sizeOfStore();
    const isUrgent = this.error || alarms !== now.alarms ||
      Math.abs(now.bytes - bytes) > LARGE_CHANGE * bytes;
    const restMs =
      Math.max(REST_MS_MIN, isUrgent ? endMs - beginMs : now.bytes / BYTES_PER_REST_MS);
    const isDue = this.keys <= UNASKED_KEYS_MAX && performance.now() >= endMs + restMs;
    if (isDue && (isUrgent || store !== stateOfStore())) this.read();
    else this.draw();
  }

  /** @param {Bytes} folder */
  measure(folder) {
    Object.assign(this, {folder, stage: 'measuring', usage: null, error: null}).draw();
    return this.read();
  }

  /** The former figures stay in sight meanwhile. */
  async read() {
    const running = (this.last = {...this.last, endMs: Infinity});
    await refreshRights();
    const begun = {store: stateOfStore(), rights: rightsVersion(), ...sizeOfStore(),
      beginMs: performance.now()};
    const result = await readLargest(this.folder, this.signal)
      .then((usage) => ({usage, error: null}), (error) => ({error}));
    if (running !== this.last) return;
    Object.assign(this, result, {last: {...begun, endMs: performance.now()}}).draw();
  }

  /** @param {Bytes} folder  @param {import('./dom.js').Child} name */
  folderLink(folder, name) {
    if (this.opens === 'in the tree') return h('a', {href: folderLink(folder)}, name);
    const onclick = () => this.measure(folder).then(() => {
      if (document.activeElement === document.body) this.element.querySelector('button')?.focus();
    });
    return h('button.link', {type: 'button', onclick}, name);
  }

  /** @param {Space} space  @param {number} most */
  row(space, most) {
    const name = [icon(space.isFolder ? 'folder' : 'key'),
      keyText(space.key.slice(this.folder.length) || space.key)];
    return [
      space.isFolder ? this.folderLink(space.key, name) : h('a', {href: keyLink(space.key)}, name),
      bars({current: space.bytes, history: space.historyBytes}, most),
      count(space.keys), size(space.bytes), size(space.historyBytes),
    ];
  }

  body() {
    const again = () => this.measure(this.folder);
    if (this.error) return errorState(this.error, again);
    if (this.stage === 'offered') {
      return emptyState('folder', 'Not measured yet',
        h('p', {}, 'The member reads every key for this, which takes some seconds.'),
        button('Measure', again));
    }
    if (!this.usage) return loading('Measuring…');
    const {entries, total} = this.usage;
    const age = this.last.store !== stateOfStore() && h('span.age', {},
      `Measured ${duration((performance.now() - this.last.beginMs) / 1000)} ago; may be old.`);
    if (entries.length === 0) {
      return emptyState('folder', mayRead(prefixRange(this.folder)) ? 'Nothing takes space here' :
        'No keys that you may read', age);
    }
    const rest = allBytes(total) - entries.reduce((sum, each) => sum + allBytes(each), 0);
    return [
      table(['Name', '', 'Keys>', 'Current>', 'History>'],
        entries.map((space) => this.row(space, allBytes(entries[0])))),
      h('div.card-foot', {},
        h('span.current', {}, h('span.dot'), `${size(total.bytes)} current`),
        h('span.history', {}, h('span.dot'), `${size(total.historyBytes)} history`),
        rest > 0 && h('span', {}, `${size(rest)} of that in smaller entries`), age),
    ];
  }

  draw() {
    const hasPath = this.opens === 'here' && this.folder !== '';
    show(this.element,
      cardHead('What takes the space', [
        hasPath && h('span.path', {}, this.folderLink('', 'All keys'), icon('chevron'),
          crumbs(this.folder, (folder, name) => this.folderLink(folder, name))),
        iconButton('refresh', 'Measure again', () => this.measure(this.folder)),
      ]),
      hiddenKeysNote(this.folder), this.body());
  }
}
