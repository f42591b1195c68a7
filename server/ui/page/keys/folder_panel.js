// The details of a folder, or of all keys.
import {ApiError} from '../api/gateway.js';
import {readRange} from '../api/reads.js';
import {mayChange, mayRead, readableRanges, refreshRights} from '../api/rights.js';
import {prefixRange, within} from '../data/ranges.js';
import {count} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {errorState, facts, loading} from '../widgets/parts.js';
import {SpaceCard} from '../widgets/space.js';
import {deleteFolder} from './delete.js';
import {changeButton, heading} from './heading.js';
import {askForRevision} from './put_back.js';

export class FolderPanel {
  head = h('div');
  /** @type {{keys: number, revision: number} | null} */
  counted = null;
  /** @type {unknown} */
  error = null;

  /**
   * @param {import('../data/bytes.js').Bytes} folder
   * @param {() => unknown} onChange after the user has changed keys  @param {AbortSignal} signal
   */
  constructor(folder, onChange, signal) {
    this.folder = folder;
    this.signal = signal;
    this.space = new SpaceCard(folder, 'in the tree', signal);
    this.onChange = () => {
      if (this.space.stage === 'measuring') this.space.measure(folder);
      onChange();
    };
    this.element = h('div.panel', {}, this.head, this.space.element);
    this.draw();
  }

  async refresh() {
    try {
      await refreshRights();
      const ranges = within(readableRanges(), prefixRange(this.folder));
      if (ranges.length === 0) throw new ApiError('permission denied', 7);
      const parts = await Promise.all(
        ranges.map((range) => readRange(range, {count_only: true}, this.signal)));
      const keys = parts.reduce((sum, part) => sum + part.count, 0);
      this.counted = {keys, revision: parts[0].revision};
      this.error = null;
      this.space.start(keys);
    } catch (error) {
      this.error = error;
      if (error instanceof ApiError && error.isDenied) this.counted = null;
    }
    this.draw();
    return !this.error;
  }

  draw() {
    const {folder, counted, error, onChange} = this;
    const range = prefixRange(folder);
    const isAllowed = mayChange(range);
    this.space.element.hidden = !counted;
    show(this.head,
      heading('folder', folder, counted && [
        changeButton('Restore…', 'undo', isAllowed, () => askForRevision(folder, onChange)),
        folder !== '' && counted.keys > 0 &&
          changeButton('Delete', 'delete', isAllowed, () => deleteFolder(folder, onChange)),
      ]),
      counted ? facts([[mayRead(range) ? 'Keys' : 'Readable keys', count(counted.keys)],
        ['At revision', count(counted.revision)]]) :
        error ? errorState(error, () => this.refresh()) : loading());
  }
}
