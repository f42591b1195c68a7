// The small parts that all views share.
import {ApiError} from '../api/gateway.js';
import {pulse} from '../api/pulse.js';
import {mayRead} from '../api/rights.js';
import {boundary, fromText} from '../data/bytes.js';
import {keyRuns, valueRuns} from '../data/escapes.js';
import {prefixRange} from '../data/ranges.js';
import {printTime} from '../data/times.js';
import {count} from '../data/units.js';
import {h} from './dom.js';
import {icon} from './icons.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('./dom.js').Child} Child */

const KEY_BYTES_SHOWN = 1000;

/** @param {import('../data/escapes.js').Run[]} runs */
const runNodes = (runs) =>
  runs.map(({text, isEscape}) => (isEscape ? h('span.escape', {}, text) : text));

/** @param {Bytes} part of a key  @param {'ends' | 'goes on'} then what the key does after it */
export function keyPartText(part, then) {
  const end = boundary(part, KEY_BYTES_SHOWN);
  return h('bdi.key', {dir: 'ltr'},
    runNodes(keyRuns(part.slice(0, end), then)), end < part.length && '…');
}

/** @param {Bytes} key */
export const keyText = (key) => keyPartText(key, 'ends');

/** @param {Bytes} value */
export const valueText = (value) => runNodes(valueRuns(value));

/**
 * @param {import('../data/colours.js').Part[]} parts
 * @param {(bytes: Bytes) => (Node | string)[]} textOf gets each part in turn
 */
export const colouredText = (parts, textOf = valueText) => parts.flatMap(({kind, bytes}) =>
  (kind ? h('span', {class: `syntax-${kind}`}, textOf(bytes)) : textOf(bytes)));

/** @param {number} time of a revision; 0: unknown */
export function timeText(time) {
  if (time === 0) {
    return h('span.time.muted', {title: 'This member does not know when the revision was made.'},
      'time unknown');
  }
  const [day, ...clock] = printTime(time).split(' ');
  const datetime = new Date(time * 1000).toISOString().replace('.000', '');
  return h('time.time', {datetime, title: datetime}, h('span.day', {}, `${day} `),
    clock.join(' '));
}

/** @type {Record<string, string>} */
const AUTHORS = {NO_AUTH: 'no authentication', EXPIRY: 'lease expiry', HIDDEN: 'another user'};

/** @param {import('../api/times.js').Origin} origin */
export const authorText = ({author, user}) => (author === 'USER' ?
  h('span.author', {title: 'User'}, keyText(fromText(user))) :
  h('i.author.muted', {}, AUTHORS[author] ?? 'user unknown'));

/** Labels figures that are not those of the whole cluster. */
export const onMember = () =>
  pulse.overview?.self && h('span.muted.member-name', {}, `on ${pulse.overview.self.name}`);

/** @param {Bytes} prefix of the keys that are listed, counted or measured */
export const hiddenKeysNote = (prefix) => !mayRead(prefixRange(prefix)) &&
  h('p.hidden-keys.muted', {}, 'Only keys that you may read are included.');

/** @param {unknown} error  @returns {string} a message */
export function messageOf(error) {
  if (error instanceof ApiError && error.isDenied) return 'Your roles do not allow this.';
  if (error instanceof ApiError && error.isTooLarge) {
    return 'The request is too large. The limit is the member’s --max-request-bytes, ' +
      'which is 1.5 MiB by default.';
  }
  const message = error instanceof Error ? error.message : String(error);
  // Clients compare these two texts with etcd's, so the server cannot reword them.
  if (/is a future revision$/.test(message)) return 'The store has not reached that revision.';
  if (/revision has been compacted$/.test(message)) {
    return 'The history of that revision is compacted. Only a backup has it.';
  }
  return message.replace(/^[a-z]/, (first) => first.toUpperCase()).replace(/[^.]$/, '$&.');
}

/**
 * @param {string} label  @param {(event: Event) => unknown} onclick
 * @param {import('./dom.js').Attributes} more
 */
export const button = (label, onclick, {symbol, ...more} = {}) =>
  h('button', {type: 'button', onclick, ...more}, symbol && icon(symbol), label);

/** @param {string} symbol  @param {string} label  @param {() => unknown} onclick */
export const iconButton = (symbol, label, onclick, disabled = false) =>
  button('', onclick, {symbol, class: 'quiet square', title: label, 'aria-label': label, disabled});

/**
 * Buttons of which one is pressed.
 * @param {string} label  @param {string[]} names  @param {string} chosen
 * @param {(name: string) => void} choose
 */
export const choice = (label, names, chosen, choose) =>
  h('div.choice', {role: 'group', 'aria-label': label}, names.map((name) =>
    button(name, () => choose(name), {'aria-pressed': String(name === chosen)})));

