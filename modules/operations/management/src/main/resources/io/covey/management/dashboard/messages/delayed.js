// The delayed messages that are not due yet.
import {html, useState} from '../common/page.js';
import {useAnswer, withQuery} from '../common/api.js';
import {bytes, clock, t} from '../i18n/text.js';
import {Answered, Card, ClientLink, Dialog, Field, Said, Table, Title, address} from '../common/parts.js';
import {FilterForm, useCursor} from '../common/controls.js';
import {RemovalDialog, target} from '../common/removal.js';
import {Search} from '../common/search.js';
import {ExportCsv} from '../common/csv.js';
import {Payload} from './payload.js';
import {MessageProperties} from './properties.js';

/** @typedef {{id: string, topic: string, clientId: string, qos: number, payloadBytes: number, dueAt: string}} DelayedMessage */

const PER_PAGE = 50;
const REFRESH_SECONDS = 5;

/** @param {{message: DelayedMessage}} properties */
function Summary({message}) {
  return html`<p><b><${Said} text=${message.topic} /></b> · ${clock(message.dueAt)}</p>`;
}

/** @param {{message: DelayedMessage, close: () => void}} properties */
function Content({message, close}) {
  /** @param {{message: {properties: object}}} response */
  const show = (response) => html`<${MessageProperties} properties=${response.message.properties} />
    <pre tabindex="0"><${Payload} message=${response.message} whole /></pre>`;
  return html`<${Dialog} title=${t('common.payload')} close=${close}><${Summary} message=${message} />
    <${Answered} from=${useAnswer(`delayed/${message.id}`)}>${show}<//><//>`;
}

/** @param {{page: string, parameters: Record<string, string>, mayChange: boolean}} properties */
export function DelayedMessages({page, parameters, mayChange}) {
  const query = {contains: parameters.contains, filter: parameters.filter, clientId: parameters.clientId};
  const isFiltered = Object.values(query).some(Boolean);
  const [after, pager] = useCursor(JSON.stringify(query));
  const [opened, open] = useState(/** @type {{dialog: string, message?: DelayedMessage} | null} */ (null));
  const found = useAnswer(withQuery('delayed', {...query, limit: PER_PAGE, after}), REFRESH_SECONDS);
  /** @type {[unknown, (message: DelayedMessage) => unknown, string?][]} */
  const columns = [
    [t('delayed.due'), (message) => clock(message.dueAt)],
    [t('common.topic'), (message) => html`<${Said} text=${message.topic} />`, 'words'],
    [t('common.clientId'), (message) => html`<${ClientLink} id=${message.clientId} />`],
    ['QoS', (message) => message.qos],
    [t('common.payload'), (message) => bytes(message.payloadBytes), 'number'],
    ['', (message) => html`<div class="actions tight"><button class="small" onClick=${() => open({dialog: 'show', message})}>${t('retained.show')}</button>
      ${mayChange && html`<button class="small" onClick=${() => open({dialog: 'cancel', message})}>${t('delayed.cancel')}</button>`}</div>`],
  ];
  /** @type {(name: string, label: unknown, example?: string) => unknown} */
  const filter = (name, label, example) => html`<${Field} label=${label}><${Search} value=${parameters[name] ?? ''} placeholder=${example}
    set=${(/** @type {string} */ value) => location.replace(address(page, {...parameters, [name]: value}))} /><//>`;
  /** @param {{messages: DelayedMessage[], total: number, next: string | null}} response */
  const show = ({messages, total, next}) => html`${total > 0 && html`<p>${t('delayed.total', {n: total})}</p>`}
    <${Table} label=${t('delayed.title')} rows=${messages} keyOf=${(/** @type {DelayedMessage} */ message) => message.id}
      columns=${columns} empty=${isFiltered || after ? t('delayed.noMatch') : t('delayed.none')} />
    ${pager(next)}
    ${mayChange && isFiltered && total > 1 && html`<div><button class="danger" onClick=${() => open({dialog: 'all'})}>${t('delayed.cancelAll')}</button></div>`}`;
  const close = () => open(null);
  return html`<${Title} text=${t('delayed.title')}><${ExportCsv} path="delayed" list="messages" query=${query} paged /><//>
    <${Card}><${FilterForm}>${filter('contains', t('configuration.search'))}${filter('filter', t('common.topicFilter'), 'home/#')}
      ${filter('clientId', t('common.clientId'))}<//>
      <${Answered} from=${found}>${show}<//><//>
    ${opened?.dialog === 'show' && html`<${Content} message=${opened.message} close=${close} />`}
    ${opened?.dialog === 'cancel' && html`<${RemovalDialog} title=${t('delayed.cancel')} targets=${[target('DELETE', `delayed/${opened.message.id}`)]}
      close=${close} done=${found.reload}><${Summary} message=${opened.message} /><//>`}
    ${opened?.dialog === 'all' && html`<${RemovalDialog} sliced title=${t('delayed.cancelAll')} targets=${[target('DELETE', 'delayed', query)]}
      close=${close} done=${found.reload} />`}`;
}
