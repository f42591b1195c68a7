// A line chart of the member's last minutes. The pointer reads earlier values.
import {duration} from '../data/units.js';
import {h, show, svg} from './dom.js';
import {cardHead, onMember} from './parts.js';

/** @typedef {{ms: number} & Record<string, number | null>} Sample */
/** @typedef {{field: string, label: string, colour: string, hidesZero?: boolean}} Series */

const SPAN_MS_MIN = 10_000;
const SPAN_MS_MAX = 300_000;
// The page takes no samples while it is hidden.
const GAP_MS = 5000;

/** @param {number} most  @returns {number} a round number above it, whose half is round too */
function axisTop(most) {
  const power = 10 ** Math.floor(Math.log10(most));
  return ([1, 2, 3, 4, 6, 8].find((step) => step * power >= most) ?? 10) * power;
}

export class Chart {
  element = h('section.card.chart');
  /** @type {Sample[]} */
  samples = [];
  /** @type {number | null} From 0 at the left to 1 at the right. */
  pointer = null;

  /**
   * @param {string} title  @param {Series[]} series  @param {(value: number) => string} print
   * @param {number} topMin keeps noise from filling the chart
   */
  constructor(title, series, print, topMin) {
    this.title = title;
    this.series = series;
    this.print = print;
    this.topMin = topMin;
    this.element.onpointermove = (event) => {
      const box = this.element.querySelector('.plot')?.getBoundingClientRect();
      if (box) this.pointer = Math.min(1, Math.max(0, (event.clientX - box.left) / box.width));
      this.draw(this.samples);
    };
    this.element.onpointerleave = () => {
      this.pointer = null;
      this.draw(this.samples);
    };
  }

  /** @param {Sample[]} all the oldest first */
  draw(all) {
    const now = all[all.length - 1]?.ms ?? 0;
    const span = Math.min(Math.max(now - (all[0]?.ms ?? 0), SPAN_MS_MIN), SPAN_MS_MAX);
    const samples = (this.samples = all.filter(({ms}) => now - ms <= span));
    const values = this.series.flatMap(({field}) => samples.map((sample) => sample[field] ?? 0));
    const top = axisTop(Math.max(this.topMin, ...values) * 1.05);
    /** @param {Sample} sample */
    const xOf = ({ms}) => 100 - 100 * (now - ms) / span;
    const pointed = samples.find((sample) => xOf(sample) >= 100 * (this.pointer ?? Infinity));
    const read = pointed ?? samples[samples.length - 1];

    show(this.element,
      cardHead(this.title,
        pointed ? h('span.muted', {}, `${duration((now - read.ms) / 1000)} ago`) : onMember()),
      h('div.legend', {}, this.series.map(({field, label, colour}) => {
        const value = read?.[field] ?? null;
        return h('div', {class: colour}, h('span.muted', {}, h('span.dot'), label),
          h('strong', {}, value === null ? '–' : this.print(value)));
      })),
      h('div.graph', {'aria-hidden': 'true'},
        h('div.ticks', {}, [top, top / 2].map((tick) => h('span', {}, this.print(tick))),
          h('span', {}, '0')),
        svg('svg', {class: 'plot', viewBox: '0 0 100 100', preserveAspectRatio: 'none'},
          svg('path', {class: 'grid', d: 'M0 0H100M0 50H100M0 100H100'}),
          [...this.series].reverse().map((series) => lineOf(series, samples, xOf, top)),
          pointed && svg('path', {class: 'cursor', d: `M${xOf(pointed)} 0V100`})),
        h('div.times', {}, h('span', {}, `${duration(span / 1000)} ago`), h('span', {}, 'now'))));
  }
}

/**
 * A pause, or a sample without a value, interrupts the line.
 * @param {Series} series  @param {Sample[]} samples  @param {(sample: Sample) => number} xOf
 * @param {number} top
 */
function lineOf({field, colour, hidesZero}, samples, xOf, top) {
  if (hidesZero && !samples.some((sample) => sample[field])) return null;
  /** @type {string[][][]} */
  const stretches = [[]];
  for (const [index, sample] of samples.entries()) {
    const value = sample[field];
    if (value === null || sample.ms - samples[index - 1]?.ms > GAP_MS) stretches.unshift([]);
    if (value === null) continue;
    stretches[0].push([xOf(sample), 100 - 100 * value / top].map((at) => at.toFixed(2)));
  }
  const drawn = stretches.filter((points) => points.length > 0);
  const line = drawn.map((points) => `M${points[0]}L${points.join(' ')}`);
  const fill = drawn.map((points, at) => `${line[at]}V100H${points[0][0]}z`);
  return svg('g', {class: colour},
    svg('path', {class: 'fill', d: fill.join('')}), svg('path', {class: 'line', d: line.join('')}));
}
