// What surrounds every view: the bar at the top, and the notice if the member has a problem.
import {ApiError, currentUser} from './api/gateway.js';
import {pulse} from './api/pulse.js';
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
  const problems = overview.findings.filter(({isProblem}) => isProblem);
  if (problems.length > 0) return [problems[0].level, counted(problems.length, 'problem')];
  if (overview.health !== 'healthy') return ['', 'Health unknown'];
  return overview.hasUnknownLinks ? ['', 'Peer links unknown'] : ['good', 'Healthy'];
}

/**
 * Says why the page cannot show or change keys as usual.
 * @param {import('./api/cluster.js').Overview} overview
 */
function outOfService({leader, members, self, isStarting}) {
  if (leader && !isStarting) return null;
  const voters = members.filter((member) => !member.isLearner);
  const away = voters.filter((member) => !member.isUp).length;
  const cause = away > 0 ? `It cannot reach ${away} of ${counted(voters.length, 'member')}.` :
    leader ? 'It is catching up.' : 'An election is running.';
  const effect = isStarting ? 'It serves no keys yet.' :
    'Changes fail until there is a leader, and the keys shown here may be out of date.';
  return {
    level: 'bad',
    title: `${self?.name ?? 'This member'} ${isStarting ? 'is starting' : 'has no leader'}`,
    advice: `${cause} ${effect}`,
  };
}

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
