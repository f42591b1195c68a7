// The charts of requests, latency and size. They begin when the page opens.
import {readActivity} from '../api/cluster.js';
import {repeat} from '../api/pace.js';
import {PULSE_MS, SAMPLES_MAX, pulse} from '../api/pulse.js';
import {ratesBetween} from '../data/rates.js';
import {latency, rounded, size} from '../data/units.js';
import {Chart} from '../widgets/chart.js';
import {h} from '../widgets/dom.js';

const UNKNOWN =
  {reads: null, writes: null, transactions: null, failures: null, median: null, p99: null};

// The samples outlast a visit to the other view.
/** @type {import('../widgets/chart.js').Sample[]} */
let samples = [];
/** @type {import('../api/cluster.js').Activity | null} */
let before = null;

async function takeSample() {
  const after = await readActivity().catch(() => null);
  if (before) {
    const rates = (after && ratesBetween(before, after)) ?? UNKNOWN;
    samples = [...samples.slice(-SAMPLES_MAX), {ms: performance.now(), ...rates}];
  }
  before = after;
}

export class Charts {
  requests = new Chart('Requests per second', [
    {field: 'reads', label: 'Reads', colour: 'blue'},
    {field: 'writes', label: 'Writes', colour: 'teal'},
    {field: 'transactions', label: 'Transactions', colour: 'amber'},
    {field: 'failures', label: 'Failed', colour: 'red', hidesZero: true},
  ], rounded, 5);
  latency = new Chart('Latency', [
    {field: 'median', label: 'Median', colour: 'blue'},
    {field: 'p99', label: '99th percentile', colour: 'amber'},
  ], latency, 0.001);
  size = new Chart('Size', [
    {field: 'bytesInUse', label: 'In use', colour: 'blue'},
    {field: 'bytes', label: 'File', colour: 'grey'},
  ], size, 1000);
  element = h('div.charts', {}, this.requests.element, this.latency.element, this.size.element);

  /** @param {AbortSignal} signal */
  constructor(signal) {
    before = null;
    repeat(PULSE_MS, takeSample, signal);
  }

  draw() {
    this.requests.draw(samples);
    this.latency.draw(samples);
    this.size.draw(pulse.sizes);
  }
}
