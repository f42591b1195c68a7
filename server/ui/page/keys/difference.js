// Shows the lines of a diff. A button stands for each part that is left out.
import {partsBetween} from '../data/colours.js';
import {counted} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {button, colouredText, valueText} from '../widgets/parts.js';

/** @typedef {import('../data/diff.js').Line} Line */
/** @typedef {(label: string, reveal: () => unknown) => Element} Offer */

const FIRST_LINES = 40;
const TAGS = /** @type {const} */ ({same: 'div', gap: 'div', added: 'ins', removed: 'del'});

/** @type {WeakMap<Line[], number>} The user's choice outlasts the redrawing of a live view. */
const linesShown = new WeakMap();

/** @param {Line} line  @param {number} from  @param {number} to */
const markedText = ({parts = [], marks = []}, from, to) =>
  colouredText(partsBetween(parts, from, to), (bytes) => {
    const nodes = [];
    let done = 0;
    for (const mark of marks) {
      const [begin, end] = [Math.max(mark[0] - from, 0), Math.min(mark[1] - from, bytes.length)];
      if (begin >= end) continue;
      nodes.push(valueText(bytes.slice(done, begin)),
        h('mark', {}, valueText(bytes.slice(begin, end))));
      done = end;
    }
    from += bytes.length;
    return [...nodes, valueText(bytes.slice(done))].flat();
  });

/** @param {Line} line  @param {Offer} offer */
function lineElement(line, offer) {
  const {kind, bytes, excerpts = [[0, bytes.length]]} = line;
  // Plain "bytes" are the same in both values.
  const noun = kind === 'same' || line.marks ? 'byte' : `${kind} byte`;
  /** @param {number} from  @param {number} to */
  const omission = (from, to) =>
    from < to && offer(`… ${counted(to - from, noun)} …`, () => delete line.excerpts);
  return h(TAGS[kind], {class: kind},
    excerpts.map(([from, to], at) => [omission(excerpts[at - 1]?.[1] ?? 0, from),
      ...markedText(line, from, to)]),
    omission(excerpts[excerpts.length - 1][1], bytes.length));
}

/** @param {Line[]} lines  @returns {import('../widgets/dom.js').Leaf[]} */
function contentOf(lines) {
  const shown = linesShown.get(lines) ?? FIRST_LINES;
  /** @type {Offer} */
  const offer = (label, reveal) => button(label, ({target}) => {
    reveal();
    const element = /** @type {Element} */ (target).closest('.diff');
    if (element) show(element, contentOf(lines));
  }, {class: 'link'});
  return [...lines.slice(0, shown).map((line) => lineElement(line, offer)),
    lines.length > shown && h('p', {},
      offer(counted(lines.length - shown, 'more line'), () => linesShown.set(lines, shown * 10)))];
}

/** @param {Line[]} lines */
export const difference = (lines) => h('div.diff', {}, contentOf(lines));
