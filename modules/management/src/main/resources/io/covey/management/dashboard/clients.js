// Clients, connected or away: search, filters, and actions on all that are found.
import {html} from './page.js';
import {useEffect, useState} from './hooks.js';
import {ask, useAnswer, withQuery} from './api.js';
import {bytes, number, t} from './text.js';
import {Answered, Badge, Card, ClientLink, Failure, Field, Said, Table, Time, Title, address, useWork} from './parts.js';
import {Actions} from './actions.js';

const PER_PAGE = 50;
const ALIVE_SECONDS = 5;
const FILTERS = ['clientId', 'user', 'address', 'listener', 'protocol', 'state', 'queued', 'dropped'];

export function State({state}) {
  return state === 'connected' ? html`<${Badge} kind="good">${t('common.connected')}<//>` : html`<${Badge}>${t('clients.offline')}<//>`;
}

/** A search field that asks when typing pauses. */
function Search({value, set, ...more}) {
  const [typed, setTyped] = useState(value);
  useEffect(() => setTyped(value), [value]);
  useEffect(() => {
    const timer = typed === value ? 0 : setTimeout(() => set(typed), 350);
    return () => clearTimeout(timer);
  }, [typed]);
  return html`<input type="search" value=${typed} onInput=${(event) => setTyped(event.target.value)} autocomplete="off" spellcheck=${false} ...${more} />`;
}

function Filters({chosen, set}) {
  const [more, setMore] = useState(FILTERS.slice(1, 5).some((name) => chosen[name]));
  const choice = (name, label, options) => html`<${Field} label=${label}>
    <select value=${chosen[name] ?? ''} onChange=${(event) => set({[name]: event.target.value})}>
      ${options.map(([value, text]) => html`<option value=${value}>${text}</option>`)}
    </select><//>`;
  const search = (name, label, hint) => html`<${Field} label=${label}><${Search} value=${chosen[name] ?? ''} set=${(value) => set({[name]: value})} placeholder=${hint} /><//>`;
  return html`<form class="filters" role="search" onSubmit=${(event) => event.preventDefault()}>
    ${search('clientId', t('common.clientId'), t('clients.substringOrPattern'))}
    ${choice('state', t('common.state'), [['', t('clients.all')], ['connected', t('common.connected')], ['away', t('clients.offline')]])}
    <label class="check"><input type="checkbox" checked=${chosen.queued === 'true'} onChange=${(event) => set({queued: event.target.checked ? 'true' : ''})} />${t('clients.queuedMessages')}</label>
    <label class="check"><input type="checkbox" checked=${chosen.dropped === 'true'} onChange=${(event) => set({dropped: event.target.checked ? 'true' : ''})} />${t('clients.droppedMessages')}</label>
    ${more ? html`
      ${search('user', t('common.user'), t('clients.partUserName'))}
      ${search('address', t('clients.addressPrefix'), '10.1.')}
      ${search('listener', t('common.listener'), 'tcp')}
      ${choice('protocol', t('common.mqttVersion'), [['', t('clients.all')], ['5.0', '5.0'], ['3.1.1', '3.1.1'], ['3.1', '3.1']])}`
    : html`<button type="button" class="quiet" onClick=${() => setMore(true)}>${t('clients.moreFilters')}</button>`}
    ${FILTERS.slice(1, 5).some((name) => chosen[name]) && html`<small class="faint">${t('clients.filterLimitation')}</small>`}
  </form>`;
}

function Found({clients}) {
  return html`<${Table} label=${t('common.clients')} rows=${clients} keyOf=${(client) => client.clientId} empty=${t('clients.noClientMatches')} columns=${[
    [t('common.clientId'), (client) => html`<${ClientLink} id=${client.clientId} />`],
    [t('common.state'), (client) => html`<${State} state=${client.state} />`],
    [t('clients.since'), (client) => html`<${Time} at=${client.disconnectedAt ?? client.connectedAt} />`],
    [t('common.user'), (client) => client.user ? html`<${Said} text=${client.user} max=${24} />` : '–', 'short'],
    [t('common.address'), (client) => client.address ?? '–', 'short'],
    [t('common.node'), (client) => client.node ?? '–', 'short'],
    [t('common.subscriptions'), (client) => number(client.subscriptions), 'number'],
    [t('common.queue'), (client) => client.queueMessages > 0 ? t('clients.countAndSize', {n: client.queueMessages, size: bytes(client.queueBytes)}) : '–', 'number'],
    [t('common.dropped'), (client) => client.dropped > 0 ? number(client.dropped) : '–', 'number'],
  ]} />`;
}

export function Clients({parameters, mayChange}) {
  const chosen = Object.fromEntries(FILTERS.map((name) => [name, parameters[name]]).filter(([, value]) => value));
  const query = withQuery('clients', {...chosen, limit: PER_PAGE});
  const first = useAnswer(query, ALIVE_SECONDS);
  const [further, setFurther] = useState({query, clients: [], next: undefined});
  const more = useWork(async (next) => {
    const answer = await ask(`${query}&after=${encodeURIComponent(next)}`);
    setFurther((before) => ({query, clients: [...(before.query === query ? before.clients : []), ...answer.clients], next: answer.next}));
  });
  const set = (change) => location.replace(address('clients', {...chosen, ...change}));
  return html`<${Title} text=${t('common.clients')} />
    <${Card}><${Filters} chosen=${chosen} set=${set} /><//>
    <${Card}>
      <${Answered} from=${first}>${(answer) => {
        const later = further.query === query ? further : {clients: [], next: undefined};
        const seen = new Set(answer.clients.map((client) => client.clientId));
        const clients = [...answer.clients, ...later.clients.filter((client) => !seen.has(client.clientId))];
        const next = later.next === undefined ? answer.next : later.next;
        return html`
          <${Found} clients=${clients} />
          ${more.failure && html`<${Failure} failure=${more.failure} />`}
          ${next && html`<div><button onClick=${() => more.run(next)} disabled=${more.busy}>${t('clients.showMore')}</button></div>`}
          ${mayChange && clients.length > 0 && html`<${Actions} selection=${chosen} done=${first.reload} />`}`;
      }}<//>
    <//>`;
}
