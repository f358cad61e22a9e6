// The groups that collect messages without members, with their settings and dead letters.
import {html, useState} from '../common/page.js';
import {useAnswer} from '../common/api.js';
import {bytes, duration, naturally, number, t, wholeUnitOf} from '../i18n/text.js';
import {Answered, Badge, Card, Field, Notice, Said, Table, Title, address} from '../common/parts.js';
import {Tabs} from '../common/controls.js';
import {Change, writeReviewed} from '../common/change.js';
import {effectOf} from '../common/effect.js';
import {RemovalDialog, target} from '../common/removal.js';
import {Inputs, changesOf} from '../integration/section-form.js';
import {DeadLetters} from '../integration/dead-letters.js';
import {useGroupDrops} from './group-drops.js';
import {HistorySummary, RewindActions} from './group-rewind.js';
import {SUBSCRIPTION_TABS} from './subscriptions.js';

/**
 * @typedef {{name: string, subscription: string, tenant: string | null, configured: boolean, members: number,
 *     connected: number, queued: number, queuedBytes: number, leased: number, lagSeconds: number, deadLetters: number,
 *     deadLettersFull: boolean, history?: import('./group-rewind.js').History}} Group
 * @typedef {import('../integration/section-form.js').Input} Input
 * @typedef {import('../integration/section-form.js').Loaded} Loaded
 * @typedef {import('../common/change.js').Review} Review
 * @typedef {Record<string, string>} Fields
 */

const REFRESH_SECONDS = 3;

/** @type {Record<number, string>} */
const SUFFIXES = {1: 's', 60: 'm', 3_600: 'h', 86_400: 'd'};

/** @type {Input[]} the settings that identify a group, and cannot change */
const IDENTITY = [
  {key: 'filter', label: t('common.topicFilter'), required: true, example: 'jobs/#'},
  {key: 'share', label: t('declared.share'), hint: t('declared.shareHint')},
  {key: 'tenant', label: t('tenants.tenant')},
];

/** @type {Input[]} */
const SETTINGS = [
  {key: 'strategy', label: t('group.strategy'), choices: ['default', 'round-robin', 'sticky', 'hash-client-id', 'hash-topic']},
  {key: 'max-messages', label: t('declared.maxMessages'), example: '1000000'},
  {key: 'max-bytes', label: t('declared.maxBytes'), example: '2GB'},
  {key: 'overflow', label: t('declared.overflow'), choices: ['default', 'drop-newest', 'drop-oldest', 'refuse']},
  {key: 'max-age', label: t('declared.maxAge'), example: '7d'},
  {key: 'ack-timeout', label: t('declared.ackTimeout'), example: '30s'},
  {key: 'max-deliveries', label: t('declared.maxDeliveries'), example: '5', hint: t('declared.maxDeliveriesHint')},
  {key: 'retry-delay', label: t('declared.retryDelay'), example: '10s', hint: t('declared.retryDelayHint')},
  {key: 'history', label: t('rewind.history'), example: '7d', hint: t('rewind.historyHint')},
  {key: 'history-bytes', label: t('rewind.historyBytes'), example: '10GiB'},
];

/**
 * @param {Input[]} inputs
 * @param {Fields} values the current values
 * @param {Fields} fields the form's values
 */
function changedKeys(inputs, values, fields) {
  const changes = Object.entries(changesOf('', inputs, values, fields)).map(([key, value]) => [key.slice(1), value || '0']);
  if (changes.length === 0) {
    throw new Error(String(t('section.nothingChanged')));
  }
  return changes;
}

/**
 * @param {string} name
 * @param {unknown[][]} changes
 * @param {Review | undefined} reviewed
 * @param {{version?: string, createsOnly?: boolean}} condition
 */
function declare(name, changes, reviewed, condition) {
  return writeReviewed('PUT', `groups/${encodeURIComponent(name)}`, Object.fromEntries(changes), reviewed, condition);
}

/**
 * @param {string} name
 * @param {unknown[][]} changes
 * @param {boolean} [creates]
 */
