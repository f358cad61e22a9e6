// Clients, connected or away: search, filters, and actions on all that are found.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {useAnswer, withQuery} from '../common/api.js';
import {bytes, naturally, number, t} from '../i18n/text.js';
import {Answered, Badge, Card, ClientLink, Field, Said, Table, Time, Title, address} from '../common/parts.js';
import {Actions} from './actions.js';
import {Selection} from './client-selection.js';
import {Choice, Duration, useLimit} from '../common/controls.js';
import {useTenantsEnabled} from '../common/tenancy.js';
import {Search} from '../common/search.js';
import {ExportCsv} from '../common/csv.js';

const PER_PAGE = 50;
const ALIVE_SECONDS = 5;

/** Sorting reads every session, so a long list is refreshed less often. */
const MANY_SESSIONS = 20_000;
const MANY_SECONDS = 15;

/** A leading minus sorts in descending order. */
const ORDERS = [['id', t('common.clientId')], ['-id', t('clients.byIdDescending')], ['-queue', t('clients.byQueue')],
  ['-dropped', t('clients.byDropped')], ['offline', t('clients.byOffline')]];
const FILTERS = ['clientId', 'user', 'address', 'listener', 'protocol', 'state', 'queued', 'dropped', 'tenant', 'offlineSeconds', 'silentSeconds'];

export function State({state, id = '', client = {}}) {
  if (client.neverConnected || client.sessionEnded) {
    return html`<${Badge}>${client.neverConnected ? t('clients.neverConnected') : t('clients.noSession')}<//>`;
  }
  // The session of a bridge is open even while the bridge cannot reach its remote broker.
  if (state === 'connected' && id.startsWith('$bridge/')) {
    return html`<a href=${address('bridges')}>${t('clients.bridge')}</a>`;
  }
  return state === 'connected' ? html`<${Badge} kind="good">${t('common.connected')}<//>` : html`<${Badge}>${t('clients.offline')}<//>`;
}

function Filters({chosen, order, set}) {
  const hasTenants = useTenantsEnabled();
  const [more, setMore] = useState(FILTERS.slice(1, 5).some((name) => chosen[name]));
  const choice = (name, label, options) => html`<${Field} label=${label}>
    <select value=${chosen[name] ?? ''} onChange=${(event) => set({[name]: event.target.value})}>
      ${options.map(([value, text]) => html`<option value=${value}>${text}</option>`)}
    </select><//>`;
  const search = (name, label, hint) => html`<${Field} label=${label}><${Search} value=${chosen[name] ?? ''} set=${(value) => set({[name]: value})} placeholder=${hint} /><//>`;
  return html`<form class="filters" role="search" onSubmit=${(event) => event.preventDefault()}>
    ${search('clientId', t('common.clientId'), t('clients.substringOrPattern'))}
    ${(hasTenants || chosen.tenant) && search('tenant', t('tenants.tenant'), '')}
    ${choice('state', t('common.state'), [['', t('clients.all')], ['connected', t('common.connected')], [chosen.state === 'away' ? 'away' : 'offline', t('clients.offline')]])}
    <${Duration} label=${t('clients.offlineFor')} initial=${Number(chosen.offlineSeconds) || 0} set=${(offlineSeconds) => set({offlineSeconds})} />
    <${Duration} label=${t('clients.silentFor')} initial=${Number(chosen.silentSeconds) || 0} set=${(silentSeconds) => set({silentSeconds})} />
    <${Choice} label=${t('retained.order')} value=${order} options=${ORDERS} set=${(value) => set({order: value})} />
    <label class="check"><input type="checkbox" checked=${chosen.queued === 'true'} onChange=${(event) => set({queued: event.target.checked ? 'true' : ''})} />${t('clients.queuedMessages')}</label>
    <label class="check"><input type="checkbox" checked=${chosen.dropped === 'true'} onChange=${(event) => set({dropped: event.target.checked ? 'true' : ''})} />${t('clients.droppedMessages')}</label>
    ${more ? html`
      ${search('user', t('common.user'), t('clients.partUserName'))}
      ${search('address', t('clients.addressPrefix'), '10.1.')}
      ${search('listener', t('common.listener'), 'tcp')}
      ${choice('protocol', t('common.mqttVersion'), [['', t('clients.all')], ['5.0', '5.0'], ['3.1.1', '3.1.1'], ['3.1', '3.1']])}`
    : html`<button type="button" class="quiet" onClick=${() => setMore(true)}>${t('clients.moreFilters')}</button>`}
  </form>`;
}

/** A heading that sorts by the first of these orders that is not active. */
function sortable(text, orders, order, set) {
  const active = orders.includes(order);
  const descending = order.startsWith('-');
  return {
    sort: active ? (descending ? 'descending' : 'ascending') : undefined,
    content: html`<button class="sort" onClick=${() => set({order: orders.find((each) => each !== order) ?? order})}>${text}${active && (descending ? ' ↓' : ' ↑')}</button>`,
  };
}

