// The tenants, with their usage and quotas.
import {html, useState} from '../common/page.js';
import {useAnswer, withQuery} from '../common/api.js';
import {bytes, number, t} from '../i18n/text.js';
import {Answered, Badge, Card, Field, Notice, Prose, Table, Title, address} from '../common/parts.js';
import {FilterForm, useLimit} from '../common/controls.js';
import {Change, write} from '../common/change.js';
import {Removal, target} from '../common/removal.js';
import {Search} from '../common/search.js';
import {ConnectedClients} from '../access/connected-clients.js';
import {AdoptSessions} from './adoption.js';
import {Trace} from './trace.js';

/**
 * @typedef {{quota: string, used: number, limit: number, reached: boolean}} Usage
 * @typedef {{name: string, suspended: boolean, quotas: Usage[], deferredMessages: number, aboveShareOf?: string}} Tenant
 */

const REFRESH_SECONDS = 3;
const PER_PAGE = 50;

/** @type {Record<string, [unknown, (value: number) => unknown]>} */
const QUOTAS = {
  'connections': [t('tenants.connections'), number],
  'sessions': [t('tenants.sessions'), number],
  'subscriptions': [t('common.subscriptions'), number],
  'retained-bytes': [t('tenants.retained'), bytes],
  'queued-bytes': [t('tenants.queued'), bytes],
  'message-rate': [t('tenants.messageRate'), number],
  'byte-rate': [t('tenants.byteRate'), bytes],
};

/** @param {Tenant} tenant */
function waits({deferredMessages, aboveShareOf}) {
  return [aboveShareOf && t('tenants.aboveShare', {queue: aboveShareOf}),
    deferredMessages > 0 && t('tenants.deferred', {count: number(deferredMessages)})].filter(Boolean).map(String);
}

/** @param {{usage: Usage}} properties */
function QuotaUsage({usage: {quota, used, limit, reached}}) {
  const show = QUOTAS[quota][1];
  return html`${show(used)}${limit > 0 && html`<div class="faint small">${t('tenants.ofLimit', {limit: show(limit)})}</div>`}
    ${reached && html`<${Badge} kind="bad">${t('tenants.atQuota')}<//>`}`;
}

/** @param {{name: string, done: () => void}} properties */
function DeleteData({name, done}) {
  const [purge, setPurge] = useState(false);
  /** @param {{queues: string[], complete: boolean, effect: {confirm?: string}}} response only a dry run without obstacles has a token */
  const obstacle = ({queues, complete, effect}) => queues.length > 0 ? t('tenants.stillQueued', {queues: queues.join(', ')})
    : !complete && !effect.confirm && t('tenants.notComplete');
  /** @param {{users: string[], tokens: string[], groups: string[], complete: boolean}} response */
  function remark({users, tokens, groups, complete}) {
    const names = [...users.slice(0, PER_PAGE), ...tokens, ...groups].join(', ');
    return complete && names && html`<${Notice} kind="warning">${t('tenants.remaining', {names})}<//>`;
  }
  return html`<${Removal} text=${t('tenants.delete')} title=${t('tenants.delete')} targets=${[target('DELETE', `tenants/${name}`, {purge})]}
      variant=${String(purge)} newMessages="withNewMessages" obstacle=${obstacle} remark=${remark} done=${done}><p>${t('tenants.deleteEffect', {name})}</p>
    <label class="check"><input type="checkbox" checked=${purge} onChange=${() => setPurge(!purge)} />${t('tenants.purge')}</label><//>`;
}

/** @param {{tenant: Tenant, done: () => void}} properties */
function TenantActions({tenant: {name, suspended}, done}) {
  const path = `tenants/${name}`;
  const [action, label, effect] = suspended ? ['resume', t('tenants.resume'), t('tenants.resumeEffect', {name})]
    : ['suspend', t('tenants.suspend'), t('tenants.suspendEffect', {name})];
  return html`<${Change} text=${label} confirm=${label} send=${() => write('POST', `${path}/${action}`, {})} done=${done}><p>${effect}</p>
      ${!suspended && html`<${ConnectedClients} type="tenant" value=${name} />`}<//>
    ${suspended && html`<${DeleteData} name=${name} done=${done} />`}`;
}

/** @param {{tenant: Tenant, trace: (name: string) => void}} properties */
function TenantName({tenant, trace}) {
  const {name, suspended} = tenant;
  return html`<b>${name}</b> ${suspended && html`<${Badge} kind="warning">${t('tenants.suspended')}<//>`}
    ${waits(tenant).map((text) => html`<div class="small">${text}</div>`)}
    <div class="small"><a href=${address('clients', {tenant: name})}>${t('common.clients')}</a>
      ${' · '}<a href=${address('retained', {filter: `$tenants/${name}/#`})}>${t('tenants.retained')}</a>
      ${' · '}<a href=${address('topics', {contains: `$tenants/${name}/`})}>${t('topics.title')}</a>
      ${' · '}<button class="small quiet" onClick=${() => trace(name)}>${t('tenants.trace')}</button></div>`;
}

/** @param {{parameters: {contains?: string}, mayChange: boolean}} properties */
export function Tenants({parameters: {contains = ''}, mayChange}) {
  const [limit, more] = useLimit(PER_PAGE, contains);
  const found = useAnswer(withQuery('tenants', {contains, limit}), REFRESH_SECONDS);
  const [traced, trace] = useState('');
  /** @type {[unknown, (tenant: Tenant) => unknown, string?][]} */
  const columns = [
    [t('tenants.tenant'), (tenant) => html`<${TenantName} tenant=${tenant} trace=${trace} />`],
    ...Object.values(QUOTAS).map(([title], i) => /** @type {[unknown, (tenant: Tenant) => unknown, string]} */ (
      [title, (tenant) => html`<${QuotaUsage} usage=${tenant.quotas[i]} />`, 'number'])),
    ['', (tenant) => mayChange && html`<div class="actions"><${TenantActions} tenant=${tenant} done=${found.reload} /></div>`],
  ];
  /** @param {{enabled: boolean, tenants: Tenant[], total: number}} response */
  const show = ({enabled, tenants, total}) => enabled
    ? html`<${Table} label=${t('tenants.title')} rows=${tenants} columns=${columns} keyOf=${(/** @type {Tenant} */ tenant) => tenant.name}
        empty=${t('tenants.none')} />${total > tenants.length && more}`
    : html`<${Notice}><${Prose} text=${t('tenants.off')} /><//>`;
  return html`<${Title} text=${t('tenants.title')}>${mayChange && found.answer?.enabled && html`<${AdoptSessions} done=${found.reload} />`}
      <a class="button" href=${address('configuration', {search: 'tenan'})}>${t('configuration.settings')}</a><//>
    <${Card}><${FilterForm}><${Field} label=${t('tenants.tenant')}><${Search} value=${contains}
      set=${(/** @type {string} */ value) => location.replace(address('tenants', {contains: value}))} /><//><//><//>
    <${Card}><${Answered} from=${found}>${show}<//><//>
    ${traced && html`<${Card} title=${t('tenants.traceOf', {name: traced})}
      actions=${html`<button class="small" onClick=${() => trace('')}>${t('common.close')}</button>`}><${Trace} key=${traced} tenant=${traced} running /><//>`}`;
}
