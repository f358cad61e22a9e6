// One Shared Subscription group: its queues, and which members lag.
import {html} from '../common/page.js';
import {useAnswer, withQuery} from '../common/api.js';
import {number, t} from '../i18n/text.js';
import {Answered, Badge, Card, ClientLink, Notice, Said, Table, Time, Title, address} from '../common/parts.js';
import {State} from '../clients/clients.js';
import {useGroupDrops} from './group-drops.js';
import {Facts, useLimit} from '../common/controls.js';

/**
 * @typedef {{clientId: string, connected: boolean, lagging: boolean, conditions: string[], held: number,
 *     oldestAt: string | null, completed: number, completedPerSecond: number, waitingEstimate: number | null}} Member
 * @typedef {{strategy: string, queues: {count: number, spreadBy: string | null, keyMismatch: boolean, state: string},
 *     waiting: number, leased: number, setAside: number, members: Member[], total: number}} Group
 * @typedef {[unknown, (member: Member) => unknown, string?]} Column
 */

const PER_PAGE = 50;
const REFRESH_SECONDS = 5;

/** @type {Record<string, unknown>} */
const CONDITIONS = {
  'busy': t('group.busy'),
  'overdue': t('group.overdue'),
  'denied-topics': t('group.deniedTopics'),
  'size-limit': t('group.sizeLimit'),
  skipped: t('group.skipped'),
};

/** @type {Record<string, unknown>} */
const SPREADING = {
  'publisher': t('group.byPublisher'),
  'topic': t('group.byTopic'),
  'below-threshold': t('group.belowThreshold'),
  'disabled': t('group.disabled'),
  'sticky': t('group.sticky'),
  'low-limits': t('group.lowLimits'),
  'partition-limit': t('group.partitionLimit'),
  'set-aside': t('group.awaitsAccess'),
};

/** @type {Column[]} */
const COLUMNS = [
  [t('common.clientId'), (member) => html`<${ClientLink} id=${member.clientId} />`],
  [t('common.state'), (member) => html`<${State} state=${member.connected ? 'connected' : 'away'} />
    ${member.lagging && html` <${Badge} kind="bad">${t('group.lagging')}<//>`}
    ${member.conditions.map((name) => html` <${Badge} kind="warning">${CONDITIONS[name] ?? name}<//>`)}`],
  [t('group.held'), (member) => number(member.held), 'number'],
  [t('subscriptions.oldest'), (member) => member.oldestAt ? html`<${Time} at=${member.oldestAt} />` : '–', 'number'],
  [t('group.rate'), (member) => number(member.completedPerSecond), 'number'],
  [t('group.completed'), (member) => number(member.completed), 'number'],
];

/** @type {Column} */
const WAITING_COLUMN = [t('group.waitingEstimate'), (member) => number(member.waitingEstimate ?? 0), 'number'];

/** @param {{parameters: Record<string, string>}} at */
export function SharedGroup({parameters: {share = '', filter = ''}}) {
  const name = `$share/${share}/${filter}`;
  const [limit, more] = useLimit(PER_PAGE, name);
  const found = useAnswer(withQuery('subscriptions/group', {share, filter, limit}), REFRESH_SECONDS);
  const dropsOf = useGroupDrops();
  /** @param {Group} group */
  const show = (group) => html`
    ${group.queues.keyMismatch && html`<${Notice} kind="warning" title=${t('group.keyMismatch')}>${t('group.keyMismatchDetail')}<//>`}
    ${group.setAside > 0 && html`<${Notice} kind="warning">${t('group.setAsideDetail')}<//>`}
    <${Card} title=${html`<${Said} text=${name} />`}><${Facts} facts=${[
      [t('group.strategy'), group.strategy],
      [t('group.queues'), number(group.queues.count)],
      [t('group.spread'), SPREADING[group.queues.spreadBy ?? group.queues.state]],
      [t('subscriptions.members'), number(group.total)],
      [t('group.waiting'), number(group.waiting)],
      [t('group.leased'), number(group.leased)],
      [t('group.setAside'), number(group.setAside)],
      [t('common.dropped'), dropsOf((drops) => drops.group === name)],
    ]} /><//>
    <${Card} title=${t('subscriptions.members')}><p class="faint">${t('group.legend')}</p>
      <${Table} label=${t('subscriptions.members')} rows=${group.members}
        columns=${group.strategy === 'round-robin' ? COLUMNS : [...COLUMNS, WAITING_COLUMN]} />
      ${group.total > group.members.length && more}<//>`;
  return html`<${Title} text=${t('receivers.sharedGroup')}><a href=${address('groups')}>${t('group.all')}</a><//>
    <${Answered} from=${found}>${show}<//>`;
}
