// The dialog of every destructive action. It shows a dry run, and then removes only what that has covered.
import {html, useEffect, useRef, useState} from './page.js';
import {withQuery} from './api.js';
import {ignoreDoubleClick, write} from './change.js';
import {t} from '../i18n/text.js';
import {Dialog, Failure, Missing, Notice, Said, useWork} from './parts.js';

/**
 * @typedef {Record<string, number>} Counts
 * @typedef {Promise<any>} Pending
 * @typedef {(parameters: Record<string, unknown>, signal?: AbortSignal) => Pending} Send sends a request with dryRun or confirm
 * @typedef {{name?: string, send: Send}} Target one request. If there are several, each has a name
 * @typedef {{counts: Counts, errors: {name?: string, error: string}[], missing: {nodes: string[], partitions: number},
 *     last?: any, isUncertain?: boolean}} Tally
 * @typedef {Tally & {confirmed: (Target & {token?: string})[]}} Preview
 *
 * @typedef {object} RemovalProperties
 * @property {unknown} title
 * @property {Target[]} targets
 * @property {string} [variant] changes whenever the targets do, which repeats the dry run
 * @property {unknown} [confirm] the label of the button that confirms
 * @property {boolean} [keeps] whether the counted things are changed rather than deleted
 * @property {Record<'preview' | 'done', (what: unknown) => unknown>} [headings] replace those that speak of a deletion
 * @property {boolean} [harmless] whether no message can be lost
 * @property {boolean} [endsGroups] whether counted messages are the backlogs of groups, which make a harmless action harmful
 * @property {(response: any) => boolean} [keepsMessages] whether the previewed messages still exist, as the remark explains
 * @property {boolean} [sliced] whether every request ends soon by itself, so that Cancel can wait for its numbers
 * @property {boolean} [immediate] whether the user has confirmed already
 * @property {string} [newMessages] the parameter that also covers the messages that arrive after the dry run
 * @property {(response: any) => string[]} [examples] the names in the response of a dry run
 * @property {(response: any) => unknown} [obstacle] why the action cannot start, or has not finished
 * @property {(response: any) => unknown} [remark] renders more of a response
 * @property {() => void} [done] runs when the action has ended
 * @property {unknown} [children] describes the action
 */

const OUTDATED = 412;
const EXAMPLES_MAX = 20;
const ERRORS_MAX = 100;

/** A confirmed request counts again before it sends its headers. */
const TIMEOUT_MILLIS = 60_000;

/** How long Cancel waits for the numbers of an action without slices, which stops only if its request closes. */
const ABORT_MILLIS = 2_000;

/** @type {Record<string, (n: number) => unknown>} */
const KINDS = {
  clients: (n) => t('removal.clients', {n}),
  sessions: (n) => t('removal.sessions', {n}),
  messages: (n) => t('removal.messages', {n}),
  retained: (n) => t('removal.retained', {n}),
  delayed: (n) => t('removal.delayed', {n}),
  deadLetters: (n) => t('removal.deadLetters', {n}),
  history: (n) => t('removal.history', {n}),
  groups: (n) => t('removal.groups', {n}),
  users: (n) => t('removal.users', {n}),
  roles: (n) => t('removal.roles', {n}),
  tokens: (n) => t('removal.tokens', {n}),
  records: (n) => t('removal.records', {n}),
};

/**
 * Returns a destructive request.
 *
 * @param {string} method
 * @param {string} path
 * @param {Record<string, unknown>} [query]
 * @param {object} [body]
 * @param {string} [version] that of the subject as the page shows it
 * @returns {Target}
 */
export function target(method, path, query = {}, body = undefined, version = undefined) {
  return {send: (parameters, signal) => write(method, withQuery(path, {...query, ...parameters}), body, {timeoutMillis: TIMEOUT_MILLIS, signal, version})};
}

/** @param {[string, number][]} counts */
export function describe(counts) {
  return counts.map(([kind, n]) => KINDS[kind]?.(n) ?? `${n} ${kind}`).join(String(t('findings.separator'))) || t('removal.nothing');
}

/** @returns {Tally} */
function emptyTally() {
  return {counts: {}, errors: [], missing: {nodes: [], partitions: 0}};
}

/**
 * @param {Tally} tally
 * @param {any} response
 */
function add(tally, response) {
  if (!response.effect) { // a long request has sent its status before it fails
    throw new Error(response.error);
  }
  for (const [kind, n] of Object.entries(/** @type {Counts} */ (response.effect.counts))) {
    tally.counts[kind] = (tally.counts[kind] ?? 0) + n;
  }
  tally.errors.push(...(response.failed ?? []).map((/** @type {any} */ one) => ({name: one.clientId, error: one.error})));
  tally.missing = {nodes: [...new Set([...tally.missing.nodes, ...response.missing?.nodes ?? []])],
    partitions: Math.max(tally.missing.partitions, response.missing?.partitions ?? 0)};
  tally.last = response;
}

