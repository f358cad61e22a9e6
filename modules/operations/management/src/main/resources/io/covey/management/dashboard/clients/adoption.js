// Moves offline sessions into a tenant.
import {html, useEffect, useRef, useState} from '../common/page.js';
import {ask, withQuery} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Dialog, Failure, Field, Missing, Notice, Said, useWork} from '../common/parts.js';

/** @typedef {{moved: number, failed: Record<string, string>, missing?: {nodes: string[], partitions: number}}} Progress */

const FAILED_MAX = 100;
const TIMEOUT_MILLIS = 60_000;

/** @param {{close: () => void}} properties */
function AdoptionDialog({close}) {
  const [progress, setProgress] = useState(/** @type {Progress | null} */ (null));
  const isOpen = useRef(true);
  useEffect(() => () => {
    isOpen.current = false;
  }, []);
  const work = useWork(async (/** @type {Record<string, string>} */ {tenant, clients}) => {
    /** @type {Progress} */
    const sum = {moved: 0, failed: {}};
    const options = {method: 'POST', timeoutMillis: TIMEOUT_MILLIS};
    let after = '';
    setProgress(null);
    do {
      const page = await ask(withQuery(`tenants/${encodeURIComponent(tenant)}/adopt`, {clients, after}), options);
      sum.moved += page.moved;
      Object.assign(sum.failed, page.failed);
      if (page.missing.nodes.length + page.missing.partitions > 0) {
        sum.missing = page.missing;
      }
      setProgress({...sum});
      after = page.next;
    } while (after && isOpen.current);
    return sum;
  });
  /** @param {SubmitEvent} event */
  function submit(event) {
    event.preventDefault();
    work.run(Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.target))));
  }
  const failed = Object.entries(progress?.failed ?? {});
  const isWhole = work.result && failed.length === 0 && !progress?.missing;
  return html`<${Dialog} title=${t('tenants.adopt')} close=${close}><form class="stack" onSubmit=${submit}>
    <p>${t('tenants.adoptEffect')}</p>
    <${Field} label=${t('tenants.tenant')}><input name="tenant" required spellcheck=${false} /><//>
    <${Field} label=${t('common.clientId')} hint=${t('tenants.adoptHint')}><input name="clients" required placeholder="meter-*" spellcheck=${false} /><//>
    ${progress && html`<${Notice} live kind=${isWhole ? 'good' : work.busy ? 'info' : 'warning'} title=${t('tenants.adopted', {n: progress.moved})}>
      ${failed.slice(0, FAILED_MAX).map(([id, why]) => html`<div><${Said} text=${id} />: ${why}</div>`)}
      ${failed.length > FAILED_MAX && t('common.more', {n: failed.length - FAILED_MAX})}<//>`}
    ${progress?.missing && html`<${Missing} missing=${progress.missing} />`}
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    <div class="actions"><button class="main" disabled=${work.busy}>${t('tenants.adopt')}</button>
      <button type="button" onClick=${close}>${work.result ? t('common.close') : t('common.cancel')}</button></div>
  </form><//>`;
}

/** @param {{done: () => void}} properties */
export function AdoptSessions({done}) {
  const [open, setOpen] = useState(false);
  function close() {
    setOpen(false);
    done();
  }
  return html`<button onClick=${() => setOpen(true)}>${t('tenants.adopt')}</button>${open && html`<${AdoptionDialog} close=${close} />`}`;
}
