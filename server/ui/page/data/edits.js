// The shortest way from one list to another, by the greedy algorithm of E. Myers, "An O(ND)
// Difference Algorithm and Its Variations". Its time depends on the number of edits, so a few
// changes in a long list are cheap.

/** @typedef {{kind: 'removed' | 'added', left: number, right: number}} Edit Positions before it. */

/**
 * Round d has an entry for each way to split d edits: entry i is the position in the left list
 * that i removals and d - i additions reach at best.
 * @param {Int32Array} before the last round  @param {number} i
 */
const endsWithAddition = (before, i) =>
  i === 0 || (i < before.length && before[i - 1] < before[i]);

/** @param {Int32Array[]} rounds without the last one  @param {number} i  @returns {Edit[]} */
function editsOf(rounds, i) {
  /** @type {Edit[]} */
  const edits = [];
  for (let d = rounds.length - 1; d >= 0; --d) {
    const kind = endsWithAddition(rounds[d], i) ? 'added' : 'removed';
    if (kind === 'removed') --i;
    edits.push({kind, left: rounds[d][i], right: rounds[d][i] + d - 2 * i});
  }
  return edits.reverse();
}

/**
 * @param {ArrayLike<string>} left  @param {ArrayLike<string>} right  @param {number} most
 * @returns {Edit[] | null} in order; null if more than `most` are needed
 */
export function shortestEdits(left, right, most) {
  if (Math.abs(left.length - right.length) > most) return null;
  /** @type {Int32Array[]} */
  const rounds = [];
  for (let d = 0; d <= most; ++d) {
    const [before, round] = [rounds[d - 1], new Int32Array(d + 1)];
    for (let i = 0; i <= d; ++i) {
      let l = 0;
      if (d > 0) l = endsWithAddition(before, i) ? before[i] : before[i - 1] + 1;
      const shift = d - 2 * i;
      while (l < left.length && left[l] === right[l + shift]) ++l;
      if (l === left.length && l + shift === right.length) return editsOf(rounds, i);
      round[i] = l;
    }
    rounds.push(round);
  }
  return null;
}

/**
 * @param {ArrayLike<string>} left  @param {ArrayLike<string>} right
 * @returns {[head: number, tail: number]} how many items are equal at each end
 */
export function equalEnds(left, right) {
  const most = Math.min(left.length, right.length);
  let head = 0;
  while (head < most && left[head] === right[head]) ++head;
  let tail = 0;
  while (tail < most - head && left[left.length - 1 - tail] === right[right.length - 1 - tail]) {
    ++tail;
  }
  return [head, tail];
}
