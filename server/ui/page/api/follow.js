// Follows the changes of keys. A watch only tells that something has changed:
//
//   open a watch -> read what the page shows -> wait for an event -> close the watch -> rest
//
// The watch is open before the reading begins, so no change is missed. It closes at its first
// event, so a flood of writes costs the member and the browser no more than a trickle.
import {rangeFields} from '../data/ranges.js';
import {currentUser, post} from './gateway.js';
import {sleep, whenVisible} from './pace.js';
import {pulse} from './pulse.js';
import {readableRanges, refreshRights, rightsVersion} from './rights.js';

const ROUND_MS_MIN = 500;
const ROUND_MS_WITHOUT_WATCH = 2000;
// A new round also replaces a connection that has died in silence.
const ROUND_MS_MAX = 30_000;
// A slow reading, such as a search in many keys, is followed by a longer rest.
const REST_PER_READING = 4;
const REST_MS_MAX = 5000;

/**
 * No watch reports new rights, a compaction, a restored snapshot, or the return of a leader. The
 * member even keeps a watch open for a while after its user has lost the permission.
 * @returns {string} a text that changes with each of those
 */
export const circumstances = () =>
  [pulse.restarts, pulse.recoveries, pulse.overview?.compactRevision ?? 0, rightsVersion()].join();

/**
 * Resolves with true at the first event, and with false if the watch fails or ends.
 * @param {AbortSignal} signal  @param {() => void} onOpen
 */
async function firstEvent(signal, onOpen) {
  const ranges = readableRanges();
  // With `fragment`, the deletion of a million keys does not come as one message.
  const body = ranges.map((range) =>
    JSON.stringify({create_request: {...rangeFields(range), fragment: true}})).join('\n');
  if (ranges.length === 0) return false;
  try {
    const response = await post('watch', body, signal);
    const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    for (let text = ''; reader;) {
      const {done, value} = await reader.read();
      text += value;
      if (done || /"(canceled|error)"/.test(text)) break;
      if (text.includes('"events"')) return true;
      if (text.split('"created"').length > ranges.length) onOpen();
    }
  } catch {
    // The next reading meets the same fault, and shows it.
  }
  return false;
}

/**
 * Calls `read` now, and again after changes, until the signal aborts.
 * @param {() => Promise<boolean>} read resolves with false if it has failed
 * @param {AbortSignal} signal
 */
export async function follow(read, signal) {
  while (!signal.aborted) {
    const user = currentUser();
    await refreshRights();
    const round = new AbortController();
    const end = () => round.abort();
    signal.addEventListener('abort', end);
    document.addEventListener('visibilitychange', end);
    const before = circumstances();
    pulse.events.addEventListener('beat',
      () => refreshRights().then(() => circumstances() !== before && end()), round);

    const opening = new AbortController();
    const event = firstEvent(round.signal, () => opening.abort()).finally(() => {
      opening.abort();
      end();
    });
    await sleep(ROUND_MS_WITHOUT_WATCH, opening.signal);
    if (!opening.signal.aborted) end();

    const begun = performance.now();
    const isRead = !signal.aborted && await read();
    const took = performance.now() - begun;
    if (isRead) await sleep(ROUND_MS_MAX, round.signal);
    end();
    signal.removeEventListener('abort', end);
    document.removeEventListener('visibilitychange', end);

    if (user !== currentUser()) continue; // The reading has waited for the login.
    const least = isRead && await event ? ROUND_MS_MIN : ROUND_MS_WITHOUT_WATCH;
    const roundMs = Math.max(least, took + Math.min(took * REST_PER_READING, REST_MS_MAX));
    await sleep(begun + roundMs - performance.now(), signal);
    await whenVisible();
  }
}
