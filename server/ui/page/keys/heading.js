// The head of the details: the path of a key or folder, and the buttons that change it.
import {folderLink} from '../data/route.js';
import {h} from '../widgets/dom.js';
import {icon} from '../widgets/icons.js';
import {button, crumbs} from '../widgets/parts.js';

/**
 * @param {'key' | 'folder'} kind  @param {import('../data/bytes.js').Bytes} path
 * @param {import('../widgets/dom.js').Child} buttons
 */
export const heading = (kind, path, buttons) => h('div.heading', {},
  h('h2', {}, icon(kind), h('span', {}, path === '' ? 'All keys' :
    crumbs(path, (folder, name) => h('a', {href: folderLink(folder)}, name)))),
  h('div.buttons', {}, buttons));

/**
 * @param {string} label  @param {string} symbol  @param {boolean} isAllowed
 * @param {() => unknown} run
 */
export const changeButton = (label, symbol, isAllowed, run) => button(label, run, {
  symbol, class: symbol === 'delete' ? 'deletes' : '', disabled: !isAllowed,
  title: !isAllowed && 'Your roles do not allow this.',
});
