// What the page shows is in its address, after the "#": "#keys?key=app/port&tab=history".
import {byteOf, fromText, hexOf} from './bytes.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{view: string, key?: Bytes, folder?: Bytes, tab?: string, revision?: string}} Route */

/** @type {Record<string, string>} The titles, by the names in the address. */
export const VIEWS = {cluster: 'Cluster', keys: 'Keys', activity: 'Activity', access: 'Access'};

const PARAMETERS = /** @type {const} */ (['key', 'folder', 'tab', 'revision']);

/** @param {Route} route */
export function linkTo(route) {
  const pairs = PARAMETERS.filter((name) => route[name]).map((name) =>
    `${name}=${route[name]?.replace(/[^\w/.:~-]/g, (byte) => `%${hexOf(byte)}`)}`);
  return `#${route.view}${pairs.length > 0 ? '?' : ''}${pairs.join('&')}`;
}

/** @param {Bytes} key */
export const keyLink = (key) => linkTo({view: 'keys', key});

/** @param {Bytes} folder */
export const folderLink = (folder) => linkTo({view: 'keys', folder});

/** @param {string} hash  @returns {Route} */
export function parseRoute(hash) {
  const view = Object.keys(VIEWS).find((name) => hash.startsWith(`#${name}`)) ?? 'cluster';
  /** @type {Route} */
  const route = {view};
  for (const name of PARAMETERS) {
    const value = hash.match(new RegExp(`[?&]${name}=([^&]+)`))?.[1];
    if (value) route[name] = fromText(value).replace(/%([0-9a-f]{2})/gi, (_, hex) => byteOf(hex));
  }
  return route;
}