function preview(name, changes, creates) {
  return effectOf({settings: Object.fromEntries(changes.map(([key, value]) => [`groups.${name}.${key}`, value]))}, creates);
}

/** @param {{value: string, unit?: string}} setting returns its value as it can be typed, such as 7d */
function withUnit({value, unit}) {
  const seconds = Number(value) / (unit === 'milliseconds' ? 1000 : 1);
  if (!['seconds', 'milliseconds'].includes(unit ?? '') || !(seconds > 0)) {
    return value;
  }
  return Number.isInteger(seconds) ? `${seconds / wholeUnitOf(seconds)}${SUFFIXES[wholeUnitOf(seconds)]}` : `${value}ms`;
}

/** @param {{groups: Group[], done: () => void}} properties */
function AddGroup({groups, done}) {
  const inputs = [...IDENTITY, ...SETTINGS];
  const changes = (/** @type {Fields} */ fields) => changedKeys(inputs, {strategy: 'default', overflow: 'default'}, fields);
  /** The preview of a name that is taken would show the effect of replacing its group. */
  const review = (/** @type {Fields} */ fields) => groups.some((group) => group.configured && group.name === fields.name)
    ? Promise.resolve({asks: false, view: null}) : preview(fields.name, changes(fields), true);
  const send = (/** @type {Fields} */ fields, /** @type {FormData} */ _, /** @type {Review | undefined} */ reviewed) =>
    declare(fields.name, changes(fields), reviewed, {createsOnly: true});
  return html`<${Change} text=${t('declared.add')} kind="main" send=${send} review=${review} done=${done}>
    <${Field} label=${t('bridges.name')}><input name="name" required pattern="[A-Za-z0-9][\\w\\-]*" spellcheck=${false} /><//>
    <${Inputs} inputs=${inputs} values=${{}} /><//>`;
}

/** @param {{name: string, loaded: Loaded}} properties loaded receives the current values */
function CurrentSettings({name, loaded}) {
  const prefix = `groups.${name}.`;
  /** @param {{settings: import('../integration/section-form.js').Setting[], version?: string}} response */
  function show({settings, version}) {
    loaded.version = version;
    settings.filter(({key}) => key.startsWith(prefix)).forEach((setting) => Object.assign(loaded.values, {[setting.key.slice(prefix.length)]: withUnit(setting)}));
    return html`<${Inputs} inputs=${SETTINGS} values=${loaded.values} />`;
  }
  return html`<${Answered} from=${useAnswer('configuration')}>${show}<//>`;
}

/** @param {{group: Group, deleting: (group: Group) => void, done: () => void}} properties */
function GroupActions({group, deleting, done}) {
  const [loaded] = useState(/** @type {Loaded} */ ({values: {}}));
  const changes = (/** @type {Fields} */ fields) => changedKeys(SETTINGS, loaded.values, {...loaded.values, ...fields});
  const review = (/** @type {Fields} */ fields) => preview(group.name, changes(fields));
  const send = (/** @type {Fields} */ fields, /** @type {FormData} */ _, /** @type {Review | undefined} */ reviewed) =>
    declare(group.name, changes(fields), reviewed, {version: loaded.version});
  return html`${group.configured && html`<${Change} text=${t('section.edit')} title=${group.name} done=${done} review=${review} send=${send}>
      <${CurrentSettings} name=${group.name} loaded=${loaded} /><//>`}
    ${group.history && html`<${RewindActions} name=${group.name} history=${group.history} done=${done} />`}
    <button class="small danger" onClick=${() => deleting(group)}>${t('declared.delete')}</button>`;
}

/** @param {{name: string, close: () => void, done: () => void}} properties */
function DeleteGroup({name, close, done}) {
  /** @param {{members: number, messages: number}} response */
  const remark = ({members, messages}) => members > 0 && html`<p>${t('declared.membersKeep', {members, messages})}</p>`;
  return html`<${RemovalDialog} title=${name} confirm=${t('declared.delete')} targets=${[target('DELETE', `groups/${encodeURIComponent(name)}`)]}
    newMessages="force" remark=${remark} keepsMessages=${(/** @type {{members: number}} */ {members}) => members > 0}
    close=${close} done=${done}><p>${t('declared.deleteEffect')}</p><//>`;
}

