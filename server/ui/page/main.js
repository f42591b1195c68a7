// Starts the console, and shows the view that the address names.
import {AccessView} from './access/view.js';
import {ActivityView} from './activity/view.js';
import {forgetRefusals, onLoginNeeded} from './api/gateway.js';
import {pulse, startPulse} from './api/pulse.js';
import {ClusterView} from './cluster/view.js';
import {parseRoute} from './data/route.js';
import {showFrame} from './frame.js';
import {KeysView} from './keys/view.js';
import {askForLogin} from './login.js';
import {byId} from './widgets/dom.js';

/** @typedef {import('./data/route.js').Route} Route */
/** @typedef {{element: Element, select?: (route: Route) => unknown}} View */

/** @type {Record<string, new (signal: AbortSignal) => View>} */
const CLASSES = {cluster: ClusterView, keys: KeysView, activity: ActivityView, access: AccessView};

/** @type {{name: string, view: View, stop: AbortController} | undefined} */
let shown;

function navigate() {
  const route = parseRoute(location.hash);
  if (shown?.name !== route.view) {
    shown?.stop.abort();
    const stop = new AbortController();
    const view = new CLASSES[route.view](stop.signal);
    shown = {name: route.view, view, stop};
    byId('view').replaceChildren(view.element);
  }
  shown.view.select?.(route);
  showFrame();
}

onLoginNeeded(askForLogin);
for (const act of ['click', 'hashchange']) addEventListener(act, forgetRefusals, {capture: true});
addEventListener('hashchange', navigate);
pulse.events.addEventListener('beat', showFrame);
startPulse();
navigate();
