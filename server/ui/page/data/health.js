// Says in words what is wrong with the cluster, and what to do.
import {count, counted, duration, hexId, size} from './units.js';

/** @typedef {import('../api/cluster.js').Overview} Overview */
/** @typedef {{level: 'bad' | 'warning', title: string, advice: string}} Finding */

export const QUOTA_SHARE_MAX = 0.8;
const CERTIFICATE_SECONDS_MIN = 30 * 86400;

/** @type {(title: string, advice: string) => Finding} */
const bad = (title, advice) => ({level: 'bad', title, advice});
/** @type {(title: string, advice: string) => Finding} */
const warning = (title, advice) => ({level: 'warning', title, advice});

/** @param {Overview} overview  @returns {Finding | null} */
export function outOfService({leader, members, self, isStarting}) {
  if (leader && !isStarting) return null;
  const voters = members.filter((member) => !member.isLearner);
  const away = voters.filter((member) => !member.isConnected).length;
  const cause = away > 0 ? `It cannot reach ${away} of ${counted(voters.length, 'member')}.` :
    leader ? 'It is catching up.' : 'An election is running.';
  const name = self?.name ?? 'This member';
  if (isStarting) return bad(`${name} is starting`, `${cause} It serves no keys yet.`);
  return bad(`${name} has no leader`,
    `${cause} Changes fail until there is a leader, and the keys shown here may be out of date.`);
}

/** @param {Overview} overview */
function* ofMembers({members, self}) {
  for (const member of members) {
    const {name, isConnected, lag, isLagging, isCorrupt, isReadReplica} = member;
    if (isCorrupt) {
      yield warning(`${name} has found corruption in its data`, isReadReplica ?
        'Its server log has the details. Start it with --join and an empty data directory.' :
        'Its server log has the details. Replace it with “quoratectl member replace”, or restore ' +
        'a snapshot if it is the only member.');
    }
    if (!isConnected) {
      yield warning(`${name} is unreachable`,
        `Check that it runs, and that ${self?.name ?? 'this member'} can reach its peer URL.`);
    } else if (isLagging) {
      yield warning(`${name} is ${count(lag ?? 0)} entries behind`,
        'Check its disk and its network if the lag persists.');
    } else if (member.isUnfit && !isCorrupt && !member.hasReadErrors) {
      yield warning(`${name} is not ready`, 'It starts, stops or catches up. See its server log.');
    }
  }
}

/**
 * Any two voters must dial each other (server/membership/health.h).
 * @param {Overview} overview
 */
function* ofLinks({members}) {
  const voters = members.filter((member) => !member.isLearner && member.isConnected);
  for (const {id, name, peerUrls} of voters) {
    const failing = voters.filter((from) => from.cannotDial.includes(id));
    if (failing.length === 0) continue;
    yield warning(`${failing.map((from) => from.name).join(' and ')} cannot dial ${name}`,
      `Stop no other member until this is fixed. If its peer URL is not ${peerUrls.join(', ')}, ` +
      'run “quoratectl member update”. Otherwise check DNS, firewalls and peer certificates.');
  }
}

/**
 * etcd and releases before 0.4 do not report their links, so nobody here knows of one between two
 * such voters.
 * @param {Overview} overview
 */
export function hasUnknownLinks({members}) {
  const voters = members.filter((member) => !member.isLearner);
  return voters.length > 2 && voters.some((from) =>
    voters.some(({id}) => id !== from.id && !from.dials.includes(id)));
}

/** @param {Overview} overview */
function* ofDisks({members}) {
  for (const {name, isDiskFull, isDiskStalled, hasReadErrors, isCorrupt} of members) {
    if (isDiskFull) {
      yield warning(`The disk of ${name} is full`,
        'It refuses puts. Enlarge the disk, or delete other files there.');
    }
    if (isDiskStalled) {
      yield warning(`The WAL of ${name} has stalled`, 'Check its disk, and what else uses it.');
    }
    if (hasReadErrors && !isCorrupt) {
      yield warning(`${name} cannot read its disk`, 'Look for I/O errors in the kernel log.');
    }
  }
}

/** @param {Overview} overview */
function* ofSpace({alarms, members, bytesInUse, quota}) {
  for (const {memberId, alarm} of alarms) {
    const name = members.find(({id}) => id === memberId)?.name ?? hexId(memberId);
    yield bad(`Alarm ${alarm} on ${name}`, alarm === 'NOSPACE' ?
      'The cluster refuses new data. Delete keys, compact, and run “quoratectl alarm disarm”.' :
      'Its data differs from that of the others. Replace it, and run “quoratectl alarm disarm”.');
  }
  if (quota > 0 && bytesInUse > quota * QUOTA_SHARE_MAX) {
    yield warning(`The data takes ${size(bytesInUse)} of the quota of ${size(quota)}`,
      'Delete keys and compact the history, or raise --quota-backend-bytes.');
  }
}

/** @param {Overview} overview */
function* ofBackups({backup, time, uptime}) {
  const age = time - backup.time;
  if (backup.error) {
    yield bad('The backups need attention', backup.error);
  } else if (backup.interval > 0 && Math.min(age, uptime) > 2 * backup.interval) {
    const title = backup.time ? `The last backup is ${duration(age)} old` : 'No backup exists yet';
    yield warning(title, 'Look for the cause in this member’s server log.');
  }
}

/** @param {Overview} overview */
function* ofBucket({bucket, uptime}) {
  if (!bucket) return;
  const age = bucket.isRestorable ? Math.min(bucket.age, uptime) : uptime;
  const late = !bucket.isRestorable ? 600 : bucket.isContinuous ? 60 : 2 * bucket.interval;
  if (bucket.error) {
    yield bad('The backups to the bucket need attention', bucket.error);
  } else if (age > late) {
    yield warning(`The bucket lacks the changes of ${duration(age)}`,
      'The object storage may be slow. Check the server logs of all members.');
  }
}

/** @param {Overview} overview */
function* ofCertificates({certificates, time}) {
  for (const {purpose, subject, notAfter} of certificates) {
    const advice = `Replace the certificate of ${subject}.`;
    if (notAfter <= time) {
      yield bad(`The ${purpose} certificate has expired`, advice);
    } else if (notAfter - time < CERTIFICATE_SECONDS_MIN) {
      yield warning(`The ${purpose} certificate expires in ${duration(notAfter - time)}`, advice);
    }
  }
}

/** @param {Overview} overview  @returns {Finding[]} the worst first; without outOfService() */
export const findings = (overview) =>
  [ofSpace, ofMembers, ofLinks, ofDisks, ofBackups, ofBucket, ofCertificates]
    .flatMap((check) => [...check(overview)])
    .sort((a, b) => a.level.localeCompare(b.level));
