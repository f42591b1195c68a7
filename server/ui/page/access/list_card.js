// A card with the users or the roles. The API gives the names at once, and the details one by one,
// so the card reads the details of one page only.
import {count} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {PLAIN, emptyState, errorState, loading, pager, withinPages} from '../widgets/parts.js';

/** @typedef {import('../widgets/dom.js').Child} Child */

const PAGE_ITEMS = 10;

/** @template {{name: string}} Item */
export class ListCard {
  tools = h('div');
  body = h('div.list');
  /** @type {string[]} */
  names = [];
  /** @type {Item[] | null} Those of the page. */
  items = null;
  first = 0;
  round = 0;
  /** @type {unknown} */
  error = null;

  /**
   * @param {'Users' | 'Roles'} title  @param {(name: string) => Promise<Item>} readItem
   * @param {(item: Item) => Child} drawItem
   */
  constructor(title, readItem, drawItem) {
    this.noun = title.toLowerCase();
    this.readItem = readItem;
    this.drawItem = drawItem;
    this.filter = h('input', {type: 'search', placeholder: 'Filter',
      'aria-label': `Filter the ${this.noun}`, ...PLAIN});
    this.filter.oninput = () => this.turnTo(0);
    this.element = h('section.card', {class: this.noun},
      h('div.card-head', {}, h('h2', {}, title), this.filter, this.tools), this.body);
    this.draw();
  }

  get matching() {
    const typed = this.filter.value.trim().toLowerCase();
    return this.names.filter((name) => name.toLowerCase().includes(typed));
  }

  /** @param {string[]} names  @returns {Promise<boolean>} success */
  take(names) {
    this.names = names;
    return this.turnTo(withinPages(this.first, PAGE_ITEMS, this.matching.length));
  }

  /** @param {number} first  @returns {Promise<boolean>} success */
  async turnTo(first) {
    const round = ++this.round;
    this.first = first;
    const page = this.matching.slice(first, first + PAGE_ITEMS);
    const result = await Promise.all(page.map(this.readItem))
      .then((items) => ({items, error: null}), (error) => ({error}));
    if (round === this.round) Object.assign(this, result).draw();
    return !result.error;
  }

  content() {
    if (this.error) return errorState(this.error, () => this.turnTo(this.first));
    if (!this.items) return loading();
    if (this.items.length === 0) {
      return emptyState('user', this.names.length === 0 ? `No ${this.noun}` :
        `None of the ${count(this.names.length)} ${this.noun} has this in its name`);
    }
    return [
      h('ul', {}, this.items.map((item) => h('li', {'data-id': item.name}, this.drawItem(item)))),
      pager(this.first, PAGE_ITEMS, this.matching.length, (first) => this.turnTo(first))];
  }

  draw() {
    show(this.body, this.content());
  }
}
