// Says in words what is wrong with the cluster, and what to do. The rules are those of
// `quoratectl status`; tests/system/ui/findings_test.py holds both to one table.
import {count, counted, duration, hexId, size} from './units.js';

/** @typedef {import('../api/cluster.js').Overview} Overview */
/** @typedef {{level: 'bad' | 'warning', title: string, advice: string}} Finding */

export const QUOTA_SHARE_MAX = 0.8;
const CERTIFICATE_SECONDS_MIN = 30 * 86400;
const BACKUP_GRACE_SECONDS = 600;
const CHANGES_LATE_SECONDS = 60;

/** @param {number} interval  @returns {number} the age beyond which a snapshot is late */
const lateAge = (interval) => BACKUP_GRACE_SECONDS + 1.5 * interval;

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
    if (!isConnected && member.clientUrls.length === 0) {
      yield warning(`${name} was added, but has not started`,
        'Start it with --join, or with the settings that “quoratectl member add” has printed.');
    } else if (!isConnected) {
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
 * Any two voters must dial each other (common/health.h).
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
  const voters = members.filter((member) => !member.isLearner);
  const areAllFull = voters.every((voter) => voter.isDiskFull);
  const areHalfStalled = 2 * voters.filter((voter) => voter.isDiskStalled).length >= voters.length;
  for (const {name, isDiskFull, isDiskStalled, hasReadErrors, isCorrupt} of members) {
    if (isDiskFull) {
      yield (areAllFull ? bad : warning)(`The disk of ${name} is full`,
        'It refuses puts. Enlarge the disk or the disk quota, or delete other files there.');
    } else if (isDiskStalled) {
      yield (areHalfStalled ? bad : warning)(`The WAL of ${name} has stalled`,
        'Check its disk, and what else uses it.');
    }
    if (hasReadErrors && !isCorrupt) {
      yield warning(`${name} cannot read its disk`,
        'Look for I/O errors in the kernel log. If they stay, replace the member.');
    }
  }
}

/** @param {Overview} overview */
function* ofClients({members}) {
  for (const {name, lacksClientMemory, clientsShed} of members) {
    if (lacksClientMemory) {
      yield warning(`${name} delays reads, because slow clients hold its memory`,
        'Let clients paginate long responses, or raise the member’s memory limit.');
    } else if (clientsShed > 0) {
      yield warning(`${name} has recently cut off ${counted(clientsShed, 'client')} to free memory`,
        'Its server log has an address. Repair that client, or raise the member’s memory limit.');
    }
  }
}

/** @param {Overview} overview */
function* ofSetup({members}) {
  for (const {name, hasMovedData, hasUnusedPassword} of members) {
    if (hasMovedData) {
      yield warning(`The data directory of ${name} was moved or mounted over`,
        'Its next start will not find its writes. Undo the move or the mount before a restart.');
    }
    if (hasUnusedPassword) {
      yield warning(`ETCD_ROOT_PASSWORD of ${name} protects nothing: authentication is disabled`,
        'Run “quoratectl user add root” and “quoratectl auth enable”, or remove the variable.');
    }
  }
}

/** @param {Overview} overview */
function* ofAudit({auditLinesLost}) {
  if (auditLinesLost === 0) return;
  yield warning(`The audit log has lost ${counted(auditLinesLost, 'line')}`,
    'Check that the output of --audit-log has space and keeps up.');
}

/** @param {Overview} overview */
function* ofSpace({alarms, members, bytesInUse, gapBytes, quota, compactsBySize}) {
  for (const {memberId, alarm} of alarms) {
    const name = members.find(({id}) => id === memberId)?.name ?? hexId(memberId);
    yield bad(`Alarm ${alarm} on ${name}`, alarm === 'NOSPACE' ?
      'The cluster refuses new data. Delete keys, compact, and run “quoratectl alarm disarm”.' :
      'Its data differs from that of the others. Replace it, and run “quoratectl alarm disarm”.');
  }
  const hasAlarm = alarms.some(({alarm}) => alarm === 'NOSPACE');
  // The quota ignores gaps that are worth a repack (common/repack_rule.h).
  const charged = bytesInUse - (gapBytes >= Math.max(bytesInUse / 50, 65536) ? gapBytes : 0);
  if (!hasAlarm && quota > 0 && charged >= quota * QUOTA_SHARE_MAX) {
    yield warning(`The data takes ${size(charged)} of the quota of ${size(quota)}`,
      compactsBySize ? 'If that lasts, “quoratectl status” tells whether live data is the cause.' :
        'Delete keys and compact the history, or raise --quota-backend-bytes.');
  }
}

/** @param {Overview} overview */
function* ofRepack({self, repackObstacle, bytesInUse, gapBytes, quota}) {
  const isNearQuota = quota > 0 && bytesInUse >= quota * QUOTA_SHARE_MAX;
  if (!self || !repackObstacle || !(isNearQuota || self.isDiskFull)) return;
  yield warning(`${self.name} cannot repack its backend: ${repackObstacle}`,
    `A repack would free ${size(gapBytes)}. The member keeps trying.`);
}

/** @param {Overview} overview */
function* ofBackups({backup, time, uptime}) {
  const age = backup.time ? time - backup.time : uptime;
  if (backup.error) {
    yield warning('The backups need attention', backup.error);
  } else if (backup.interval > 0 && uptime > BACKUP_GRACE_SECONDS &&
    age > lateAge(backup.interval)) {
    const title = backup.time ? `The last backup is ${duration(age)} old` : 'No backup exists yet';
    yield warning(title, 'Look for the cause in this member’s server log.');
  }
}

/** @param {Overview} overview */
function* ofBucket({bucket, uptime}) {
  if (!bucket) return;
  const age = bucket.isRestorable ? Math.min(bucket.age, uptime) : uptime;
  const late = !bucket.isRestorable ? BACKUP_GRACE_SECONDS :
    bucket.isContinuous ? CHANGES_LATE_SECONDS : lateAge(bucket.interval);
  if (bucket.hasDroppedEncryption) {
    yield warning(`Nothing is uploaded to ${bucket.url}, which holds encrypted backups`,
      'Restart all members with --backup-recipients. To stop encrypting, give all members ' +
      'another prefix in --backup-url.');
  } else if (bucket.error) {
    yield warning('The backups to the bucket need attention', bucket.error);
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
      yield warning(`The ${purpose} certificate has expired`, advice);
    } else if (notAfter - time < CERTIFICATE_SECONDS_MIN) {
      yield warning(`The ${purpose} certificate expires in ${duration(notAfter - time)}`, advice);
    }
  }
}

/** @param {Overview} overview  @returns {Finding[]} the worst first; without outOfService() */
export const findings = (overview) =>
  [ofSpace, ofMembers, ofLinks, ofDisks, ofRepack, ofClients, ofSetup, ofBackups, ofBucket,
    ofAudit, ofCertificates]
    .flatMap((check) => [...check(overview)])
    .sort((a, b) => a.level.localeCompare(b.level));
