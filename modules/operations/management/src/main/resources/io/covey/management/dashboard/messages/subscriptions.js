// All subscriptions, and the Shared Subscription groups with their backlogs.
import {html} from '../common/page.js';
import {useAnswer, withQuery} from '../common/api.js';
import {bytes, number, t} from '../i18n/text.js';
import {Answered, Card, ClientLink, Field, Said, Table, Time, Title, address} from '../common/parts.js';
import {State} from '../clients/clients.js';
import {FilterForm, Tabs, useLimit} from '../common/controls.js';
import {Search} from '../common/search.js';
import {useGroupDrops} from './group-drops.js';
import {ExportCsv} from '../common/csv.js';

/**
 * @typedef {{clientId: string, state: string, filter: string, qos: number, share: string | null}} Subscription
 * @typedef {{share: string, filter: string, members: number, connected: number, queueMessages: number,
 *     queueBytes: number, unacknowledged: number, oldestAt: string | null}} Group
 */

const PER_PAGE = 50;
const SUBSCRIPTIONS_SECONDS = 30;
const GROUPS_SECONDS = 5;

/** @type {[string, unknown][]} */
export const SUBSCRIPTION_TABS = [
  ['subscriptions', t('subscriptions.all')], ['groups', t('subscriptions.groups')], ['declared', t('declared.title')],
  ['receivers', t('receivers.subscribersTopic')]];

/** @type {[unknown, (subscription: Subscription) => unknown][]} */
export const SUBSCRIPTION_COLUMNS = [
  [t('common.clientId'), (one) => html`<${ClientLink} id=${one.clientId} />`],
  [t('common.state'), (one) => html`<${State} state=${one.state} id=${one.clientId} />`],
  [t('common.topicFilter'), (one) => html`<${Said} text=${one.filter} />`],
  ['QoS', (one) => one.qos],
  [t('receivers.sharedGroup'), (one) => one.share ? html`<${Said} text=${one.share} />` : '–'],
];

/** @type {[unknown, (group: Group) => unknown, string?][]} */
const GROUP_COLUMNS = [
  [t('receivers.sharedGroup'), (group) => html`<a href=${address('group', {share: group.share, filter: group.filter})}>
    <b><${Said} text=${group.share} /></b></a>`],
  [t('common.topicFilter'), (group) => html`<${Said} text=${group.filter} />`],
  [t('subscriptions.members'), (group) => html`<a href=${address('subscriptions', {contains: `$share/${group.share}/${group.filter}`})}>
    ${t('subscriptions.connectedMembers', {n: group.connected, all: group.members})}</a>`],
  [t('subscriptions.backlog'), (group) => group.queueMessages > 0
    ? t('clients.countAndSize', {n: group.queueMessages, size: bytes(group.queueBytes)}) : '0', 'number'],
  [t('subscriptions.oldest'), (group) => group.oldestAt ? html`<${Time} at=${group.oldestAt} />` : '–', 'number'],
  [t('subscriptions.unacknowledged'), (group) => number(group.unacknowledged), 'number'],
];

/** @param {{page: string, parameters: Record<string, string>, name: string, label: unknown}} properties */
function Filter({page, parameters, name, label}) {
  /** @param {string} value */
  const set = (value) => location.replace(address(page, {...parameters, [name]: value}));
  return html`<${Field} label=${label}><${Search} value=${parameters[name] ?? ''} set=${set} /><//>`;
}

/** @param {{page: string, parameters: Record<string, string>}} at */
export function Subscriptions(at) {
  const query = {contains: at.parameters.contains, clientId: at.parameters.clientId};
  const [limit, more] = useLimit(PER_PAGE, JSON.stringify(query));
  const found = useAnswer(withQuery('subscriptions/all', {...query, limit}), SUBSCRIPTIONS_SECONDS);
  /** @param {{subscriptions: Subscription[], total: number}} response */
  const show = ({subscriptions, total}) => html`${total > 0 && html`<p>${t('receivers.matchingSubscriptions', {n: total})}</p>`}
    <${Table} label=${t('common.subscriptions')} rows=${subscriptions} columns=${SUBSCRIPTION_COLUMNS} empty=${t('subscriptions.none')} />
    ${total > subscriptions.length && more}`;
  return html`<${Title} text=${t('common.subscriptions')}><${ExportCsv} path="subscriptions/all" list="subscriptions" query=${query} /><//>
    <${Tabs} current="subscriptions" pages=${SUBSCRIPTION_TABS} />
    <${Card}><${FilterForm}><${Filter} ...${at} name="contains" label=${t('subscriptions.filterContains')} />
      <${Filter} ...${at} name="clientId" label=${t('common.clientId')} /><//>
      <${Answered} from=${found}>${show}<//><//>`;
}

/** @param {{page: string, parameters: Record<string, string>}} at */
export function SharedGroups(at) {
  const [limit, more] = useLimit(PER_PAGE, at.parameters.contains);
  const found = useAnswer(withQuery('subscriptions/groups', {contains: at.parameters.contains, limit}), GROUPS_SECONDS);
  const dropsOf = useGroupDrops();
  const dropped = [t('common.dropped'), (/** @type {Group} */ {share, filter}) => dropsOf(({group}) => group === `$share/${share}/${filter}`), 'number'];
  /** @param {{groups: Group[], total: number}} response */
  const show = ({groups, total}) => html`
    <${Table} label=${t('subscriptions.groups')} rows=${groups} columns=${[...GROUP_COLUMNS, dropped]} empty=${t('subscriptions.noGroups')} />
    ${total > groups.length && more}`;
  return html`<${Title} text=${t('common.subscriptions')}><${ExportCsv} path="subscriptions/groups" list="groups" query=${{contains: at.parameters.contains}} /><//>
    <${Tabs} current="groups" pages=${SUBSCRIPTION_TABS} />
    <${Card}><${FilterForm}><${Filter} ...${at} name="contains" label=${t('configuration.search')} /><//>
      <${Answered} from=${found}>${show}<//><//>`;
}
