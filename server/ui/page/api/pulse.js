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
  /** Dispatches "beat" after each attempt. */
  events: new EventTarget(),
};

export const startPulse = () => repeat(PULSE_MS, async () => {
  try {
    const {bytes, bytesInUse} = (pulse.overview = await readOverview());
    pulse.sizes = [...pulse.sizes.slice(-SAMPLES_MAX), {ms: performance.now(), bytes, bytesInUse}];
    pulse.error = null;
  } catch (error) {
    pulse.error = error;
  }
  pulse.events.dispatchEvent(new Event('beat'));
});
