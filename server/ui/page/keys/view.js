// The view "Keys": the search and the tree, and beside them the selected key or folder.
import {follow} from '../api/follow.js';
import {currentUser} from '../api/gateway.js';
import {childOf} from '../api/pace.js';
import {pulse} from '../api/pulse.js';
import {mayWriteAny, readableRanges} from '../api/rights.js';
import {parseKey} from '../data/escapes.js';
import {foldersOf} from '../data/ranges.js';
import {count} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {icon} from '../widgets/icons.js';
import {
  button, emptyState, errorState, hiddenKeysNote, liveButton, loading,
} from '../widgets/parts.js';
import {createKey} from './editor.js';
import {FolderPanel} from './folder_panel.js';
import {KeyPanel} from './key_panel.js';
import {Listing} from './listing.js';
import {Tree} from './tree.js';

const TYPING_MS = 150;

export class KeysView {
  search = h('input', {type: 'search', 'placeholder': 'Search keys', 'aria-label': 'Search keys',
    spellcheck: 'false', autocapitalize: 'none', autocomplete: 'off'});
  create = h('div');
  state = h('div.tree-state');
  v2Hint = h('p.v2-hint', {}, 'This store has v2 keys, which are not shown here. Read them with ',
    h('code', {}, 'ETCDCTL_API=2 quoratectl ls -r'), ', or at ', h('code', {}, '/v2/keys'), '.');
  note = h('div');
  foot = h('div.card-foot');
  details = h('section.card.details', {'aria-label': 'Details'});
  /** @type {KeyPanel | FolderPanel | undefined} */
  panel;
  /** @type {Record<'search' | 'panel' | 'follow', AbortController | null>} */
  running = {search: null, panel: null, follow: null};

  /** @param {AbortSignal} signal aborts when the view goes */
  constructor(signal) {
    this.signal = signal;
    this.root = new Listing('', '', signal);
    this.tree = new Tree(this.root);
    this.element = h('div.keys', {}, h('h1.unseen', {}, 'Keys'),
      h('section.card.browser', {},
        h('div.tools', {}, h('div.search', {}, icon('search'), this.search, h('kbd', {}, '/')),
          this.create),
        this.state, this.tree.element, this.v2Hint, this.note, this.foot),
      this.details);
    this.listen();
    this.root.unfold().then(() => this.draw());
    this.setLive(true);
  }

  listen() {
    pulse.events.addEventListener('beat', () => this.drawFoot(), {signal: this.signal});
    let timer = 0;
    this.search.oninput = () => {
      clearTimeout(timer);
      timer = setTimeout(() => this.startSearch(), TYPING_MS);
    };
    this.search.onkeydown = (event) => {
      if (event.key !== 'ArrowDown' && event.key !== 'Enter') return;
      event.preventDefault();
      this.tree.element.focus();
    };
    document.addEventListener('keydown', (event) => {
      const isTyping = event.target === this.search || document.querySelector('dialog');
      if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      this.search.select();
      this.search.focus();
    }, {signal: this.signal});
  }

  /**
   * Stops the work of that name.
   * @param {keyof KeysView['running']} name  @returns its next signal
   */
  restart(name) {
    this.running[name]?.abort();
    return (this.running[name] = childOf(this.signal)).signal;
  }

  /** @param {boolean} isLive */
  setLive(isLive) {
    const signal = this.restart('follow');
    if (isLive) follow(() => this.refresh(), signal);
    else this.running.follow = null;
    this.draw();
  }

  async refresh() {
    const results = await Promise.all([this.tree.listing.refresh(), this.panel?.refresh() ?? true]);
    this.draw();
    return results.every(Boolean);
  }

  async startSearch() {
    const contains = parseKey(this.search.value.trim());
    const signal = this.restart('search');
    const listing = contains ? new Listing('', contains, signal) : this.root;
    Object.assign(this.tree, {listing, rows: [], cursor: undefined, cursorAt: 0});
    this.tree.element.scrollTop = 0;
    this.draw();
    await listing.refresh();
    this.draw();
    if (listing === this.root) this.tree.moveToSelected();
  }

  /** @param {import('../data/route.js').Route} route */
  async select({key, folder = '', tab = 'value', revision}) {
    const until = /^\d{1,15}$/.test(revision ?? '') ? Number(revision) : 0;
    // As a bare prefix, "shop" would include the keys of "shopping/".
    if (folder !== '' && !folder.endsWith('/')) folder += '/';
    if (this.panel instanceof KeyPanel && this.panel.key === key &&
        this.panel.history.until === until) return this.panel.showTab(tab);
    const signal = this.restart('panel');
    const onChange = () => this.refresh();
    this.panel = key === undefined ? new FolderPanel(folder, onChange, signal) :
      new KeyPanel(key, tab, until, onChange, signal);
    this.details.replaceChildren(this.panel.element);
    this.panel.refresh();
    const kind = key === undefined ? 'folder' : 'key';
    this.tree.selected = {kind, key: key ?? folder};
    // A link ends a search that would hide its target.
    if (!(key ?? '').includes(this.tree.listing.contains)) {
      this.search.value = '';
      this.startSearch();
    }
    const isFromTree = this.tree.cursor?.key === this.tree.selected.key;
    this.draw();
    // On a narrow screen the details are below the tree.
    if (key !== undefined) this.details.scrollIntoView({block: 'nearest'});
    await Promise.all([this.root.reveal(kind, key ?? folder), this.root.reading]);
    this.draw();
    if (!signal.aborted && !isFromTree) this.tree.moveToSelected();
  }

  /** @returns what stands in the place of a tree without rows */
  placeholder() {
    const {entries, error, contains} = this.tree.listing;
    if (!entries && error) return errorState(error, () => this.refresh());
    if (!entries) return loading(contains ? 'Searching…' : undefined);
    if (entries.length > 0) return null;
    if (contains) {
      return emptyState('search', 'No key contains this',
        h('p', {}, 'The search matches key names, and is case-sensitive.'));
    }
    if (readableRanges().length === 0) {
      return emptyState('lock', 'No permission', h('p', {}, 'Your roles cannot read any key.'));
    }
    return emptyState('keys', currentUser() === null ? 'No keys yet' : 'No keys that you may read',
      h('p', {}, 'New keys show here at once.'));
  }

  /** @returns {string} the folder in which a new key begins */
  get currentFolder() {
    const {kind, key = ''} = this.tree.selected ?? {};
    return kind === 'folder' ? key : foldersOf(key).pop() ?? '';
  }

  draw() {
    const placeholder = this.placeholder();
    show(this.state, placeholder);
    this.tree.element.hidden = placeholder !== null;
    this.tree.update();
    show(this.create, button('New key', () => createKey(this.currentFolder, () => this.refresh()),
      {symbol: 'plus', class: 'primary', disabled: !mayWriteAny()}));
    this.drawFoot();
  }

  drawFoot() {
    this.v2Hint.hidden = !pulse.overview?.hasV2Keys;
    show(this.note, hiddenKeysNote(''));
    const {entries, next, contains, error} = this.tree.listing;
    const isLive = this.running.follow !== null;
    const found = contains && entries && `${count(entries.length)}${next ? ' or more' : ''} found`;
    show(this.foot,
      h('span.grow', {}, found || h('a', {href: '#keys'}, 'All keys')),
      liveButton(isLive, error ?? pulse.error, () => this.setLive(!isLive)));
  }
}
