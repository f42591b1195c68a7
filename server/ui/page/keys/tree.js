// Shows a listing as a tree. Only the rows in sight are elements. The tree itself has the focus,
// and its keys are those of https://www.w3.org/WAI/ARIA/apg/patterns/treeview/.
import {folderLink, keyLink} from '../data/route.js';
import {count} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {icon} from '../widgets/icons.js';
import {keyPartText, keyText, messageOf} from '../widgets/parts.js';

/** @typedef {import('./listing.js').Listing} Listing */
/** @typedef {import('./listing.js').Row} Row */
/** @typedef {{kind: Row['kind'], key: import('../data/bytes.js').Bytes}} Place */

const ROW_PX = 30;
const SPARE_ROWS = 8;
const INDENT_PX = 16;
const INDENTS_MAX = 10;
const FADE_MS = 1300;

/** @param {Place | undefined} a  @param {Place | undefined} b */
const isSame = (a, b) => a !== undefined && a.kind === b?.kind && a.key === b.key;

/** @param {Row} row */
function nameOf({key, parent: {prefix, contains}}) {
  if (!contains) return key === prefix ? h('i.muted', {}, 'the key ', keyText(key)) :
    keyText(key.slice(prefix.length));
  const at = key.indexOf(contains);
  // A long key loses its beginning, so that the match stays in sight.
  const from = at > 24 ? key.indexOf('/', at - 20) : -1;
  const isCut = from > 0 && from < at;
  const rest = key.slice(at + contains.length);
  return [isCut && '…', keyPartText(key.slice(isCut ? from : 0, at), 'goes on'),
    h('mark', {}, keyPartText(contains, rest ? 'goes on' : 'ends')), keyText(rest)];
}

/** @param {Row} row */
const linkOf = ({kind, key}) =>
  (kind === 'key' ? keyLink(key) : kind === 'folder' ? folderLink(key) : null);

export class Tree {
  canvas = h('div.rows');
  element = h('div.tree', {role: 'tree', tabindex: 0, 'aria-label': 'Keys'}, this.canvas);
  /** @type {Row[]} */
  rows = [];
  /** @type {Place | undefined} The row that the arrow keys move. */
  cursor;
  cursorAt = 0;
  /** @type {Place | undefined} The row whose details are shown. */
  selected;
  fadeTimer = 0;

  /** @param {Listing} listing */
  constructor(listing) {
    this.listing = listing;
    this.element.onscroll = () => this.draw();
    this.element.onkeydown = (event) => this.onKey(event);
    new ResizeObserver(() => this.draw()).observe(this.element);
  }

  /** Call after the listing has changed. */
  update() {
    const first = Math.floor(this.element.scrollTop / ROW_PX);
    const anchor = first > 0 ? this.rows[first] : undefined;
    this.rows = this.listing.rows();
    this.canvas.style.height = `${this.rows.length * ROW_PX}px`;
    // Keys that come and go above the rows in sight must not move them.
    const moved = this.rows.findIndex((row) => isSame(anchor, row));
    if (moved >= 0 && moved !== first && anchor?.kind !== 'more') {
      this.element.scrollTop += (moved - first) * ROW_PX;
    }
    const found = this.rows.findIndex((row) => isSame(this.cursor, row));
    this.cursorAt = found >= 0 ? found : Math.max(0, Math.min(this.cursorAt, this.rows.length - 1));
    this.draw();
    clearTimeout(this.fadeTimer);
    if (this.rows.some((row) => row.hasChanged)) {
      this.fadeTimer = setTimeout(() => this.update(), FADE_MS);
    }
  }

  draw() {
    const {scrollTop, clientHeight} = this.element;
    const first = Math.max(0, Math.floor(scrollTop / ROW_PX) - SPARE_ROWS);
    const end = Math.ceil((scrollTop + clientHeight) / ROW_PX) + SPARE_ROWS;
    const rows = this.rows.slice(first, end);
    show(this.canvas, rows.map((row, at) => this.rowElement(row, first + at)));
    this.element.setAttribute('aria-activedescendant', `row-${this.cursorAt}`);
    for (const {kind, parent} of rows) {
      if (kind === 'more' && !parent.error) parent.readMore()?.then(() => this.update());
    }
  }