/**
 * Returns whether a request has failed with a client error, and has therefore not been carried out.
 *
 * @param {any} failure
 */
function isRejection({status}) {
  return status >= 400 && status < 500;
}

/**
 * Runs a step for each target. One failure among several targets does not stop the others.
 *
 * @template {Target} T
 * @param {T[]} targets
 * @param {Tally} tally
 * @param {(target: T) => Pending} step
 */
async function forEach(targets, tally, step) {
  for (const each of targets) {
    try {
      await step(each);
    } catch (failure) {
      const {message, status} = /** @type {Error & {status?: number}} */ (failure);
      if (targets.length === 1 || status === 0) {
        throw failure;
      }
      tally.errors.push({name: each.name, error: message});
    }
  }
}

/**
 * @param {Target[]} targets
 * @returns {Promise<Preview>}
 */
async function dryRun(targets) {
  /** @type {Preview} */
  const preview = {...emptyTally(), confirmed: []};
  await forEach(targets, preview, async (each) => {
    const response = await each.send({dryRun: true});
    add(preview, response);
    preview.confirmed.push({...each, token: response.effect.confirm});
  });
  return preview;
}

/** @param {{tally: Tally}} properties */
function Errors({tally: {errors, missing}}) {
  return html`${errors.length > 0 && html`<${Notice} kind="warning" title=${t('removal.failed')}>
    ${errors.slice(0, ERRORS_MAX).map(({name, error}) => html`<div><${Said} text=${name} />: ${error}</div>`)}<//>`}<${Missing} missing=${missing} />`;
}

/** @param {{names: string[], total: number}} properties */
function Examples({names, total}) {
  const shown = names.slice(0, EXAMPLES_MAX);
  return shown.length > 0 && html`<pre tabindex="0">${shown.map((name) => html`<div><${Said} text=${name} max=${80} /></div>`)}${
    total > shown.length && html`<div>${t('common.more', {n: total - shown.length})}</div>`}</pre>`;
}

/** @param {{run: Tally & {stopped?: boolean, failure?: any}, preview: Preview} & RemovalProperties} properties */
function Outcome({run, preview, keeps, headings, keepsMessages, obstacle, remark}) {
  const done = Object.entries(run.counts).filter(([, n]) => n > 0);
  const what = run.isUncertain ? t('removal.atLeast', {what: describe(done)}) : describe(done);
  const title = done.length === 0 && run.isUncertain ? t('removal.unknown')
    : done.length === 0 && run.stopped ? t('removal.unchanged')
      : headings?.done(what) ?? (keeps ? t('removal.doneFor', {what}) : t('removal.deleted', {what}));
  const unfinished = run.last && obstacle?.(run.last);
  // The deletion of a tenant counts records, which do not compare with the kinds of its dry run.
  const isLess = !('records' in run.counts) && Object.entries(preview.counts)
    .some(([kind, n]) => (run.counts[kind] ?? 0) < n && !(kind === 'messages' && run.last && keepsMessages?.(run.last)));
  const isWhole = !run.stopped && !run.failure && !unfinished && run.errors.length + run.missing.nodes.length + run.missing.partitions === 0;
  return html`<${Notice} live kind=${isWhole ? 'good' : 'warning'} title=${title}>
      ${run.stopped && html`<div>${t('removal.stopped')} ${!run.isUncertain && done.length > 0 && t('removal.restUnchanged')}</div>`}${unfinished && html`<div>${unfinished}</div>`}
      ${isLess && html`<div>${t('removal.previewHad', {what: describe(Object.entries(preview.counts))})} ${isWhole && t('removal.skipped')}</div>`}
      ${run.isUncertain && html`<div>${t('removal.uncertain')}</div>`}<//>
    ${run.failure && html`<${Failure} failure=${run.failure} />`}<${Errors} tally=${run} />${run.last && remark?.(run.last)}`;
}

