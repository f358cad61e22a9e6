// A button that opens a form for one change to the cluster, and shows on which nodes the change was applied.
import {html, useState} from './page.js';
import {ask} from './api.js';
import {t} from '../i18n/text.js';
import {Applied, Dialog, Failure, useWork} from './parts.js';

/**
 * @typedef {object} ChangeProperties
 * @property {unknown} text the label of the button
 * @property {unknown} [title] the title of the dialog, if it differs from the label
 * @property {unknown} [confirm] the label of the submit button
 * @property {string} [kind] the CSS classes of the button; with danger, the submit button is red too
 * @property {(fields: Record<string, string>, form: FormData) => unknown} send makes the request
 * @property {(result: any) => unknown} [outcome] renders more of the response
 * @property {() => void} [done] runs when the dialog closes after a change
 * @property {unknown} [children] the fields of the form
 */

/** @param {ChangeProperties & {close: () => void}} properties */
function ChangeDialog({text, title = text, confirm = t('common.save'), kind = '', send, outcome, done, close, children}) {
  const work = useWork(send);
  /** @param {SubmitEvent} event */
  function submit(event) {
    event.preventDefault();
    const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
    work.run(Object.fromEntries(form), form);
  }
  // Reloading earlier could remove the row that owns this dialog.
  function finish() {
    close();
    done?.();
  }
  return html`<${Dialog} title=${title} close=${finish}>
    ${work.result ? html`<${Applied} result=${work.result} title=${t('configuration.appliedAllNodes')} />
      ${outcome?.(work.result)}<button class="main" onClick=${finish}>${t('common.close')}</button>` : html`
      <form class="stack" onSubmit=${submit}>
        ${children}
        ${work.failure && html`<${Failure} failure=${work.failure} />`}
        <div class="actions">
          <button class=${kind.includes('danger') ? 'main danger' : 'main'} disabled=${work.busy}>${confirm}</button>
          <button type="button" onClick=${work.failure ? finish : close}>${t('common.cancel')}</button>
        </div>
      </form>`}
  <//>`;
}

/** @param {ChangeProperties} properties */
export function Change(properties) {
  const [open, setOpen] = useState(false);
  return html`<button class=${properties.kind ?? 'small'} onClick=${() => setOpen(true)}>${properties.text}</button>
    ${open && html`<${ChangeDialog} ...${properties} close=${() => setOpen(false)} />`}`;
}

/**
 * Sends a request with a JSON body.
 *
 * @param {string} method
 * @param {string} path
 * @param {object} body
 * @param {{version?: string, timeoutMillis?: number}} [more] with a version, the request fails if its subject has changed
 */
export function write(method, path, body, more = {}) {
  const options = {method, body, ...more};
  return ask(path, options);
}

/**
 * @param {string} text
 * @returns {string[]} its non-empty lines
 */
export function linesOf(text) {
  return text.split('\n').map((line) => line.trim()).filter(Boolean);
}
