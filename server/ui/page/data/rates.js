// Turns two readings of the request counters into rates and latencies.

/** @typedef {import('../api/cluster.js').Activity} Activity */
/**
 * @typedef {{reads: number, writes: number, failures: number,
 *            median: number | null, p99: number | null}} Rates
 */

const READS = ['Range', 'RangeStream', 'v2 GET'];
const WRITES = ['Put', 'DeleteRange', 'Txn', 'v2 PUT', 'v2 POST', 'v2 DELETE'];

/**
 * Interpolates within the bucket, as Prometheus does.
 * @param {number[]} counts  @param {number[]} bounds  @param {number} share
 */
function quantile(counts, bounds, share) {
  let rank = share * counts.reduce((sum, each) => sum + each, 0);
  if (rank === 0) return null;
  for (const [at, upper] of bounds.entries()) {
    const lower = bounds[at - 1] ?? 0;
    if (rank <= counts[at]) return lower + (upper - lower) * rank / counts[at];
    rank -= counts[at];
  }
  return bounds[bounds.length - 1];
}

/**
 * @param {Activity} before  @param {Activity} after  @returns {Rates | null} null after a restart
 */
export function ratesBetween(before, after) {
  /** @param {string[]} names  @param {(method: Activity['methods'][0]) => number} counter */
  const growth = (names, counter) => {
    const [was, is] = [before, after].map(({methods}) => methods
      .filter(({name}) => names.includes(name))
      .reduce((sum, method) => sum + counter(method), 0));
    return is - was;
  };
  const both = [...READS, ...WRITES];
  const [reads, writes] = [READS, WRITES].map((names) => growth(names, (m) => m.requests));
  const failures = growth(both, (m) => m.failures);
  const counts = [...after.bounds, Infinity].map((_, at) => growth(both, (m) => m.counts[at] ?? 0));
  const seconds = after.seconds - before.seconds;
  if (seconds <= 0 || Math.min(reads, writes, failures, ...counts) < 0) return null;
  return {
    reads: reads / seconds,
    writes: writes / seconds,
    failures: failures / seconds,
    median: quantile(counts, after.bounds, 0.5),
    p99: quantile(counts, after.bounds, 0.99),
  };
}