/** @param {RemovalProperties & {close: () => void}} properties */
export function RemovalDialog(properties) {
  const {title, targets, variant, confirm = title, keeps, harmless, endsGroups, immediate, sliced, newMessages, examples, obstacle, remark, done, close, children} = properties;
  const preview = useWork(() => dryRun(targets));
  const [run, setRun] = useState(/** @type {object | null} */ (null));
  const [isOutdated, setOutdated] = useState(false);
  const [withNew, setWithNew] = useState(false);
  const isStopping = useRef(false);
  const request = useRef(new AbortController());
  /** @type {Preview | null} */
  const found = preview.result;

  /** @param {Preview} covered */
  async function start(covered) {
    const tally = emptyTally();
    let stopped = false;
    let failure;
    isStopping.current = false;
    request.current = new AbortController();
    const {signal} = request.current;
    setRun({...tally, busy: true});
    await forEach(covered.confirmed, tally, async ({send, token}) => {
      let next = token;
      try {
        while (next && !isStopping.current) {
          const response = await send({confirm: next, ...withNew && newMessages && {[newMessages]: true}}, signal);
          add(tally, response);
          next = response.effect.next;
          setRun({...tally, busy: true});
        }
      } catch (cause) {
        tally.isUncertain ||= !isRejection(cause);
        if (!signal.aborted) {
          throw cause;
        }
      }
      stopped ||= Boolean(next);
    }).catch((cause) => {
      failure = cause;
    });
    if (/** @type {any} */ (failure)?.status === OUTDATED && !tally.last) {
      setOutdated(true);
      setRun(null);
      preview.run();
    } else {
      setRun({...tally, errors: [...covered.errors, ...tally.errors], stopped, failure});
      done?.();
    }
  }
  const isComplete = (/** @type {Preview} */ covered) => covered.confirmed.every(({token}) => token);
  const dropsBacklog = (/** @type {Preview} */ covered) => Boolean(endsGroups) && covered.counts.messages > 0;
  useEffect(() => {
    preview.run().then((/** @type {Preview | null} */ covered) => immediate && covered && isComplete(covered) && !dropsBacklog(covered)
      && start(covered));
  }, [variant]);
  function cancel() {
    const running = request.current;
    isStopping.current = true;
    setTimeout(() => running.abort(), sliced ? TIMEOUT_MILLIS : ABORT_MILLIS);
  }
  useEffect(() => cancel, []);
  function stop() {
    cancel();
    setRun({...run});
  }

  if (run && found) {
    return html`<${Dialog} title=${title} close=${run.busy ? stop : close} stays=${run.busy}>${run.busy ? html`
      <p class="waiting" role="status">${t('removal.progress', {what: describe(Object.entries(run.counts))})}</p>
      <button disabled=${isStopping.current} onClick=${stop}>${t('common.cancel')}</button>` : html`
      <${Outcome} ...${properties} run=${run} preview=${found} /><button class="main" onClick=${close}>${t('common.close')}</button>`}<//>`;
  }
  const what = found && describe(Object.entries(found.counts));
  const blocked = found && (found.missing.partitions === 0 && found.last && obstacle?.(found.last) || !isComplete(found) && t('removal.incomplete'));
  /** @param {Event} event */
  function submit(event) {
    event.preventDefault();
    start(/** @type {Preview} */ (found));
  }
  return html`<${Dialog} title=${title} close=${close}><form class="stack" onSubmit=${submit}>
    ${children}
    ${isOutdated && html`<${Notice} kind="warning" live title=${t('removal.outdated')} />`}
    ${!found && !preview.failure && html`<p class="waiting" role="status">${t('removal.counting')}</p>`}
    ${preview.failure && html`<${Failure} failure=${preview.failure} again=${() => preview.run()} />`}
    ${found && html`<div role="status"><b>${properties.headings?.preview(what) ?? (keeps ? t('removal.affects', {what}) : t('removal.deletes', {what}))}</b></div>
      <${Examples} names=${targets[0].name === undefined ? examples?.(found.last) ?? [] : found.confirmed.map(({name}) => name)}
        total=${Object.values(found.counts)[0]} />
      <${Errors} tally=${found} />${found.last && remark?.(found.last)}
      ${blocked && html`<${Notice} kind="warning" title=${blocked}>
        <button type="button" class="small" onClick=${() => preview.run()}>${t('common.tryAgain')}</button><//>`}
      ${dropsBacklog(found) && html`<${Notice} kind="warning" title=${t('removal.endsGroups')} />`}
      ${newMessages && (!endsGroups || dropsBacklog(found) || isOutdated) && html`<label class="check"><input type="checkbox" name="withNew" checked=${withNew}
        onChange=${() => setWithNew(!withNew)} />${t('removal.withNewMessages')}</label>`}`}
    <div class="actions">
      ${found && html`<button key="confirm" class=${harmless && !dropsBacklog(found) ? 'main' : 'main danger'}
        disabled=${Boolean(blocked) || !found.last} onClick=${ignoreDoubleClick}>${confirm}</button>`}
      <button key="cancel" type="button" onClick=${close}>${t('common.cancel')}</button>
    </div></form><//>`;
}

/**
 * A button that opens the dialog. `done` runs when the dialog closes, because a reload could remove the row that owns it.
 *
 * @param {RemovalProperties & {text: unknown}} properties
 */
export function Removal({text, done, ...dialog}) {
  const [open, setOpen] = useState(false);
  function close() {
    setOpen(false);
    done?.();
  }
  return html`<button class="small danger" onClick=${() => setOpen(true)}>${text}</button>
    ${open && html`<${RemovalDialog} confirm=${text} ...${dialog} close=${close} />`}`;
}
