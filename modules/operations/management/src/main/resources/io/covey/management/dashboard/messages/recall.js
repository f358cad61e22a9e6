// Recalls queued and delayed messages.
import {html, useState} from '../common/page.js';
import {t} from '../i18n/text.js';
import {Card, Field, Notice, Said, Title} from '../common/parts.js';
import {RemovalDialog, target} from '../common/removal.js';
import {useTenantsEnabled} from '../common/tenancy.js';

/** @typedef {{sent: number, newer: number, delayedKept: number, skipped: number}} Staying */
/** @typedef {{count: number, complete: boolean, filters: string[]}} Retained */

/** @type {(keyof Staying)[]} */
const STAYING = ['sent', 'newer', 'delayedKept', 'skipped'];

/**
 * Returns a recall whose responses have the sums over all its slices so far.
 *
 * @param {Record<string, string | undefined>} query
 * @returns {import('../common/removal.js').Target}
 */
function summing(query) {
  const {send} = target('POST', 'recall', query);
  /** @type {any} */
  let previous = null;
  return {async send(parameters, signal) {
    const response = await send(parameters, signal);
    if (parameters.confirm && parameters.confirm === previous?.effect?.next) {
      STAYING.forEach((kind) => {
        response[kind] += previous[kind];
      });
      response.sentTo = [...new Set([...previous.sentTo, ...response.sentTo])].sort();
      response.sentToComplete &&= previous.sentToComplete;
    }
    previous = response;
    return response;
  }};
}

/** @type {import('../common/removal.js').RemovalProperties['headings']} */
const HEADINGS = {preview: (what) => t('recall.recalls', {what}), done: (what) => t('recall.recalled', {what})};

/** @param {Retained} retained */
function retainedNotice({count, complete, filters}) {
  return html`${count > 0 && html`<${Notice} kind="warning" title=${t('recall.retained', {n: count})}>
      ${filters.map((filter) => html`<div><${Said} text=${filter} /></div>`)}<//>`}
    ${!complete && html`<${Notice} kind="warning" title=${t('recall.retainedIncomplete')} />`}`;
}

/** @type {(clients: string[], complete: boolean) => unknown} */
function sentToList(clients, complete) {
  return html`${clients.length > 0 && html`<${Field} label=${t('recall.sentTo', {n: clients.length})}>
      <textarea name="sentTo" readonly rows=${Math.min(clients.length, 8)} spellcheck=${false} value=${clients.join('\n')} /><//>`}
    ${!complete && html`<${Notice} kind="warning" title=${t('recall.sentToIncomplete')} />`}`;
}

/** @param {Staying & {sentTo: string[], sentToComplete: boolean, retained?: Retained}} response */
function staying({sent, sentTo, sentToComplete, newer, delayedKept, skipped, retained}) {
  return html`<p>${t('recall.sent', {n: sent})}</p>${sentToList(sentTo, sentToComplete)}
    ${newer > 0 && html`<${Notice} kind="warning" title=${t('recall.newer', {n: newer})} />`}
    ${delayedKept > 0 && html`<${Notice} kind="warning" title=${t('recall.delayedKept', {n: delayedKept})} />`}
    ${skipped > 0 && html`<${Notice} kind="warning" title=${t('recall.skipped', {n: skipped})} />`}
    ${retained && retainedNotice(retained)}`;
}

/** @param {{parameters: Record<string, string>, mayChange: boolean}} properties */
export function Recall({parameters, mayChange}) {
  const [fields, setFields] = useState(/** @type {Record<string, string>} */ ({clientId: parameters.clientId}));
  const [opened, open] = useState(/** @type {import('../common/removal.js').Target | null} */ (null));
  const hasTenants = useTenantsEnabled();
  /** @type {(name: string, label: unknown, example?: string) => unknown} */
  const field = (name, label, example) => html`<${Field} label=${label}><input name=${name} value=${fields[name] ?? ''} placeholder=${example}
    autocomplete="off" spellcheck=${false} onInput=${(/** @type {{target: HTMLInputElement}} */ event) => setFields({...fields, [name]: event.target.value})} /><//>`;
  /** @param {Event} event */
  function submit(event) {
    event.preventDefault();
    open(summing(Object.fromEntries(Object.entries(fields).filter(([, value]) => value))));
  }
  return html`<${Title} text=${t('recall.title')} />
    <${Card}><p>${t('recall.about')}</p>${mayChange ? html`<form class="stack" onSubmit=${submit}>
      ${field('id', t('recall.id'), 'rollout-7')}${field('filter', t('common.topicFilter'), 'firmware/#')}
      ${field('clientId', t('recall.client'))}${field('match', t('recall.match'), 'charger-*')}
      ${hasTenants && field('tenant', t('recall.tenant'))}
      <label class="check"><input type="checkbox" name="withSent" checked=${Boolean(fields.withSent)}
        onChange=${() => setFields({...fields, withSent: fields.withSent ? '' : 'true'})} />${t('recall.withSent')}</label>
      <div class="actions"><button class="main" disabled=${!fields.id && !fields.filter}>${t('recall.preview')}</button></div>
    </form>` : html`<p>${t('recall.denied')}</p>`}<//>
    ${opened && html`<${RemovalDialog} sliced title=${t('recall.title')} targets=${[opened]} newMessages="withNewMessages"
      headings=${HEADINGS} remark=${staying} close=${() => open(null)}>${fields.withSent && html`<p>${t('recall.stopsRedelivery')}</p>`}<//>`}`;
}
