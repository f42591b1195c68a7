// The backups that this member makes by itself.
import {printTime} from '../data/times.js';
import {count, duration, size} from '../data/units.js';
import {h} from '../widgets/dom.js';
import {badge, emptyState, facts} from '../widgets/parts.js';

/** @param {import('../api/cluster.js').Overview} overview */
export function backups(overview) {
  const {backup, bucket} = overview;
  const hasDirectory = backup.interval > 0 || backup.time > 0 || backup.isContinuous;
  if (!hasDirectory && !bucket) {
    return emptyState('download', 'This member makes no backups',
      h('p', {}, 'Start it with ', h('code', {}, '--backup-dir'), ' or ',
        h('code', {}, '--backup-url'), ' to get them.'));
  }
  return h('div', {}, bucket && inBucket(bucket), hasDirectory && inDirectory(overview));
}

/** @param {NonNullable<import('../api/cluster.js').Overview['bucket']>} bucket */
function inBucket(bucket) {
  return facts([
    ['Off the machine', [bucket.isRestorable ? `${duration(bucket.age)} old` : 'none known',
      bucket.error !== '' && badge('Failed', 'bad')]],
    ['Up to revision', bucket.isRestorable ? count(bucket.revision) : 'none'],
    [bucket.isEncrypted ? 'Encrypted in' : 'Not encrypted, in', bucket.url],
  ]);
}

/** @param {import('../api/cluster.js').Overview} overview */
function inDirectory({backup, time}) {
  const isMade = backup.time > 0;
  return facts([
    ['Last backup', [
      isMade ? h('span', {title: printTime(backup.time)},
        `${duration(time - backup.time)} ago`) : 'none yet',
      backup.error !== '' && badge('Failed', 'bad')]],
    ['Interval', backup.interval > 0 ? duration(backup.interval) : 'none'],
    isMade && ['Revision', count(backup.revision)],
    isMade && ['Size', size(backup.bytes)],
    ['Continuous archive',
      backup.isContinuous ? `up to revision ${count(backup.archivedRevision)}` : 'off'],
  ]);
}
