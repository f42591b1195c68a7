// What surrounds every view: the bar at the top, and the notice if the member has a problem.
import {ApiError, currentUser} from './api/gateway.js';
import {pulse} from './api/pulse.js';
import {findings, hasUnknownLinks, outOfService} from './data/health.js';
import {VIEWS, parseRoute} from './data/route.js';
import {counted} from './data/units.js';
import {logOut} from './login.js';
import {byId, h, show} from './widgets/dom.js';
import {icon} from './widgets/icons.js';
import {iconButton, messageOf, notice} from './widgets/parts.js';

const THEME_KEY = 'quorate-theme';
const root = document.documentElement;
root.dataset.theme = localStorage.getItem(THEME_KEY) ?? '';

const prefersDark = matchMedia('(prefers-color-scheme: dark)');
prefersDark.onchange = showFrame;

const systemTheme = () => (prefersDark.matches ? 'dark' : 'light');
const otherTheme = () => ((root.dataset.theme || systemTheme()) === 'dark' ? 'light' : 'dark');

/** A switch back to the system's theme follows the system again. */
function switchTheme() {
  root.dataset.theme = otherTheme() === systemTheme() ? '' : otherTheme();
  localStorage.setItem(THEME_KEY, root.dataset.theme);
  showFrame();
}

/** @returns {[level: string, text: string]} */
function health() {
  const {overview, error} = pulse;
  if (error) return ['bad', 'No connection'];
  if (!overview) return ['', 'Connecting'];
  if (overview.isStarting) return ['bad', 'Starting'];
  if (!overview.leader) return ['bad', 'No leader'];
  const all = findings(overview);
  if (all.length > 0) return [all[0].level, counted(all.length, 'problem')];
  return hasUnknownLinks(overview) ? ['', 'Peer links unknown'] : ['good', 'Healthy'];
}

/** @returns {import('./data/health.js').Finding | null} */
function worstFinding() {
  const {overview, error} = pulse;
  if (!error) return overview && outOfService(overview);
  const isDown = error instanceof ApiError && error.code === 0;
  return {
    level: 'bad',
    title: `${overview?.self?.name ?? 'The member'} ${isDown ? 'does not respond' : 'fails'}`,
    advice: `${isDown ? '' : messageOf(error)} The console keeps trying. ` +
      'What it shows may be out of date.',
  };
}

export function showFrame() {
  const {view} = parseRoute(location.hash);
  const member = pulse.overview?.self?.name;
  const user = currentUser();
  const [level, text] = health();
  const tabs = Object.entries(VIEWS).map(([name, label]) =>
    h('a', {href: `#${name}`, 'aria-current': name === view && 'page'}, icon(name), label));
  document.title = [VIEWS[view], member, 'Quorate'].filter(Boolean).join(' · ');
  show(byId('bar'),
    h('span.brand', {}, h('img', {src: 'logo.svg', alt: ''}), h('span', {}, 'Quorate')),
    h('nav', {'aria-label': 'Views'}, tabs),
    h('a.health', {href: '#cluster', class: level}, h('span.dot'), h('span', {}, text),
      member && h('span.muted.wide', {}, `on ${member}`)),
    iconButton(otherTheme(), `Switch to the ${otherTheme()} theme`, switchTheme),
    user !== null && h('span.user.wide', {}, icon('user'), h('span', {}, user)),
    user !== null && iconButton('leave', 'Log out', logOut));
  const finding = worstFinding();
  show(byId('notice'), finding && notice(finding));
}
