/** @typedef {{change: 'same' | 'removed' | 'added', text: string}} DiffLine */

/** The table of a comparison has a cell for each pair of lines. */
const MAX_CELLS = 16_000_000;

/**
 * Returns the lines of both texts, with as few changes as possible. If the changed part is too long to compare, all of it
 * counts as replaced. A comma at the end is ignored, because JSON gains one on the line before each addition.
 *
 * @param {string[]} before
 * @param {string[]} after
 * @returns {DiffLine[]}
 */
export function lineDiff(before, after) {
  const [old, current] = [before, after].map(lines => lines.map(line => line.replace(/,$/, '')));
  const shorter = Math.min(old.length, current.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && old[head] === current[head]) {
    head++;
  }
  while (head + tail < shorter && old.at(-1 - tail) === current.at(-1 - tail)) {
    tail++;
  }
  const middle = changes(old.slice(head, old.length - tail), current.slice(head, current.length - tail));
  let inBefore = 0;
  let inAfter = 0;
  return [...Array(head).fill('same'), ...middle, ...Array(tail).fill('same')].map(change => {
    const text = change === 'removed' ? before[inBefore] : after[inAfter++];
    inBefore += change === 'added' ? 0 : 1;
    return {change, text};
  });
}

/**
 * Follows a longest common subsequence.
 *
 * @param {string[]} before
 * @param {string[]} after
 */
function changes(before, after) {
  if (before.length * after.length > MAX_CELLS) {
    return [...before.map(() => 'removed'), ...after.map(() => 'added')];
  }
  const common = Array.from({length: before.length + 1}, () => new Uint16Array(after.length + 1));
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      common[i][j] = before[i] === after[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  const found = [];
  for (let i = 0, j = 0; i < before.length || j < after.length;) {
    if (before[i] === after[j]) {
      found.push('same');
      i++;
      j++;
    } else if (i < before.length && (j === after.length || common[i + 1][j] >= common[i][j + 1])) {
      found.push('removed');
      i++;
    } else {
      found.push('added');
      j++;
    }
  }
  return found;
}
