// Asks the member every second how it is doing, and keeps the sizes for their chart.
import {readOverview} from './cluster.js';
import {repeat} from './pace.js';

export const PULSE_MS = 1000;
export const SAMPLES_MAX = 300;

export const pulse = {
  /** @type {import('./cluster.js').Overview | null} The last one that has arrived. */
  overview: null,
  /** @type {unknown} Of the last attempt. */
  error: null,
  /** @type {{ms: number, bytes: number, bytesInUse: number}[]} */
  sizes: [],
  /** Counts the member's restarts. After one, the store may be an older one from a snapshot. */
  restarts: 0,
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

export const startPulse = () => repeat(PULSE_MS, async () => {
  try {
    const {bytes, bytesInUse} = (pulse.overview = await readOverview());
    noteRestart(pulse.overview);
    pulse.sizes = [...pulse.sizes.slice(-SAMPLES_MAX), {ms: performance.now(), bytes, bytesInUse}];
    pulse.error = null;
  } catch (error) {
    pulse.error = error;
  }
  pulse.events.dispatchEvent(new Event('beat'));
});