function checkboxes(clients, selected, select) {
  const ids = clients.filter((client) => !client.sessionEnded).map((client) => client.clientId);
  const all = ids.every((id) => selected.includes(id));
  return [t('clients.select'), ({clientId: id, sessionEnded}) => !sessionEnded && html`<input type="checkbox" aria-label=${t('clients.selectClient', {id})} checked=${selected.includes(id)}
      onChange=${() => select(selected.includes(id) ? selected.filter((each) => each !== id) : [...selected, id])} />`,
  'select', {content: html`<input type="checkbox" aria-label=${t('clients.selectAll')} checked=${all} onChange=${() => select(all ? [] : ids)} />`}];
}

function Found({clients, order, set, selected, select}) {
  const sorted = (text, content, kind, ...orders) => [text, content, kind, sortable(text, orders, order, set)];
  return html`<${Table} label=${t('common.clients')} rows=${clients} keyOf=${(client) => client.clientId} empty=${t('clients.noClientMatches')} columns=${[
    ...(select ? [checkboxes(clients, selected, select)] : []),
    sorted(t('common.clientId'), (client) => html`<${ClientLink} id=${client.clientId} />`, '', 'id', '-id'),
    [t('common.state'), (client) => html`<${State} state=${client.state} id=${client.clientId} client=${client} />`],
    sorted(t('clients.since'), (client) => html`<${Time} at=${client.disconnectedAt ?? client.connectedAt} />`, '', 'offline'),
    [t('common.user'), (client) => client.user ? html`<${Said} text=${client.user} max=${24} />` : '–', 'short'],
    [t('common.address'), (client) => client.address ?? '–', 'short'],
    [t('common.node'), (client) => client.node ? html`<a href=${address('node', {id: client.node})}>${client.node}</a>` : '–', 'short'],
    [t('common.subscriptions'), (client) => number(client.subscriptions), 'number'],
    sorted(t('common.queue'), (client) => client.queueMessages > 0 ? t('clients.countAndSize', {n: client.queueMessages, size: bytes(client.queueBytes)}) : '–', 'number', '-queue'),
    sorted(t('common.dropped'), (client) => client.dropped > 0 ? number(client.dropped) : '–', 'number', '-dropped'),
  ]} />`;
}

/** Only for a complete list. The server sorts by character, so a part of it has other clients than a natural order would. */
function inNaturalOrder(clients, order) {
  const sorted = order.endsWith('id') ? naturally(clients, (client) => client.clientId) : clients;
  return order === '-id' ? sorted.reverse() : sorted;
}

function refreshSeconds(answer) {
  return answer?.total > MANY_SESSIONS || answer?.complete === false ? MANY_SECONDS : ALIVE_SECONDS;
}

export function Clients({parameters, mayChange, mayKick}) {
  const chosen = Object.fromEntries(FILTERS.map((name) => [name, parameters[name]]).filter(([, value]) => value));
  const order = parameters.order ?? 'id';
  const query = withQuery('clients', {...chosen, sort: order.replace('-', ''), descending: order.startsWith('-')});
  const [limit, more] = useLimit(PER_PAGE, query);
  const found = useAnswer(`${query}&limit=${limit}`, refreshSeconds);
  // A selection belongs to its query, so that an action never reaches clients that another filter hides.
  const [selection, setSelection] = useState({query, ids: []});
  const selected = selection.query === query ? selection.ids : [];
  const select = (ids) => setSelection({query, ids});
  const set = (change) => location.replace(address('clients', {...chosen, order: parameters.order, ...change}));
  return html`<${Title} text=${t('common.clients')}><${ExportCsv} path="clients" list="clients" query=${chosen} paged /><//>
    <${Card}><${Filters} chosen=${chosen} order=${order} set=${set} /><//>
    <${Card}>
      <${Answered} from=${found}>${({clients, total, complete, next}) => html`
        ${total > 0 && html`<p>${complete ? t('clients.total', {n: total}) : t('clients.totalIncomplete', {n: total})}</p>`}
        <${Found} clients=${next || total > clients.length ? clients : inNaturalOrder(clients, order)} order=${order} set=${set} selected=${selected} select=${mayKick && select} />
        ${(next || total > clients.length) && more}`}<//>
      ${selected.length > 0 && html`<${Selection} clientIds=${selected} mayChange=${mayChange} clear=${() => select([])} changed=${found.reload} />`}
      ${mayKick && html`<details class="bulk"><summary>${t('actions.actionsAllMatching')}</summary><${Actions} selection=${chosen} mayChange=${mayChange} names=${found.answer?.clients.length === 0 ? [] : undefined} done=${found.reload} /></details>`}
    <//>`;
}
