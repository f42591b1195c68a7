// The icons: strokes on a grid of 16 by 16.
import {svg} from './dom.js';

/** @type {Record<string, string>} */
const PATHS = {
  bad: 'M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5M8 5v3.5M8 11v.01',
  chevron: 'm6 4 4 4-4 4',
  close: 'm4 4 8 8m0-8-8 8',
  cluster: 'M2 2.5h12v4.5H2zM2 9h12v4.5H2zM4.5 4.75v.01M4.5 11.25v.01',
  dark: 'M13.5 9.5a5.75 5.75 0 1 1-7-7 5 5 0 0 0 7 7',
  delete: 'M2.5 4h11M6 4V2.25h4V4M4 4l.6 9.75h6.8L12 4M6.75 6.75v4.5m2.5-4.5v4.5',
  download: 'M8 2v8.5M4.5 7 8 10.5 11.5 7M2.5 13.5h11',
  edit: 'm2.5 13.5.7-3.2 7.8-7.8 2.5 2.5-7.8 7.8zM9.5 4 12 6.5',
  folder: 'M1.75 3h4.5l1.5 1.75h6.5V13H1.75z',
  key: 'M3.5 1.75h5.5l3.5 3.5v9h-9zM8.75 2v3.5h3.5',
  keys: 'M5.25 7.75a3 3 0 1 0 0 6 3 3 0 0 0 0-6m2.25.75L13.5 2.5M11.5 4.5l2 2m-4 0L11 8',
  leave: 'M6 2.5H2.5v11H6M10.5 5l3 3-3 3M6 8h7.5',
  light: 'M8 5.25a2.75 2.75 0 1 0 0 5.5 2.75 2.75 0 0 0 0-5.5M8 1.25v1.5m0 10.5v1.5' +
    'M1.25 8h1.5m10.5 0h1.5M3.2 3.2l1.1 1.1m7.4 7.4 1.1 1.1m0-9.6-1.1 1.1' +
    'm-7.4 7.4-1.1 1.1',
  lock: 'M3.25 7h9.5v7h-9.5zM5.25 7V4.75a2.75 2.75 0 0 1 5.5 0V7',
  plus: 'M8 3v10M3 8h10',
  refresh: 'M13.25 8a5.25 5.25 0 1 1-1.6-3.8l1.6 1.55m0-3.25v3.25H10',
  search: 'M7 2.25a4.75 4.75 0 1 0 0 9.5 4.75 4.75 0 0 0 0-9.5m3.5 8.25 3.25 3.25',
  undo: 'M5.5 3 2.5 6l3 3m-3-3h7.25a3.75 3.75 0 0 1 0 7.5H6',
  user: 'M8 2.25a2.75 2.75 0 1 0 0 5.5 2.75 2.75 0 0 0 0-5.5M2.75 13.75c.5-5 10-5 10.5 0',
  warning: 'M8 2 1.5 13.5h13zM8 6.5v3m0 2v.01',
};

/** @param {string} name */
export const icon = (name) => svg('svg',
  {class: 'icon', viewBox: '0 0 16 16', 'aria-hidden': 'true'}, svg('path', {d: PATHS[name]}));
