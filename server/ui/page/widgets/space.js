// What takes the space in a folder, as bars. The member reads every row for it, so it is not live.
import {readUsage} from '../api/cluster.js';
import {pulse} from '../api/pulse.js';
import {folderLink, keyLink} from '../data/route.js';
import {count, size} from '../data/units.js';
import {h, show} from './dom.js';
import {icon} from './icons.js';
import {
  button, cardHead, crumbs, emptyState, errorState, iconButton, keyText, loading, table,
} from './parts.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('../api/cluster.js').Space} Space */

const ENTRIES_MAX = 10;
// A larger store is measured only when the user asks.
const UNASKED_KEYS_MAX = 200_000;

/** @param {Space} space */
const allBytes = (space) => space.bytes + space.historyBytes;

export class SpaceCard {
  element = h('section.card.space');
  /** @type {'waiting' | 'offered' | 'measuring'} */
  stage = 'waiting';
  /** @type {Awaited<ReturnType<typeof readUsage>> | null} */
  usage = null;
  /** @type {unknown} */
  error = null;

  /**
   * @param {Bytes} folder  @param {'here' | 'in the tree'} opens where a click opens a folder
   * @param {AbortSignal} signal
   */
  constructor(folder, opens, signal) {
    this.folder = folder;
    this.opens = opens;
    this.signal = signal;
    this.draw();
  }

  /**
   * Begins once the size is known.
   * @param {number | undefined} keys
   */
  start(keys = pulse.overview?.keys) {
    if (this.stage !== 'waiting' || keys === undefined) return;
    this.stage = 'offered';
    if (keys <= UNASKED_KEYS_MAX) this.measure(this.folder);
    else this.draw();
  }

  /** @param {Bytes} folder */
  async measure(folder) {
    Object.assign(this, {folder, stage: 'measuring', usage: null, error: null});
    this.draw();
    try {
      const usage = await readUsage(folder, ENTRIES_MAX, this.signal);
      if (folder !== this.folder) return;
      // A single folder says nothing; Kubernetes has all its keys in "/registry/".
      const [only, second] = usage.entries;
      if (this.opens === 'here' && /^\/?$/.test(folder) && only?.isFolder && !second) {
        await this.measure(only.key);
        return;
      }
      this.usage = usage;
    } catch (error) {
      this.error = error;
    }
    this.draw();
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
    /** @param {string} kind  @param {number} bytes */
    const bar = (kind, bytes) =>
      bytes > 0 && h('span', {class: kind, style: {width: `${100 * bytes / most}%`}});
    return [
      space.isFolder ? this.folderLink(space.key, name) : h('a', {href: keyLink(space.key)}, name),
      h('div.bar', {}, bar('current', space.bytes), bar('history', space.historyBytes)),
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
    if (entries.length === 0) return emptyState('folder', 'Nothing takes space here');
    const rest = allBytes(total) - entries.reduce((sum, each) => sum + allBytes(each), 0);
    return [
      table(['Name', '', 'Keys>', 'Current>', 'History>'],
        entries.map((space) => this.row(space, allBytes(entries[0])))),
      h('div.card-foot', {},
        h('span.current', {}, h('span.dot'), `${size(total.bytes)} current`),
        h('span.history', {}, h('span.dot'), `${size(total.historyBytes)} history`),
        rest > 0 && h('span', {}, `${size(rest)} of that in smaller entries`)),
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
      this.body());
  }
}
