// The view "Cluster".
import {pulse} from '../api/pulse.js';
import {count, counted, duration, size} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {cardHead, emptyState, loading, notice, onMember} from '../widgets/parts.js';
import {SpaceCard} from '../widgets/space.js';
import {backups} from './backups.js';
import {Charts} from './charts.js';
import {LeasesCard} from './leases.js';
import {members} from './members.js';

/** @typedef {import('../api/cluster.js').Overview} Overview */

/**
 * @param {string} label  @param {string} value  @param {...import('../widgets/dom.js').Child} more
 */
const figure = (label, value, ...more) => h('div.card.figure', {},
  h('span.muted', {}, label), h('strong', {}, value), h('small.muted', {}, ...more));

/** @param {Overview['findings'][number]} finding  Its commands stand in backticks. */
const findingNotice = (finding) => notice({...finding,
  advice: finding.advice.split('`').map((part, at) => (at % 2 ? h('code', {}, part) : part))});

/** @param {Overview} overview  @param {boolean} isOld */
function figures(overview, isOld) {
  const {leader, keys, bytesInUse, quota, revision, compactRevision, alarms} = overview;
  const up = overview.members.filter((member) => member.isUp).length;
  const share = Math.min(1, bytesInUse / quota);
  const lacksSpace = alarms.includes('NOSPACE') ||
    overview.findings.some(({kind}) => kind === 'space');
  return [
    isOld ? figure('Leader', 'Unknown', 'state of the members unknown') :
      figure('Leader', leader?.name ?? 'None',
        `${up} of ${overview.members.length} up · `,
        alarms.length === 0 ? 'no alarms' : counted(alarms.length, 'alarm')),
    figure('Keys', count(keys),
      `${counted(overview.leases, 'lease')} · ${counted(overview.watchers, 'watcher')} `,
      onMember()),
    figure('Revision', count(revision),
      compactRevision > 0 ? `history since ${count(compactRevision)}` : 'never compacted'),
    figure('Data', size(bytesInUse), quota <= 0 ? 'no quota' : [
      h('span.meter', {class: lacksSpace ? 'warning' : ''},
        h('span', {style: {width: `${100 * share}%`}})),
      `of ${size(quota)}`]),
  ];
}

export class ClusterView {
  findings = h('div.findings');
  figures = h('div.figures');
  members = h('section.card.members');
  backups = h('section.card.backups');
  waiting = h('div');

  /** @param {AbortSignal} signal aborts when the view goes */
  constructor(signal) {
    this.charts = new Charts(signal);
    this.space = new SpaceCard('', 'here', signal);
    this.leases = new LeasesCard(signal);
    this.cards = h('div.cards', {}, this.findings, this.figures, this.charts.element,
      this.members, this.backups, this.space.element, this.leases.element);
    this.element = h('div.cluster', {}, h('h1.unseen', {}, 'Cluster'), this.waiting, this.cards);
    pulse.events.addEventListener('beat', () => this.draw(), {signal});
    this.draw();
  }

  draw() {
    const {overview, error} = pulse;
    this.cards.hidden = !overview;
    this.cards.classList.toggle('stale', Boolean(error));
    show(this.waiting,
      !overview && (error ? emptyState('bad', 'Nothing is known yet') : loading()));
    if (!overview) return;
    show(this.findings, overview.findings.map(findingNotice));
    show(this.figures, figures(overview, Boolean(error)));
    show(this.members,
      cardHead('Members', !error &&
        h('span.muted', {}, `Version ${overview.version} · up ${duration(overview.uptime)}`)),
      members(overview, Boolean(error)));
    show(this.backups, cardHead('Backups'), backups(overview));
    this.charts.draw();
    this.space.start();
    this.leases.draw();
  }
}