  /** @param {Row} row  @param {number} at */
  rowElement(row, at) {
    const {kind, depth, parent} = row;
    const indent = 6 + Math.min(depth, INDENTS_MAX) * INDENT_PX;
    return h('a.row', {
      id: `row-${at}`,
      href: linkOf(row),
      tabindex: -1,
      class: [`${kind}-row`, at === this.cursorAt && 'cursor', row.hasChanged && 'changed']
        .filter(Boolean).join(' '),
      style: {top: `${at * ROW_PX}px`, height: `${ROW_PX}px`, paddingLeft: `${indent}px`},
      role: 'treeitem',
      'aria-level': depth + 1,
      'aria-expanded': kind === 'folder' && String(row.isOpen),
      'aria-selected': String(isSame(this.selected, row)),
      onclick: (/** @type {MouseEvent} */ event) => {
        this.element.focus({preventScroll: true});
        if (event.ctrlKey || event.metaKey || event.shiftKey) return; // opens a tab or a window
        event.preventDefault();
        // The rows may have moved since the user pressed this one.
        this.activate(this.rows.findIndex((other) => isSame(row, other)));
      },
    },
    h('span.twist', {}, kind === 'folder' && icon('chevron')),
    kind === 'more' &&
      h('span.name.muted', {}, parent.error ? messageOf(parent.error) : 'Loading…'),
    kind === 'earlier' && h('span.name.muted', {}, 'Go to the first entries'),
    (kind === 'key' || kind === 'folder') && [icon(kind), h('span.name', {}, nameOf(row))],
    kind === 'folder' && h('span.count', {}, count(row.keys)));
  }

  /** @param {number} at */
  moveTo(at) {
    this.cursorAt = Math.max(0, Math.min(at, this.rows.length - 1));
    const row = this.rows[this.cursorAt];
    this.cursor = row?.kind === 'more' ? undefined : row;
    const top = this.cursorAt * ROW_PX;
    const {scrollTop, clientHeight} = this.element;
    this.element.scrollTop = Math.min(top, Math.max(scrollTop, top + ROW_PX + 8 - clientHeight));
    this.draw();
  }

  /** Moves to the selected row, if it is read. A row that was out of sight comes to the middle. */
  moveToSelected() {
    const at = this.rows.findIndex((row) => isSame(this.selected, row));
    if (at < 0) return;
    const {scrollTop, clientHeight} = this.element;
    if (Math.abs(at * ROW_PX - scrollTop - clientHeight / 2) > clientHeight / 2) {
      this.element.scrollTop = at * ROW_PX - clientHeight / 2;
    }
    this.moveTo(at);
  }

  /** @param {Row} row of a folder */
  toggle({key, parent, isOpen}) {
    if (isOpen) parent.opened.delete(key);
    else parent.open(key).unfold().then(() => this.update());
    this.update();
  }

  /** @param {number} at */
  activate(at) {
    const row = this.rows[at];
    if (!row) return;
    this.moveTo(at);
    if (row.kind === 'more') return void row.parent.readMore()?.then(() => this.update());
    if (row.kind === 'earlier') {
      return void row.parent.inTurn(() => row.parent.beginAt('')).then(() => this.update());
    }
    if (row.kind === 'folder') this.toggle(row);
    location.hash = linkOf(row) ?? '';
  }

  /** @param {KeyboardEvent} event */
  onKey(event) {
    const at = this.cursorAt;
    const row = this.rows[at];
    if (!row || event.altKey || event.ctrlKey || event.metaKey) return;
    const page = Math.floor(this.element.clientHeight / ROW_PX) - 1;
    const toParent = () => row.depth > 0 && this.moveTo(
      this.rows.findIndex((other) => isSame({kind: 'folder', key: row.parent.prefix}, other)));
    /** @type {Record<string, () => unknown>} */
    const actions = {
      'ArrowDown': () => this.moveTo(at + 1),
      'ArrowUp': () => this.moveTo(at - 1),
      'PageDown': () => this.moveTo(at + page),
      'PageUp': () => this.moveTo(at - page),
      'Home': () => this.moveTo(0),
      'End': () => this.moveTo(Infinity),
      'ArrowRight': () =>
        (row.isOpen ? this.moveTo(at + 1) : row.kind === 'folder' && this.toggle(row)),
      'ArrowLeft': () => (row.isOpen ? this.toggle(row) : toParent()),
      'Enter': () => this.activate(at),
      ' ': () => this.activate(at),
    };
    if (!(event.key in actions)) return;
    event.preventDefault();
    actions[event.key]();
  }
}
