// The live feed of changes.
import {Feed, ITEMS_MAX} from '../api/feed.js';
import {childOf, sleep} from '../api/pace.js';
import {pulse} from '../api/pulse.js';
import {readOrigins} from '../api/times.js';
import {asText} from '../data/bytes.js';
import {parseKey, printKey} from '../data/escapes.js';
import {linkTo} from '../data/route.js';
import {count, size} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {
  PLAIN, authorText, badge, button, emptyState, hiddenKeysNote, keyText, liveButton, loading,
  messageOf, notice, timeText, valueText,
} from '../widgets/parts.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('../api/times.js').Origin} Origin */

const DRAW_MS = 200;
const TYPING_MS = 300;
const GAPS = {
  flood: 'Changes were skipped here: they came faster than the console could read them.',
  compaction: 'Changes may be missing here: that history has been compacted.',
  size: 'Changes are missing here: they are too large for the console. Use “quoratectl log”.',
};

/** @param {import('../api/feed.js').Change} change */
function previewOf({beginning, bytes}) {
  const isCut = bytes > beginning.length;
  // The cut may lie within a character.
  const text = isCut ? beginning.replace(/[\xc0-\xff][\x80-\xbf]*$/, '') : beginning;
  if (bytes === 0 || asText(text) === null) return h('i', {}, bytes === 0 ? 'empty' : size(bytes));
  return h('bdi', {}, valueText(text.replace(/[\t\n\r ]+/g, ' ')), isCut && '…');
}

/** @param {import('../api/feed.js').Change} change  @param {Origin | undefined} origin */
function changeRow(change, origin) {
  const {revision, key, isDeletion, version} = change;
  return h('li', {'data-id': `${revision} ${key}`},
    h('span.muted', {}, origin && timeText(origin.time)),
    h('span.revision.muted', {title: 'Revision'}, count(revision)),
    isDeletion ? badge('Deleted', 'bad') :
      version === 1 ? badge('Created', 'good') : badge('Changed'),
    h('span.by', {}, origin && authorText(origin)),
    h('a', {href: linkTo({view: 'keys', key, tab: 'history', revision: String(revision)})},
      keyText(key)),
    h('code.muted', {}, !isDeletion && previewOf(change)));
}

const columnHeads = () => h('div.heads', {},
  ['Time', 'Revision', 'Change', 'User', 'Key', 'Value'].map((name) =>
    h('span', {class: `of-${name.toLowerCase()}`}, name)));

export class ChangesCard {
  filter = h('input', {type: 'search', placeholder: 'Prefix', 'aria-label': 'Prefix', ...PLAIN});
  live = h('div');
  body = h('div.list');
  element = h('section.card.feed', {},
    h('div.card-head', {}, h('h2', {}, 'Changes'), this.filter, this.live), this.body);
  /** @type {Feed | undefined} */
  feed;
  /** @type {AbortController | null} null while paused */
  running = null;
  /** @type {Map<number, Origin>} Of the revisions in the feed. */
  origins = new Map();
  /** Of `origins`. A restored store gives its revisions to other changes. */
  restarts = 0;
  /** @type {Feed['items']} Those whose times have been asked for. */
  shown = [];
  isDrawDue = false;
  drawing = Promise.resolve();
  typingTimer = 0;
  /** @type {Bytes | null} The prefix that is on its way from the field to the address. */
  typed = null;

  /** @param {AbortSignal} signal */
  constructor(signal) {
    this.signal = signal;
    signal.addEventListener('abort', () => clearTimeout(this.typingTimer));
    this.filter.oninput = () => {
      clearTimeout(this.typingTimer);
      this.typingTimer = setTimeout(() => {
        this.typed = parseKey(this.filter.value.trim());
        location.replace(linkTo({view: 'activity', folder: this.typed}));
      }, TYPING_MS);
    };
    // A member without a leader has told no times.
    pulse.events.addEventListener('beat', () => pulse.overview?.leader &&
      this.shown.some(({revision}) => !this.origins.has(revision)) && this.drawSoon(), {signal});
  }

  /** @param {Bytes} prefix */
  follow(prefix) {
    if (prefix === this.feed?.prefix) return;
    if (prefix !== this.typed) {
      clearTimeout(this.typingTimer);
      this.filter.value = printKey(prefix);
    }
    this.typed = null;
    this.shown = [];
    this.feed = new Feed(prefix, () => this.drawSoon());
    this.setLive(true);
  }

  /** @param {boolean} isLive */
  setLive(isLive) {
    this.running?.abort();
    this.running = isLive ? childOf(this.signal) : null;
    if (this.running) this.feed?.run(this.running.signal);
    this.draw();
  }

  showOlder() {
    if (this.feed?.items.length === this.feed?.limit) this.feed?.extend();
    this.setLive(true);
  }

  /** One drawing, and one question for the times, serves all changes that come meanwhile. */
  drawSoon() {
    if (this.isDrawDue) return;
    this.isDrawDue = true;
    this.drawing = this.drawing.then(async () => {
      await sleep(DRAW_MS);
      this.isDrawDue = false;
      const {feed} = this;
      const items = feed?.items ?? [];
      await this.readOrigins(new Set(items.map((item) => item.revision)));
      if (feed === this.feed) this.shown = items;
      this.draw();
    });
  }

  /** @param {Set<number>} revisions */
  async readOrigins(revisions) {
    if (this.restarts !== pulse.restarts) this.origins.clear();
    this.restarts = pulse.restarts;
    this.origins = new Map([...this.origins].filter(([revision]) => revisions.has(revision)));
    // A member that has just caught up learns its unknown times a moment later.
    const missing = [...revisions].filter((revision) => !this.origins.get(revision)?.time);
    if (missing.length === 0) return;
    const found = await readOrigins(missing, this.signal);
    found.forEach((origin, at) => this.origins.set(missing[at], origin));
  }

  /** @param {Feed} feed */
  content({ranges, isOpen, isSearching, past, error, limit}) {
    const items = this.shown;
    if (ranges.length === 0) {
      return emptyState('lock', 'No permission', h('p', {}, 'You cannot read any of these keys.'));
    }
    const compacted = past?.isComplete && past.compactRevision > 0 &&
      `The history before revision ${count(past.compactRevision)} is compacted.`;
    if (items.length === 0) {
      if (error) return emptyState('bad', 'This could not be read', h('p', {}, messageOf(error)));
      return !isOpen || isSearching || this.feed?.items.length ? loading() :
        emptyState('activity', 'No recent changes', h('p', {}, 'New ones show here at once.'),
          compacted && h('p', {}, compacted));
    }
    const older = limit < ITEMS_MAX ?
      button('Show older changes', () => this.showOlder(), {class: 'small'}) :
      `For more than the newest ${count(limit)} changes, use “quoratectl log”.`;
    const end = items.length === limit ? older :
      isSearching ? 'Older changes are not read yet.' : compacted;
    return [
      h('div.rows', {}, columnHeads(), h('ol', {}, items.map((item) =>
        ('cause' in item ? h('li.gap', {'data-id': String(item.revision)}, GAPS[item.cause]) :
          changeRow(item, this.origins.get(item.revision)))))),
      end && h('div.card-foot', {}, end),
    ];
  }

  draw() {
    if (!this.feed) return;
    const isLive = this.running !== null;
    show(this.live, liveButton(isLive, this.feed.error, () => this.setLive(!isLive)));
    show(this.body,
      this.feed.hasGoneBack && notice({level: 'warning', title: 'The store went back',
        advice: 'It was probably restored from a snapshot. This list shows its present history.'}),
      hiddenKeysNote(this.feed.prefix), this.content(this.feed));
  }
}
