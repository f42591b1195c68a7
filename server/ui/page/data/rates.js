// Turns two readings of the request counters into rates and latencies.

/** @typedef {import('../api/cluster.js').Activity} Activity */
/**
 * @typedef {{reads: number, writes: number, transactions: number, failures: number,
 *            median: number | null, p99: number | null}} Rates
 */

const READS = ['Range', 'RangeStream', 'v2 GET'];
const WRITES = ['Put', 'DeleteRange', 'v2 PUT', 'v2 POST', 'v2 DELETE'];
// The counters do not tell whether a transaction writes.
const TRANSACTIONS = ['Txn'];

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
  const all = [...READS, ...WRITES, ...TRANSACTIONS];
  const [reads, writes, transactions] =
    [READS, WRITES, TRANSACTIONS].map((names) => growth(names, (m) => m.requests));
  const failures = growth(all, (m) => m.failures);
  const counts = [...after.bounds, Infinity].map((_, at) => growth(all, (m) => m.counts[at] ?? 0));
  const seconds = after.seconds - before.seconds;
  if (seconds <= 0 || Math.min(reads, writes, transactions, failures, ...counts) < 0) return null;
  return {
    reads: reads / seconds,
    writes: writes / seconds,
    transactions: transactions / seconds,
    failures: failures / seconds,
    median: quantile(counts, after.bounds, 0.5),
    p99: quantile(counts, after.bounds, 0.99),
  };
}
