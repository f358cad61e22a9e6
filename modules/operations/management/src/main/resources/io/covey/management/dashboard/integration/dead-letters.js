// The queues that have dead letters, and the letters of one.
import {html, useState} from '../common/page.js';
import {ask, useAnswer} from '../common/api.js';
import {bytes, number, t} from '../i18n/text.js';
import {Answered, Card, ClientLink, Dialog, Failure, Field, Notice, Said, Table, Time, Title, address, useWork} from '../common/parts.js';
import {RemovalDialog, target} from '../common/removal.js';
import {useTenantsEnabled} from '../common/tenancy.js';
import {Payload} from '../messages/payload.js';

/**
 * @typedef {{failedAt: string, reason: string, receivers?: string, clientId?: string, topic?: string, kind?: string}} DeadLetter
 * @typedef {{name: string, deadLetters: number, bytes: number}} Queue
 */

const REFRESH_SECONDS = 5;
const DEAD_LETTERS_SHOWN = 20;

/** @type {[unknown, (letter: DeadLetter) => unknown][]} */
export const DEAD_LETTER_COLUMNS = [
  [t('common.when'), (letter) => html`<${Time} at=${letter.failedAt} />`],
  [t('common.clientId'), (letter) => letter.clientId ? html`<${ClientLink} id=${letter.clientId} />` : '–'],
  [t('common.topic'), (letter) => letter.topic ? html`<${Said} text=${letter.topic} />` : '–'],
  [t('common.payload'), (letter) => letter.topic ? html`<${Payload} message=${letter} />` : '–'],
  [t('sinks.reason'), (letter) => html`<${Said} text=${letter.reason} />`],
];

/** @type {Record<string, unknown>} */
const KINDS = {message: t('sinks.kindMessage'), row: t('sinks.kindRow')};

/** @type {[unknown, (letter: DeadLetter) => unknown]} */
const KIND_COLUMN = [t('sinks.kind'), (letter) => KINDS[letter.kind ?? ''] ?? '–'];

/** @type {[unknown, (letter: DeadLetter) => unknown]} */
const RECEIVERS_COLUMN = [t('deadLetters.receivers'), (letter) => html`<${Said} text=${letter.receivers ?? '–'} />`];

/** @type {[unknown, (queue: Queue) => unknown, string?][]} */
const QUEUE_COLUMNS = [
  [t('common.queue'), (queue) => html`<a href=${address('dead-letters', {id: queue.name})}><b><${Said} text=${queue.name} /></b></a>`],
  [t('common.deadLetters'), (queue) => number(queue.deadLetters), 'number'],
  [t('sinks.size'), (queue) => bytes(queue.bytes), 'number'],
];

/**
 * Repeats the request, because each one replays for only a few seconds.
 *
 * @param {string} path the dead letters of a queue
 * @returns {Promise<unknown>} a notice with the outcome
 */
async function replay(path) {
  let result = await ask(`${path}/replay`, {method: 'POST'});
  let {replayed, failed = 0, filtered = 0, expired = 0} = result;
  while (result.remaining > 0) {
    result = await ask(`${path}/replay?limit=${result.remaining}`, {method: 'POST'});
    replayed += result.replayed;
    failed += result.failed ?? 0;
    filtered += result.filtered ?? 0;
    expired += result.expired ?? 0;
  }
  const queued = replayed - failed - filtered;
  return html`<${Notice} live kind=${failed > 0 ? 'warning' : 'info'} title=${t('sinks.replayed', {n: queued})}>
    ${failed > 0 && html`<div>${t('sinks.replayedFailed', {n: failed})}</div>`}
    ${filtered > 0 && html`<div>${t('sinks.replayedFiltered', {n: filtered})}</div>`}
    ${expired > 0 && html`<div>${t('sinks.replayedExpired', {n: expired})}</div>`}
    ${queued > 0 && html`<div>${t('sinks.replayedPending')}</div>`}<//>`;
}

