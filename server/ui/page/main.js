// Starts the console, and shows the view that the address names.
import {onLoginNeeded} from './api/gateway.js';
import {pulse, startPulse} from './api/pulse.js';
import {ClusterView} from './cluster/view.js';
import {parseRoute} from './data/route.js';
import {showFrame} from './frame.js';
import {KeysView} from './keys/view.js';
import {askForLogin} from './login.js';
import {byId} from './widgets/dom.js';

/** @type {{name: string, view: ClusterView | KeysView, stop: AbortController} | undefined} */
let shown;

function navigate() {
  const route = parseRoute(location.hash);
  if (shown?.name !== route.view) {
    shown?.stop.abort();
    const stop = new AbortController();
    const view = route.view === 'keys' ? new KeysView(stop.signal) : new ClusterView(stop.signal);
    shown = {name: route.view, view, stop};
    byId('view').replaceChildren(view.element);
  }
  if (shown.view instanceof KeysView) shown.view.select(route);
  showFrame();
}

onLoginNeeded(askForLogin);
addEventListener('hashchange', navigate);
pulse.events.addEventListener('beat', showFrame);
startPulse();
navigate();
