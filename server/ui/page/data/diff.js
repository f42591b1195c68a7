// The lines in which two values differ.
import {asText, hexDump} from './bytes.js';
import {coloured, syntaxOf} from './colours.js';
import {hasCrlf} from './editable.js';
import {equalEnds, shortestEdits} from './edits.js';
import {addExcerpts} from './excerpts.js';
import {formatJson, parseJson} from './json.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {import('./colours.js').Syntax} Syntax */
/**
 * @typedef {{kind: 'same' | 'added' | 'removed' | 'gap', bytes: Bytes,
 *            parts?: import('./colours.js').Part[],
 *            excerpts?: import('./excerpts.js').Excerpt[],
 *            marks?: import('./excerpts.js').Excerpt[]}} Line
 *   A line has `marks` if the other value has a similar line. They say where the two differ.
 */

const EDITS_MAX = 4000;
const CONTEXT_LINES = 3;

/** @type {((value: Bytes) => Bytes | null)[]} The most readable form first. */
const FORMS = [
  (value) => (parseJson(value) ? formatJson(value) : null),
  (value) => (asText(value) !== null && hasCrlf(value) ? value.replaceAll('\r\n', '\n') : null),
  (value) => (asText(value) !== null ? value : null),
];

/**
 * Takes the first form that fits both values and does not hide their difference.
 * @param {Bytes} before  @param {Bytes} after
 */
function inOneForm(before, after) {
  for (const form of FORMS) {
    const [left, right] = [before, after].map((value) => value && form(value));
    if (left !== null && right !== null && left !== right) return [left, right];
  }
  return [hexDump(before), hexDump(after)];
}

/** @param {Line['kind']} kind  @param {Bytes[]} lines  @returns {Line[]} */
const marked = (kind, lines) => lines.map((bytes) => ({kind, bytes}));

/**
 * Lists with too many differences count as replaced altogether.
 * @param {Bytes[]} left  @param {Bytes[]} right
 */
function compare(left, right) {
  const edits = shortestEdits(left, right, EDITS_MAX);
  if (!edits) return marked('removed', left).concat(marked('added', right));
  const stretches = [];
  let done = 0;
  for (const {kind, left: l, right: r} of edits) {
    stretches.push(marked('same', left.slice(done, l)),
      marked(kind, [kind === 'added' ? right[r] : left[l]]));
    done = kind === 'added' ? l : l + 1;
  }
  return stretches.flat().concat(marked('same', left.slice(done)));
}

/** @param {Line[]} lines */
function withGaps(lines) {
  /** @type {Line[]} */
  const kept = [];
  lines.forEach((line, at) => {
    const near = lines.slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1);
    if (near.some(({kind}) => kind !== 'same')) kept.push(line);
    else if (kept[kept.length - 1]?.kind !== 'gap') kept.push({kind: 'gap', bytes: ''});
  });
  return kept;
}

/** @param {Line[]} lines all lines of a text  @param {Syntax} syntax */
function addColours(lines, syntax) {
  coloured(syntax, lines.map((line) => line.bytes))
    .forEach((parts, at) => (lines[at].parts = parts));
}

/**
 * @param {Bytes} before  @param {Bytes} after  @param {Syntax} [syntax] if it is known
 * @returns {Line[]} empty if the values are equal
 */
export function diff(before, after, syntax) {
  if (before === after) return [];
  const texts = inOneForm(before, after);
  const haveLastLineEnd = texts.every((text) => text === '' || text.endsWith('\n'));
  const [left, right] =
    texts.map((text) => (text ? (haveLastLineEnd ? text.slice(0, -1) : text).split('\n') : []));
  const [head, tail] = equalEnds(left, right);
  const lines = marked('same', left.slice(0, head)).concat(
    compare(left.slice(head, left.length - tail), right.slice(head, right.length - tail)),
    marked('same', left.slice(left.length - tail)));
  addColours(lines.filter(({kind}) => kind !== 'added'), syntax ?? syntaxOf(texts[0]));
  addColours(lines.filter(({kind}) => kind !== 'removed'), syntax ?? syntaxOf(texts[1]));
  const shown = withGaps(lines);
  addExcerpts(shown);
  return shown;
}
