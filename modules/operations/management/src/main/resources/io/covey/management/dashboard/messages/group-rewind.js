// The history of a declared group, and the dialog that delivers a part of it again.
import {html, useState} from '../common/page.js';
import {bytes, clock, t} from '../i18n/text.js';
import {Dialog, Field, Said} from '../common/parts.js';
import {Change, write} from '../common/change.js';
import {RemovalDialog, target} from '../common/removal.js';

/**
 * @typedef {{state: string, requestedAt: string, expected: number, sent: number, skipped: number}} Rewind
 * @typedef {{messages: number, bytes: number, oldest: string | null, rewind: Rewind | null}} History
 */

/** @param {string} text returns an age unchanged, and a local date in UTC. The server rejects anything else */
function timeOf(text) {
  const date = /^\d{4}-\d\d-\d\d/.test(text) && new Date(text.length === 10 ? `${text}T00:00` : text.replace(' ', 'T'));
  return date && !Number.isNaN(date.getTime()) ? date.toISOString() : text;
}

/** @param {{history?: History}} properties */
export function HistorySummary({history}) {
  if (!history) {
    return '–';
  }
  const {rewind} = history;
  return html`${t('clients.countAndSize', {n: history.messages, size: bytes(history.bytes)})}
    ${history.oldest && html`<div class="faint small">${t('rewind.since', {time: clock(history.oldest)})}</div>`}
    ${rewind?.state === 'running' && html`<div class="small">${t('rewind.running', {sent: rewind.sent, n: rewind.expected})}</div>`}
    ${rewind && rewind.skipped > 0 && html`<div class="small">${t('rewind.skipped', {n: rewind.skipped})}</div>`}
    ${rewind?.state === 'complete' && rewind.sent + rewind.skipped < rewind.expected && html`<div class="small">${
    t('rewind.incomplete', {sent: rewind.sent, n: rewind.expected})}</div>`}`;
}

/** @param {{from: string, until?: string | null, oldest: string | null, queued: number, connected: number}} response */
function remark({from, until, oldest, queued, connected}) {
  return html`<p>${until ? t('rewind.range', {from: clock(from), until: clock(until)}) : t('rewind.openRange', {from: clock(from)})}</p>
    ${oldest && new Date(oldest) > new Date(from) && html`<p>${t('rewind.begins', {time: clock(oldest)})}</p>`}
    ${queued > 0 && html`<p>${t('rewind.backlogFollows', {n: queued})}</p>`}
    ${connected === 0 && html`<p>${t('rewind.waitsForMember')}</p>`}`;
}

/** @param {{name: string, history: History, done: () => void}} properties */
export function RewindActions({name, history, done}) {
  const [step, setStep] = useState(/** @type {'form' | Record<string, string> | null} */ (null));
  const path = `groups/${encodeURIComponent(name)}/rewind`;
  const close = () => setStep(null);

  /** @param {SubmitEvent} event */
  function preview(event) {
    event.preventDefault();
    const fields = [...new FormData(/** @type {HTMLFormElement} */ (event.target))].filter(([, value]) => value !== '');
    setStep(Object.fromEntries(fields.map(([key, value]) => [key, key === 'filter' ? String(value) : timeOf(String(value).trim())])));
  }

  return html`${history.rewind?.state === 'running'
    ? html`<${Change} text=${t('rewind.cancel')} title=${name} confirm=${t('rewind.cancel')} done=${done} send=${() => write('DELETE', path, undefined)}>
      <p>${t('rewind.cancelEffect')}</p><//>`
    : html`<button class="small" onClick=${() => setStep('form')}>${t('rewind.rewind')}</button>`}
    ${step === 'form' && html`<${Dialog} title=${name} close=${close}><form class="stack" onSubmit=${preview}>
      <${Field} label=${t('rewind.from')} hint=${t('rewind.timeHint')}><input name="from" required placeholder="1h" spellcheck=${false} /><//>
      <${Field} label=${t('rewind.until')} hint=${t('rewind.untilHint')}><input name="until" spellcheck=${false} /><//>
      <${Field} label=${t('common.topicFilter')}><input name="filter" placeholder="#" spellcheck=${false} /><//>
      <div class="actions"><button class="main">${t('rewind.count')}</button>
        <button type="button" onClick=${close}>${t('common.cancel')}</button></div></form><//>`}
    ${step && step !== 'form' && html`<${RemovalDialog} title=${name} confirm=${t('rewind.start')} keeps harmless
      targets=${[target('POST', path, step)]} remark=${remark} close=${close} done=${done}><p>${t('rewind.effect')}</p>
      ${step.filter && html`<p>${t('common.topicFilter')}: <${Said} text=${step.filter} /></p>`}<//>`}`;
}
