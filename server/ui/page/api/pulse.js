// Asks the member every second how it is doing, and keeps the sizes for their chart.
import {readOverview} from './cluster.js';
import {repeat} from './pace.js';

export const PULSE_MS = 1000;
export const SAMPLES_MAX = 300;
// The connections of a frozen member have timed out by then.
const LINK_ADVICE_DELAY_MS = 8000;

export const pulse = {
  /** @type {import('./cluster.js').Overview | null} The last one that has arrived. */
  overview: null,
  /** @type {unknown} Of the last attempt. */
  error: null,
  /** @type {{ms: number, bytes: number, bytesInUse: number}[]} */
  sizes: [],
  /** Counts the member's restarts. After one, the store may be an older one from a snapshot. */
  restarts: 0,
  /** Counts how often the member has got a leader after a time without one. */
  recoveries: 0,
  /** Dispatches "beat" after each attempt. */
  events: new EventTarget(),
};

/** @type {Map<string | undefined, {startTime: number, revision: number}>} By the member's id. */
const lastByMember = new Map();
/** @type {string[] | undefined} A proxy may pass each request to another one of these. */
let memberIds;

/** @param {import('./cluster.js').Overview} overview */
function noteRestart({self, members, time, uptime, revision, isStarting}) {
  if (isStarting) return;
  const last = lastByMember.get(self?.id);
  const startTime = time - uptime;
  // Both times are in whole seconds, so their difference wavers by one.
  const isSame = last ? Math.abs(startTime - last.startTime) <= 1 && revision >= last.revision :
    !self || (memberIds?.includes(self.id) ?? true);
  if (!isSame) ++pulse.restarts;
  memberIds = members.map(({id}) => id);
  lastByMember.set(self?.id, {startTime, revision});
}

/** @type {Map<string, number>} When each broken link was first reported, by its title. */
let brokenSinceMs = new Map();

/**
 * A member that has just frozen looks like one with a wrong peer URL, so that advice must wait.
 * @param {import('./cluster.js').Overview} overview
 */
function delayLinkAdvice({findings}) {
  const nowMs = performance.now();
  const links = findings.filter(({kind}) => kind === 'peer-link');
  brokenSinceMs = new Map(links.map(({title}) => [title, brokenSinceMs.get(title) ?? nowMs]));
  for (const link of links) {
    if (nowMs - (brokenSinceMs.get(link.title) ?? nowMs) > LINK_ADVICE_DELAY_MS) continue;
    link.advice = 'It may have just stopped. The console knows more in a few seconds.';
  }
}

export const startPulse = () => repeat(PULSE_MS, async () => {
  try {
    const before = pulse.overview;
    const {bytes, bytesInUse, leader} = (pulse.overview = await readOverview());
    noteRestart(pulse.overview);
    delayLinkAdvice(pulse.overview);
    if (before && !before.leader && leader) ++pulse.recoveries;
    pulse.sizes = [...pulse.sizes.slice(-SAMPLES_MAX), {ms: performance.now(), bytes, bytesInUse}];
    pulse.error = null;
  } catch (error) {
    pulse.error = error;
  }
  pulse.events.dispatchEvent(new Event('beat'));
});
