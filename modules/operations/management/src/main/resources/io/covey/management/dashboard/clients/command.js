// Publishes a command to one client, and shows what became of it.
import {html, useState} from '../common/page.js';
import {ask} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Card, Failure, Field, Notice, Said, useWork} from '../common/parts.js';
import {Payload} from '../messages/payload.js';

/** @typedef {{clientId: string, subscriptionList: {filter: string}[]}} Client */

/** The node starts its response within 20 s, however long it waits. */
const HEADERS_MILLIS = 35_000;

/** @type {Record<string, [string, unknown]>} */
const OUTCOMES = {
  acknowledged: ['good', t('command.acknowledged')],
  responded: ['good', t('command.responded')],
  rejected: ['warning', t('command.rejected')],
  dropped: ['warning', t('command.dropped')],
  unknown: ['warning', t('command.unknown')],
};

/** @param {{result: {outcome: string, reason: string | null, response?: object}}} properties */
function Outcome({result}) {
  const [kind, title] = OUTCOMES[result.outcome];
  return html`<${Notice} live kind=${kind} title=${title}>
    ${result.reason && html`<${Said} text=${result.reason} />`}
    ${result.response && html`<${Payload} message=${result.response} whole />`}<//>`;
}

/** @param {{client: Client}} properties */
function CommandForm({client}) {
  // Other subscriptions may be those of a whole fleet.
  const name = client.clientId.replace(/^\$tenants\/[^/]+\//, '');
  const own = client.subscriptionList.find(({filter}) => filter.split('/').includes(name) && !filter.startsWith('$share/'));
  const [form, setForm] = useState({topic: own?.filter.replace(/[+#].*/, '') ?? '', payload: '', until: 'ack', seconds: '30', responseTopic: ''});
  /** @param {string} field */
  const set = (field) => (/** @type {{target: HTMLInputElement}} */ event) => setForm({...form, [field]: event.target.value});
  const work = useWork(() => {
    const {seconds, responseTopic, ...message} = form;
    const properties = form.until === 'response' ? {responseTopic} : {};
    const body = {...message, properties, timeoutSeconds: Number(seconds), clientId: client.clientId};
    return ask('publish/wait', /** @type {any} */ ({method: 'POST', body, timeoutMillis: HEADERS_MILLIS}));
  });
  return html`<form class="stack" onInput=${() => work.busy || work.clear()} onSubmit=${(/** @type {Event} */ event) => {
    event.preventDefault();
    work.run();
  }}>
    <${Field} label=${t('command.topic')} hint=${t('command.topicHint')}><input required value=${form.topic} spellcheck=${false} onInput=${set('topic')} /><//>
    <${Field} label=${t('command.payload')}><textarea value=${form.payload} spellcheck=${false} onInput=${set('payload')} /><//>
    <div class="row">
      <${Field} label=${t('command.waitFor')}><select value=${form.until} onChange=${set('until')}>
        <option value="ack">${t('command.ack')}</option><option value="response">${t('command.response')}</option></select><//>
      <${Field} label=${t('command.timeout')}><input required type="number" min="1" max="3600" value=${form.seconds} onInput=${set('seconds')} /><//>
    </div>
    ${form.until === 'response' && html`<${Field} label=${t('command.responseTopic')} hint=${t('command.responseTopicHint')}>
      <input value=${form.responseTopic} spellcheck=${false} onInput=${set('responseTopic')} /><//>`}
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    ${work.result && html`<${Outcome} result=${work.result} />`}
    <div class="actions"><button class="main" disabled=${work.busy}>${work.busy ? t('command.waiting') : t('command.send')}</button></div>
  </form>`;
}

/** @param {{client: Client}} properties */
export function Command({client}) {
  const [open, setOpen] = useState(false);
  return html`<${Card} title=${t('command.title')}
    actions=${html`<button class="small" aria-expanded=${open} onClick=${() => setOpen(!open)}>${t('command.open')}</button>`}>
    ${open && html`<${CommandForm} client=${client} />`}<//>`;
}
