// The delayed messages that are not due yet.
import {html, useState} from '../common/page.js';
import {ask, useAnswer, withQuery} from '../common/api.js';
import {bytes, clock, t} from '../i18n/text.js';
import {Answered, Card, ClientLink, Dialog, Failure, Field, Said, Table, Title, address, useWork} from '../common/parts.js';
import {FilterForm, useLimit} from '../common/controls.js';
import {Search} from '../common/search.js';
import {ExportCsv} from '../common/csv.js';

/** @typedef {{id: string, topic: string, clientId: string, qos: number, payloadBytes: number, dueAt: string}} DelayedMessage */

const PER_PAGE = 50;
const REFRESH_SECONDS = 5;

/** @param {{message: DelayedMessage, close: () => void}} properties */
function CancelDialog({message, close}) {
  const work = useWork(async () => {
    await ask(`delayed/${message.id}`, {method: 'DELETE'});
    close();
  });
  return html`<${Dialog} title=${t('delayed.cancel')} close=${close}><div class="stack">
    <p><b><${Said} text=${message.topic} /></b> · ${clock(message.dueAt)}</p>
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    <div class="actions">
      <button class="main danger" disabled=${work.busy} onClick=${() => work.run()}>${t('delayed.cancel')}</button>
      <button onClick=${close}>${t('common.close')}</button>
    </div></div><//>`;
}

/** @param {{page: string, parameters: Record<string, string>, mayChange: boolean}} properties */
export function DelayedMessages({page, parameters, mayChange}) {
  const query = {filter: parameters.filter, clientId: parameters.clientId};
  const [limit, more] = useLimit(PER_PAGE, JSON.stringify(query));
  const [chosen, choose] = useState(/** @type {DelayedMessage | null} */ (null));
  const found = useAnswer(withQuery('delayed', {...query, limit}), REFRESH_SECONDS);
  /** @type {[unknown, (message: DelayedMessage) => unknown, string?][]} */
  const columns = [
    [t('delayed.due'), (message) => clock(message.dueAt)],
    [t('common.topic'), (message) => html`<${Said} text=${message.topic} />`, 'words'],
    [t('common.clientId'), (message) => html`<${ClientLink} id=${message.clientId} />`],
    ['QoS', (message) => message.qos],
    [t('common.payload'), (message) => bytes(message.payloadBytes), 'number'],
    ['', (message) => mayChange && html`<button class="small" onClick=${() => choose(message)}>${t('delayed.cancel')}</button>`],
  ];
  /** @type {(name: string, label: unknown) => unknown} */
  const filter = (name, label) => html`<${Field} label=${label}><${Search} value=${parameters[name] ?? ''}
    set=${(/** @type {string} */ value) => location.replace(address(page, {...parameters, [name]: value}))} /><//>`;
  /** @param {{messages: DelayedMessage[], total: number}} response */
  const show = ({messages, total}) => html`${total > 0 && html`<p>${t('delayed.total', {n: total})}</p>`}
    <${Table} label=${t('delayed.title')} rows=${messages} keyOf=${(/** @type {DelayedMessage} */ message) => message.id}
      columns=${columns} empty=${t('delayed.none')} />
    ${total > messages.length && more}`;
  function close() {
    choose(null);
    found.reload();
  }
  return html`<${Title} text=${t('delayed.title')}><${ExportCsv} path="delayed" list="messages" query=${query} /><//>
    <${Card}><${FilterForm}>${filter('filter', t('common.topicFilter'))}${filter('clientId', t('common.clientId'))}<//>
      <${Answered} from=${found}>${show}<//><//>
    ${chosen && html`<${CancelDialog} message=${chosen} close=${close} />`}`;
}
