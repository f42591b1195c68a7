// The table of the members, as the member that serves the console sees them.
import {count, hexId} from '../data/units.js';
import {h} from '../widgets/dom.js';
import {badge, table} from '../widgets/parts.js';

/** @typedef {import('../api/cluster.js').Member} Member */

/**
 * A member names its own addresses, so only those of HTTP become links.
 * @param {Member} member
 */
function address({clientUrls: [url]}) {
  if (url === undefined) return h('span.muted', {}, 'not started');
  if (!/^https?:\/\/[^/]+$/.test(url)) return url;
  return h('a', {href: `${url}/ui/`, title: 'Open the console of this member'}, url);
}

/** @param {Member} member */
function lagOf({lag, isLagging, isUp}) {
  if (lag === 0 && !isUp) return h('span.muted', {title: 'The member does not respond.'}, '–');
  if (lag === null) return h('span.muted', {title: 'The leader has not reported this lag.'}, '–');
  return isLagging ? badge(count(lag), 'warning') : count(lag);
}

/**
 * @param {import('../api/cluster.js').Overview} overview
 * @param {boolean} isOld The member has stopped responding, so only names and addresses are known.
 */
export function members({members: all, leader, self}, isOld) {
  /** @param {Member} member */
  const level = ({isConnected, isUp}) =>
    (isOld ? '' : !isConnected ? 'bad' : isUp && leader ? 'good' : 'warning');
  /** @param {Member} member */
  const role = (member) => {
    if (isOld) return badge('Unknown');
    if (!member.isConnected) {
      return badge(member.clientUrls.length > 0 ? 'Unreachable' : 'Not started', 'bad');
    }
    if (!member.isUp) return badge('No response', 'warning');
    if (member === leader) return badge('Leader', 'accent');
    if (member.isReadReplica) return badge('Read replica');
    return badge(member.isLearner ? 'Learner' : leader ? 'Follower' : 'No leader');
  };
  return table(['Name', 'State', 'Address', 'ID', 'Lag>'], all.map((member) => [
    h('span.member', {class: level(member)}, h('span.dot'),
      h('bdi', {}, member.name), member === self && h('small.muted', {}, 'this one')),
    h('span.badges', {}, role(member), member.isCorrupt && badge('Corrupt', 'warning')),
    address(member), h('code', {}, hexId(member.id)), isOld ? '–' : lagOf(member),
  ]));
}
