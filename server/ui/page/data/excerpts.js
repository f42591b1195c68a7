// Chooses what a diff shows of its long lines: the places where they have changed.
import {equalEnds, shortestEdits} from './edits.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {import('./diff.js').Line} Line */
/** @typedef {[from: number, to: number]} Excerpt */

const LINE_BYTES_MAX = 2000;
const CONTEXT_BYTES = 100;
const EDITS_MAX = 200;

/** @param {Bytes} bytes  @param {number} at  @returns {number} not within a UTF-8 character */
function boundary(bytes, at) {
  const last = Math.min(at + 3, bytes.length);
  while (at < last && (bytes.charCodeAt(at) & 0xc0) === 0x80) ++at;
  return Math.min(at, bytes.length);
}

/** @param {Line} line  @param {Excerpt[]} places in order */
function showPlaces(line, places) {
  if (line.bytes.length <= LINE_BYTES_MAX) return;
  /** @type {Excerpt[]} */
  const excerpts = [];
  for (const [begin, end] of places) {
    const from = begin > CONTEXT_BYTES ? boundary(line.bytes, begin - CONTEXT_BYTES) : 0;
    const to = boundary(line.bytes, end + CONTEXT_BYTES);
    const last = excerpts[excerpts.length - 1];
    if (last && from <= last[1]) last[1] = Math.max(last[1], to);
    else excerpts.push([from, to]);
  }
  line.excerpts = excerpts;
}

/**
 * Lines with many changes show the first and the last ones.
 * @param {Line} removed  @param {Line} added
 */
function showChanges(removed, added) {
  const [head, tail] = equalEnds(removed.bytes, added.bytes);
  const [left, right] = [removed, added].map(({bytes}) => bytes.slice(head, bytes.length - tail));
  const edits = shortestEdits(left, right, EDITS_MAX);
  if (edits?.length === 0) return;
  for (const [line, side] of /** @type {const} */ ([[removed, 'left'], [added, 'right']])) {
    const end = line.bytes.length - tail;
    showPlaces(line, edits?.map((edit) => [head + edit[side], head + edit[side] + 1]) ?? [
      [head, Math.min(end, head + LINE_BYTES_MAX / 2)],
      [Math.max(head, end - LINE_BYTES_MAX / 2), end]]);
  }
}

/** @param {Line[]} lines of a diff. In each change, the removed lines precede the added ones. */
export function addExcerpts(lines) {
  /** @type {Line[]} The long lines that this change has removed, and that have no partner yet. */
  let removed = [];
  for (const line of lines) {
    showPlaces(line, [[0, LINE_BYTES_MAX - CONTEXT_BYTES]]);
    if (line.kind === 'same') removed = [];
    if (line.bytes.length <= LINE_BYTES_MAX / 2) continue;
    if (line.kind === 'removed') removed.push(line);
    const partner = line.kind === 'added' && removed.shift();
    if (partner) showChanges(partner, line);
  }
}
