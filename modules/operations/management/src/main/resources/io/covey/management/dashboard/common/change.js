// A button that opens a form for one change to the cluster, and shows on which nodes the change was applied.
import {html, useEffect, useRef, useState} from './page.js';
import {ask, withQuery} from './api.js';
import {t} from '../i18n/text.js';
import {Applied, Dialog, Failure, useWork} from './parts.js';

/**
 * @typedef {object} Review what a change would do
 * @property {unknown} view
 * @property {boolean} asks whether the user must confirm it
 * @property {string} [token] binds the change to this review
 * @property {boolean} [countsMessages] whether new messages can outdate it
 * @property {boolean} [withNewMessages] whether the user accepts those too
 * @property {string} [version] that of the subject, if the review has read it
 */

/** @typedef {Promise<Review>} PendingReview */

/**
 * @typedef {object} ChangeProperties
 * @property {unknown} text the label of the button
 * @property {unknown} [title] the title of the dialog, if it differs from the label
 * @property {unknown} [confirm] the label of the submit button
 * @property {string} [kind] the CSS classes of the button; with danger, the submit button is red too
 * @property {(fields: Record<string, string>, form: FormData, review?: Review) => unknown} send makes the request
 * @property {(fields: Record<string, string>, form: FormData) => PendingReview} [review] previews the change
 * @property {boolean} [reviewFirst] whether the form has no fields, so that the review starts when the dialog opens
 * @property {(result: any) => unknown} [outcome] renders more of the response
 * @property {() => void} [done] runs when the dialog closes after a change
 * @property {unknown} [children] the fields of the form
 */

const OUTDATED = 412;

/** A confirmed change is previewed again before the node responds. */
const CONFIRMED_MILLIS = 60_000;

/**
 * The second click of a double click would confirm a review that nobody has read.
 *
 * @param {MouseEvent} event
 */
export function ignoreDoubleClick(event) {
  if (event.detail > 1) {
    event.preventDefault();
  }
}

/** @param {ChangeProperties & {close: () => void}} properties */
export function ChangeDialog({text, title = text, confirm = t('common.save'), kind = '', send, review, reviewFirst, outcome, done, close, children}) {
  const isOutdated = useRef(false);
  const [withNewMessages, setWithNewMessages] = useState(false);
  const work = useWork(async (/** @type {Parameters<typeof send>} */ ...given) => {
    try {
      return await send(...given);
    } catch (failure) {
      isOutdated.current = /** @type {{status?: number}} */ (failure).status === OUTDATED;
      throw failure;
    }
  });
  const preview = useWork(review);
  useEffect(() => {
    if (reviewFirst) {
      preview.run();
    }
    return preview.clear; // a change that still awaits its review is not sent after the dialog has closed
  }, []);
  /** @param {SubmitEvent} event */
  async function submit(event) {
    event.preventDefault();
    const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
    const fields = Object.fromEntries(form);
    let reviewed = preview.result;
    if (review && !reviewed) {
      work.clear();
      reviewed = await preview.run(fields, form);
      if (!reviewed || reviewed.asks) {
        return;
      }
    }
    if (await work.run(fields, form, reviewed && {...reviewed, withNewMessages})) {
      return;
    }
    if (isOutdated.current && reviewed?.token) {
      preview.run(fields, form); // the failure stays, with the new numbers
    } else if (!reviewFirst) {
      preview.clear();
    }
  }
  const failure = work.failure ?? preview.failure;
  const isAsking = preview.result?.asks && !reviewFirst;
  // Reloading earlier could remove the row that owns this dialog.
  function finish() {
    close();
    done?.();
  }
  return html`<${Dialog} title=${title} close=${finish}>
    ${work.result ? html`<${Applied} result=${work.result} title=${t('configuration.appliedAllNodes')} />
      ${outcome?.(work.result)}<button class="main" onClick=${finish}>${t('common.close')}</button>` : html`
      <form class="stack" onSubmit=${submit} onInput=${preview.clear}>
        ${children}
        ${preview.busy && html`<p class="waiting" role="status">${t('effect.checking')}</p>`}
        ${preview.result?.view}
        ${preview.result?.countsMessages && html`<label class="check" onInput=${(/** @type {Event} */ event) => event.stopPropagation()}>
          <input type="checkbox" checked=${withNewMessages} onChange=${() => setWithNewMessages(!withNewMessages)} />${t('removal.withNewMessages')}</label>`}
        ${failure && html`<${Failure} failure=${failure} />`}
        <div class="actions">
          ${(!reviewFirst || preview.result || failure) && html`<button class=${kind.includes('danger') || isAsking ? 'main danger' : 'main'}
            disabled=${work.busy || preview.busy} onClick=${ignoreDoubleClick}>${isAsking ? t('effect.apply') : confirm}</button>`}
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
 * @param {object | undefined} body
 * @param {{version?: string, createsOnly?: boolean, timeoutMillis?: number, signal?: AbortSignal}} [more] with a version,
 *     the request fails if its subject has changed
 */
export function write(method, path, body, more = {}) {
  const options = {method, body, ...more};
  return ask(path, options);
}

/**
 * Sends a change that must affect no more than its review has shown.
 *
 * @param {string} method
 * @param {string} path without a query
 * @param {object | undefined} body
 * @param {Review | null | undefined} reviewed
 * @param {{query?: object, version?: string, createsOnly?: boolean, timeoutMillis?: number}} [more]
 */
export function writeReviewed(method, path, body, reviewed, {query, ...more} = {}) {
  const confirmation = reviewed?.token && {confirm: reviewed.token, withNewMessages: reviewed.withNewMessages};
  return write(method, withQuery(path, {...query, ...confirmation}), body, {timeoutMillis: CONFIRMED_MILLIS, ...more});
}

/**
 * @param {string} text
 * @returns {string[]} its non-empty lines
 */
export function linesOf(text) {
  return text.split('\n').map((line) => line.trim()).filter(Boolean);
}
