// The busiest prefixes and clients of this member, as `quoratectl top` shows them.
import {readActivity} from '../api/cluster.js';
import {repeat} from '../api/pace.js';
import {PULSE_MS} from '../api/pulse.js';
import {isRoot, refreshRights} from '../api/rights.js';
import {prefixRange} from '../data/ranges.js';
import {folderLink, keyLink} from '../data/route.js';
import {rounded, size} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {
  bars, cardHead, emptyState, errorState, keyText, loading, onMember, table,
} from '../widgets/parts.js';

/** @typedef {import('../api/cluster.js').Busiest} Busiest */

/** @param {import('../data/bytes.js').Bytes} name  A key without a folder stands for itself. */
function prefixLink(name) {
  if (name.startsWith('/v2/keys')) return keyText(name);
  if (name === prefixRange('').begin) return h('a', {href: folderLink('')}, h('i', {}, 'all keys'));
  return h('a', {href: name.endsWith('/') ? folderLink(name) : keyLink(name)}, keyText(name));
}

/** @param {Busiest[]} all the busiest first */
function prefixTable(all) {
  const most = Math.max(...all.map(({reads, writes}) => reads + writes));
  return table(['Name', '', 'Reads/s>', 'Writes/s>'], all.map(({name, reads, writes}) => [
    prefixLink(name), bars({blue: reads, teal: writes}, most), rounded(reads), rounded(writes),
  ]));
}

/** @param {number} requests  @param {number} bytes */
const rateWithBytes = (requests, bytes) =>
  [rounded(requests), h('small.muted', {}, size(Math.round(bytes)))];

/** @param {Busiest[]} all the busiest first */
const clientTable = (all) => table(['Name', 'Reads/s>', 'Writes/s>'], all.map((client) => [
  keyText(client.name), rateWithBytes(client.reads, client.readBytes),
  rateWithBytes(client.writes, client.writtenBytes),
]));

export class BusiestCards {
  prefixes = h('section.card.busiest.prefixes');
  clients = h('section.card.busiest.clients');
  element = h('div.stack', {}, this.prefixes, this.clients);
  /** @type {import('../api/cluster.js').Activity | null} */
  activity = null;
  /** @type {unknown} */
  error = null;

  /** @param {AbortSignal} signal */
  constructor(signal) {
    this.draw();
    repeat(PULSE_MS, () => this.read(), signal);
  }

  async read() {
    await refreshRights();
    Object.assign(this, await readActivity()
      .then((activity) => ({activity, error: null}), (error) => ({error}))).draw();
  }

  /** @param {Busiest[] | undefined} all  @param {(all: Busiest[]) => Node} tableOf */
  body(all, tableOf) {
    if (this.error) return errorState(this.error, () => this.read());
    if (!all) return loading();
    if (all.length > 0) return tableOf(all);
    return isRoot() ? emptyState('activity', 'No requests in the last seconds') :
      emptyState('lock', 'No permission', h('p', {}, 'Only root sees this.'));
  }

  draw() {
    show(this.prefixes,
      cardHead('Busiest prefixes', onMember()), this.body(this.activity?.prefixes, prefixTable));
    show(this.clients,
      cardHead('Busiest clients', onMember()), this.body(this.activity?.clients, clientTable));
  }
}
