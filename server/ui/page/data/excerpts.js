// Finds the places where the lines of a diff have changed, and chooses what a long line shows.
import {boundary} from './bytes.js';
import {equalEnds, shortestEdits} from './edits.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {import('./diff.js').Line} Line */
/** @typedef {[from: number, to: number]} Excerpt */

const LINE_BYTES_MAX = 2000;
const CONTEXT_BYTES = 100;
const EDITS_MAX = 1500;
// What all lines of a diff may cost together. The time of a search is the square of its edits.
const BUDGET = {squaredEdits: 2 * EDITS_MAX ** 2, comparedBytes: 400_000};
// A word, or one character. A long run of letters, such as base64, is not a word.
const TOKEN = /\b\w{1,40}\b|[\xc0-\xff][\x80-\xbf]{0,3}|[^]/g;
// The search for a line's earlier form is limited to so many lines of a change, and so far away.
const PAIRED_LINES_MAX = 500;
const DISTANCE_MAX = 20;
const SAMPLES = 32;
const SAMPLE_BYTES_MAX = 12;
const LIKENESS_MIN = 0.3;

/** @param {Excerpt[]} places in order  @returns {Excerpt[]} with those joined that nearly touch */
function joined(places) {
  /** @type {Excerpt[]} */
  const all = [];
  for (const [from, to] of places) {
    const last = all[all.length - 1];
    if (last && from <= last[1] + 1) last[1] = Math.max(last[1], to);
    else all.push([from, to]);
  }
  return all;
}

/** @param {Line} line  @param {Excerpt[]} places in order */
function showPlaces(line, places) {
  if (line.bytes.length <= LINE_BYTES_MAX) return;
  line.excerpts = joined(places.map(([begin, end]) => [
    begin > CONTEXT_BYTES ? boundary(line.bytes, begin - CONTEXT_BYTES) : 0,
    boundary(line.bytes, end + CONTEXT_BYTES)]));
}

/**
 * Marks and shows every change. If they are too many, all from the first to the last is one change.
 * @param {Line} removed  @param {Line} added  @param {typeof BUDGET} budget
 */
function markChanges(removed, added, budget) {
  const [left, right] = [removed, added].map(({bytes}) => bytes.match(TOKEN) ?? []);
  const [head, tail] = equalEnds(left, right);
  const most = Math.min(EDITS_MAX, Math.floor(Math.sqrt(budget.squaredEdits)));
  const edits = shortestEdits(
    left.slice(head, left.length - tail), right.slice(head, right.length - tail), most);
  budget.squaredEdits -= (edits?.length ?? most) ** 2;
  if (edits?.length === 0) return;
  for (const [line, tokens, side] of
    /** @type {const} */ ([[removed, left, 'left'], [added, right, 'right']])) {
    const starts = [0];
    for (const token of tokens) starts.push(starts[starts.length - 1] + token.length);
    line.marks = joined(edits?.map(({kind, [side]: at}) =>
      [starts[head + at], starts[head + at + Number(kind === line.kind)]]) ??
      [[starts[head], starts[tokens.length - tail]]]);
    showPlaces(line, line.marks);
  }
}

/** @param {Bytes} one  @param {Bytes} other  @returns {number} about how much of one is in other */
function shareIn(one, other) {
  const bytes = Math.min(SAMPLE_BYTES_MAX, Math.ceil(one.length / 4));
  const step = Math.max(bytes, Math.ceil(one.length / SAMPLES));
  let found = 0;
  for (let at = 0; at < one.length; at += step) {
    if (other.includes(one.slice(at, at + bytes))) ++found;
  }
  return found && found / Math.ceil(one.length / step);
}

/**
 * The most similar lines pair up first. Without a budget, only lines at the same position do.
 * @param {Line[]} change its removed and added lines  @param {typeof BUDGET} budget
 */
function pairUp(change, budget) {
  const [removed, added] = ['removed', 'added'].map((wanted) =>
    change.filter(({kind}) => kind === wanted).slice(0, PAIRED_LINES_MAX));
  const pairs = removed.flatMap((old, at) => {
    const distance = budget.comparedBytes > 0 ? DISTANCE_MAX : 0;
    return added.slice(Math.max(0, at - distance), at + distance + 1).map((fresh) => {
      budget.comparedBytes -= old.bytes.length + fresh.bytes.length;
      return {old, fresh,
        likeness: (shareIn(old.bytes, fresh.bytes) + shareIn(fresh.bytes, old.bytes)) / 2};
    });
  });
  for (const {old, fresh, likeness} of pairs.sort((a, b) => b.likeness - a.likeness)) {
    if (likeness >= LIKENESS_MIN && !old.marks && !fresh.marks) markChanges(old, fresh, budget);
  }
}

/** @param {Line[]} lines of a diff */
export function addExcerpts(lines) {
  for (const line of lines) showPlaces(line, [[0, LINE_BYTES_MAX - CONTEXT_BYTES]]);
  const budget = {...BUDGET};
  let begin = 0;
  for (let at = 0; at <= lines.length; ++at) {
    if (['removed', 'added'].includes(lines[at]?.kind)) continue;
    pairUp(lines.slice(begin, at), budget);
    begin = at + 1;
  }
}