/** @param {boolean} isLive  @param {unknown} error  @param {() => unknown} onclick */
export const liveButton = (isLive, error, onclick) => h('button.quiet.small.live', {
  class: !isLive ? '' : error ? 'bad' : 'good',
  title: isLive ? 'Stop following changes' : 'Follow changes',
  onclick,
}, h('span.dot'), !isLive ? 'Paused' : error ? 'Reconnecting' : 'Live');

/** The attributes of a field for names and keys. */
export const PLAIN = {spellcheck: 'false', autocapitalize: 'none', autocomplete: 'off'};

/** @param {string} label  @param {HTMLElement} input  @param {Child} [hint] */
export const field = (label, input, hint) =>
  h('label.field', {}, h('span', {}, label), input, hint && h('small.muted', {}, hint));

/** @param {Child} text  @param {string} level */
export const badge = (text, level = '') => h('span.badge', {class: level}, text);

/** @param {([string, Child] | false | null)[]} pairs */
export const facts = (pairs) => h('dl.facts', {}, pairs.map((pair) =>
  pair && h('div', {}, h('dt', {}, pair[0]), h('dd', {}, pair[1]))));

/**
 * @param {(string | false)[]} titles a title that ends in ">" is of numbers
 * @param {Child[][]} rows
 */
export function table(titles, rows) {
  /** @param {'th' | 'td'} tag  @param {Child[]} cells */
  const row = (tag, cells) => {
    const elements = cells.map((cell, at) =>
      h(tag, {class: String(titles[at]).endsWith('>') ? 'number' : ''}, cell));
    return h('tr', {'data-id': elements[0].textContent}, elements);
  };
  return h('table', {},
    h('thead', {}, row('th', titles.map((title) => title && title.replace('>', '')))),
    h('tbody', {}, rows.map((cells) => row('td', cells))));
}

/** @param {{level: string, title: string, advice: Child}} finding */
export const notice = ({level, title, advice}) => h('div.notice', {class: level},
  icon(level === 'warning' ? 'warning' : 'bad'),
  h('div', {}, h('strong', {}, `${title}. `), advice));

/**
 * The keys that a change touches.
 * @param {Child[]} lines one for each key that is named  @param {number} total
 */
export const touched = (lines, total = lines.length) => h('ul.touched', {},
  lines.map((line) => h('li', {}, line)),
  total > lines.length && h('li.muted', {}, `and ${count(total - lines.length)} more`));

/**
 * Bars in a row.
 * @param {Record<string, number>} amounts by the class of their colour  @param {number} most
 */
export const bars = (amounts, most) => h('div.bar', {}, Object.entries(amounts).map(
  ([tone, each]) => each > 0 &&
    h('span', {class: tone, style: {width: `${100 * each / most}%`}})));

/**
 * @param {number} first  @param {number} step  @param {number} total
 * @returns {number} `first`, or the first item of the last page if the list has become too short
 */
export const withinPages = (first, step, total) =>
  Math.min(first, Math.max(0, Math.ceil(total / step) - 1) * step);

/**
 * The foot of a list with several pages.
 * @param {number} first  @param {number} step  @param {number} total
 * @param {(first: number) => unknown} turnTo
 */
export function pager(first, step, total, turnTo) {
  /** @param {string} label  @param {number} to */
  const turn = (label, to) =>
    button(label, () => turnTo(to), {class: 'small', disabled: to < 0 || to >= total});
  const last = Math.min(total, first + step);
  return total > step && h('div.card-foot', {},
    h('span.grow', {}, `${count(first + 1)}–${count(last)} of ${count(total)}`),
    turn('Previous', first - step), turn('Next', first + step));
}

/** @param {string} title  @param {Child} [tools] */
export const cardHead = (title, tools) => h('div.card-head', {}, h('h2', {}, title), tools);

export const loading = (text = 'Loading…') =>
  h('div.state.loading', {role: 'status'}, h('span.spinner'), text);

/** @param {string} symbol  @param {string} title  @param {...Child} more */
export const emptyState = (symbol, title, ...more) =>
  h('div.state', {}, icon(symbol), h('strong', {}, title), ...more);

/** @param {unknown} error  @param {() => unknown} retry */
export const errorState = (error, retry) => (error instanceof ApiError && error.isDenied ?
  emptyState('lock', 'No permission', h('p', {}, 'Your roles do not allow you to read this.')) :
  emptyState('bad', 'This could not be read', h('p', {}, messageOf(error)),
    button('Try again', retry)));

/** @param {Bytes} path  @param {(folder: Bytes, name: Node) => Node} linkTo */
export function crumbs(path, linkTo) {
  const names = path.slice(0, KEY_BYTES_SHOWN).match(/[^/]*\/|[^/]+/g) ?? [];
  const last = Math.min(names.length - 1, 16);
  let end = 0;
  return names.slice(0, last + 1).map((name, at) => (at === last ?
    keyText(path.slice(end)) : linkTo(path.slice(0, (end += name.length)), keyText(name))));
}