/** @type {[unknown, (group: Group) => unknown, string?][]} */
const COLUMNS = [
  [t('bridges.name'), (group) => html`<a href=${address('declared', {id: group.name})}><b>${group.name}</b></a>
    ${!group.configured && html` <${Badge} kind="warning">${t('declared.notConfigured')}<//>`}`],
  [t('declared.subscription'), (group) => html`<${Said} text=${group.subscription} />
    ${group.tenant && html`<div class="faint small">${t('tenants.tenant')}: ${group.tenant}</div>`}`],
  [t('subscriptions.members'), (group) => t('subscriptions.connectedMembers', {n: group.connected, all: group.members})],
  [t('subscriptions.backlog'), (group) => group.queued > 0
    ? t('clients.countAndSize', {n: group.queued, size: bytes(group.queuedBytes)}) : '0', 'number'],
  [t('sinks.lag'), (group) => group.queued > 0 ? duration(group.lagSeconds) : '–', 'number'],
  [t('subscriptions.unacknowledged'), (group) => number(group.leased), 'number'],
  [t('common.deadLetters'), (group) => html`${number(group.deadLetters)}
    ${group.deadLettersFull && html`<div>${t('sinks.deadLettersFull')}</div>`}`, 'number'],
];

/** @param {{parameters: {id?: string}, mayChange: boolean}} properties */
export function DeclaredGroups({parameters: {id}, mayChange}) {
  const found = useAnswer('groups', REFRESH_SECONDS);
  const [deleting, setDeleting] = useState(/** @type {Group | null} */ (null));
  /** @type {Group[]} */
  const all = found.answer?.groups ?? [];
  const selected = all.find((group) => group.name === id && group.name !== deleting?.name);
  function closeDeletion() {
    if (deleting.name === id && !all.some((group) => group.name === id)) {
      location.replace(address('declared'));
    }
    setDeleting(null);
  }
  const dropsOf = useGroupDrops();
  const dropped = [t('common.dropped'), (/** @type {Group} */ group) => dropsOf(
    ({subscription, tenant}) => subscription === group.subscription && tenant === group.tenant), 'number'];
  const history = [t('rewind.history'), (/** @type {Group} */ group) => html`<${HistorySummary} history=${group.history} />`, 'number'];
  const actions = ['', (/** @type {Group} */ group) => html`<div class="actions">
    <${GroupActions} group=${group} deleting=${setDeleting} done=${found.reload} /></div>`];
  /** @param {{pending: string[]}} response */
  const show = ({pending}) => html`
    ${pending.length > 0 && html`<${Notice} kind="warning" title=${t('declared.pending', {names: pending.join(', ')})} />`}
    <${Table} label=${t('declared.title')} rows=${naturally(all, (group) => group.name)} keyOf=${(/** @type {Group} */ group) => group.name}
      columns=${[...COLUMNS, ...all.some((group) => group.history) ? [history] : [], dropped, ...mayChange ? [actions] : []]} empty=${t('declared.none')} />`;
  return html`<${Title} text=${t('common.subscriptions')}>${mayChange && html`<${AddGroup} groups=${all} done=${found.reload} />`}<//>
    <${Tabs} current="declared" pages=${SUBSCRIPTION_TABS} />
    <${Card}><${Answered} from=${found}>${show}<//><//>
    ${selected && html`<h2>${selected.name}</h2>
      <${DeadLetters} key=${id} path=${`groups/${encodeURIComponent(selected.name)}/dead-letters`} count=${selected.deadLetters}
        mayChange=${mayChange} />`}
    ${deleting && html`<${DeleteGroup} name=${deleting.name} close=${closeDeletion} done=${found.reload} />`}`;
}