/** @param {{path: string, tenant?: string, close: () => void, done: () => void}} properties */
function PurgeLetters({path, tenant, close, done}) {
  return html`<${RemovalDialog} title=${t('sinks.purge')} targets=${[target('DELETE', path, {tenant})]} close=${close} done=${done}>
    <p>${tenant ? t('sinks.purgeTenantEffect', {tenant}) : t('sinks.purgeEffect')}</p><//>`;
}

/** @param {{path: string, close: () => void, done: () => void}} properties */
function PurgeTenantLetters(properties) {
  const [tenant, setTenant] = useState('');
  /** @param {SubmitEvent} event */
  function submit(event) {
    event.preventDefault();
    setTenant(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('tenant'));
  }
  return tenant ? html`<${PurgeLetters} ...${properties} tenant=${tenant} />` : html`
    <${Dialog} title=${t('sinks.purgeTenant')} close=${properties.close}><form class="stack" onSubmit=${submit}>
      <${Field} label=${t('tenants.tenant')}><input name="tenant" required spellcheck=${false} /><//>
      <div class="actions"><button class="main">${t('removal.preview')}</button>
        <button type="button" onClick=${properties.close}>${t('common.cancel')}</button></div></form><//>`;
}

/** @param {{path: string, count: number, mayChange: boolean}} properties */
export function DeadLetters({path, count, mayChange}) {
  const found = useAnswer(`${path}?limit=${DEAD_LETTERS_SHOWN}`, REFRESH_SECONDS);
  const work = useWork(() => replay(path).finally(found.reload));
  const [Purge, setPurge] = useState(null);
  // The dead letters of a source are Kafka records, which have no tenant.
  const hasTenants = useTenantsEnabled() && !/^(sources\/|dead-letters\/sources\.)/.test(path);
  /** @param {typeof PurgeLetters} dialog */
  function open(dialog) {
    work.clear();
    setPurge(() => dialog);
  }
  const actions = mayChange && count > 0 && html`
    <button class="small" disabled=${work.busy} onClick=${() => work.run()}>${t('sinks.replay')}</button>
    <button class="small danger" disabled=${work.busy} onClick=${() => open(PurgeLetters)}>${t('sinks.purge')}</button>
    ${hasTenants && html`<button class="small danger" disabled=${work.busy} onClick=${() => open(PurgeTenantLetters)}>${t('sinks.purgeTenant')}</button>`}`;
  /** @param {{deadLetters: DeadLetter[]}} response */
  const show = (response) => html`<${Table} label=${t('common.deadLetters')} rows=${response.deadLetters}
    empty=${t('sinks.noDeadLetters')} columns=${[...DEAD_LETTER_COLUMNS, RECEIVERS_COLUMN, KIND_COLUMN]} />
    ${count > response.deadLetters.length && response.deadLetters.length > 0
      && html`<p class="faint">${t('common.more', {n: count - response.deadLetters.length})}</p>`}`;
  return html`<${Card} title=${t('common.deadLetters')} actions=${actions}>
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    ${work.result}
    ${Purge && html`<${Purge} path=${path} close=${() => setPurge(null)} done=${found.reload} />`}
    <${Answered} from=${found}>${show}<//><//>`;
}

/** @param {{parameters: {id?: string}, mayChange: boolean}} properties */
export function DeadLetterQueues({parameters: {id}, mayChange}) {
  const found = useAnswer('dead-letters', REFRESH_SECONDS);
  /** @param {{queues: Queue[]}} response */
  const show = ({queues}) => html`
    <${Card}><${Table} label=${t('deadLetters.queues')} rows=${queues} empty=${t('sinks.noDeadLetters')} columns=${QUEUE_COLUMNS} /><//>
    ${id && html`<h2><${Said} text=${id} /></h2>
      <${DeadLetters} key=${id} path=${`dead-letters/${encodeURIComponent(id)}`}
        count=${queues.find((queue) => queue.name === id)?.deadLetters ?? 0} mayChange=${mayChange} />`}`;
  return html`<${Title} text=${t('common.deadLetters')} /><${Answered} from=${found}>${show}<//>`;
}
