// The backups that this member makes by itself.
import {count, duration, size} from '../data/units.js';
import {h} from '../widgets/dom.js';
import {badge, emptyState, facts} from '../widgets/parts.js';

/** @param {import('../api/cluster.js').Overview} overview */
export function backups({backup, time}) {
  if (backup.interval === 0 && backup.time === 0 && !backup.isContinuous) {
    return emptyState('download', 'This member makes no backups',
      h('p', {}, 'Start it with ', h('code', {}, '--backup-dir'), ' to get them.'));
  }
  const isMade = backup.time > 0;
  return facts([
    ['Last backup', [
      isMade ? h('span', {title: new Date(backup.time * 1000).toLocaleString()},
        `${duration(time - backup.time)} ago`) : 'none yet',
      backup.error !== '' && badge('Failed', 'bad')]],
    ['Interval', backup.interval > 0 ? duration(backup.interval) : 'none'],
    isMade && ['Revision', count(backup.revision)],
    isMade && ['Size', size(backup.bytes)],
    ['Continuous archive',
      backup.isContinuous ? `up to revision ${count(backup.archivedRevision)}` : 'off'],
  ]);
}
