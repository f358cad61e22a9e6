// Parts that all pages use.
import {html} from './page.js';
import {useEffect, useRef, useState} from '../lib/hooks.js';
import {ago, clock, t} from '../i18n/text.js';

const SHOWN_MAX = 160;
const LATE_MILLIS = 2000;

/** Characters that nobody sees, or that turn the text around them. */
const INVISIBLE = /([\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]+)/u;

/** A text that a client has chosen, such as a client id or a topic: invisible characters are named, a long one is cut. */
export function Said({text, whole = false, max = SHOWN_MAX}) {
  if (text === '') {
    return html`<span class="faint">${t('common.empty')}</span>`;
  }
  const shown = whole || text.length <= max ? text : text.slice(0, max);
  const pieces = shown.split(INVISIBLE).map((piece, i) => i % 2 === 0
    ? piece
    : html`<span class="unseen">${[...piece].map((c) => `U+${c.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}`).join(' ')}</span>`);
  return html`<bdi class="said">${pieces}${shown.length < text.length && html`<span class="faint"> ${t('common.characters', {length: text.length})}</span>`}</bdi>`;
}

/** Turns references such as docs/guides/integrate/sinks.md into links to the manual that the node serves. */
function withLinks(text) {
  return text.split(/(docs\/[\w/-]+\.md(?:#[\w-]+)?)/).map((piece, i) => i % 2 === 0 ? piece
    : html`<a href=${`manual/${piece}`} target="_blank" rel="noopener">${piece}</a>`);
}

/** Shows the parts of a text between backticks as code, and links its references to the manual. */
export function Prose({text}) {
  return text.split(/`([^`]+)`/).map((piece, i) => i % 2 === 0 ? withLinks(piece) : html`<code>${piece}</code>`);
}

export function ClientLink({id}) {
  return html`<a href=${address('client', {id})}><${Said} text=${id} /></a>`;
}

/** The address of a page with its parameters. */
export function address(page, parameters = {}) {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== null && value !== '' && value !== false);
  return `#/${page}${given.length > 0 ? `?${new URLSearchParams(given)}` : ''}`;
}

export function Time({at}) {
  return at ? html`<time datetime=${at} title=${clock(at)}>${ago(at)}</time>` : html`<span class="faint">–</span>`;
}

export function Badge({kind = '', children}) {
  return html`<span class=${`badge ${kind}`}>${children}</span>`;
}

/** Something that the user should know: kind is good, info, warning or bad. */
export function Notice({kind = 'info', title, children, live = false, reveal = false, className = ''}) {
  const element = useRef(null);
  useEffect(() => {
    // In a long form, the response to a click can be out of view.
    if (reveal || live && element.current.closest('dialog')) {
      element.current.scrollIntoView({block: 'nearest'});
    }
  }, []);
  return html`<div ref=${element} class=${`notice ${kind} ${className}`} role=${live ? 'status' : undefined}>
    <span class="mark" aria-hidden="true"></span>
    <div>${title && html`<strong>${title}</strong>`}${children && html`<div>${children}</div>`}</div>
  </div>`;
}

/** Says which part of the cluster an answer lacks. */
export function Missing({missing}) {
  if (!missing || missing.nodes.length === 0 && missing.partitions === 0) {
    return null;
  }
  return html`<${Notice} kind="warning" title=${t('common.incompleteResults')}>
    ${missing.nodes.length > 0 && html`<div>${t('common.nodesNotResponding', {n: missing.nodes.length, nodes: missing.nodes.join(', ')})}</div>`}
    ${missing.partitions > 0 && html`<div>${missing.partitionIds
      ? t('common.partitionsNotResponding', {n: missing.partitions, ids: missing.partitionIds.join(', ')})
      : t('common.partitionsUnavailable', {n: missing.partitions})}</div>`}
  <//>`;
}

/** The result of a cluster-wide change: `title` if every node applied it, else the nodes that did not. */
export function Applied(properties) {
  return html`<${AppliedOnNodes} ...${properties} />
    ${properties.result.warnings?.map((warning) => html`<${Notice} kind="warning" live><${Said} text=${warning} whole /><//>`)}`;
}

function AppliedOnNodes({result, title, children}) {
  const missing = result.missing.nodes;
  if (result.dryRun) {
    return html`<${Notice} live title=${t('common.dryRun')} />`;
  }
  if (result.failed.length === 0 && missing.length === 0) {
    return html`<${Notice} kind="good" live title=${title}>${children}<//>`;
  }
  if (result.stored && result.failed.length === 0) {
    return html`<${Notice} live title=${t('common.stored')}>${t('common.appliedOnReturn', {nodes: missing.join(', ')})}<//>`;
  }
  return html`<${Notice} kind="warning" live title=${t('common.notAppliedAll')}>
    ${missing.length > 0 && html`<div>${t('common.nodesDown', {nodes: missing.join(', ')})}</div>`}
    ${result.failed.map((one) => html`<div>${one.node}: ${one.error}</div>`)}
    ${!result.stored && html`<div>${t('common.retryChangeWhen')}</div>`}
  <//>`;
}

/** Shows that a response is pending, and soon also from where. */
function Loading() {
  const [late, setLate] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), LATE_MILLIS);
    return () => clearTimeout(timer);
  }, []);
  return html`<p class="waiting" role="status">${late ? t('common.waitingForNode', {address: location.host}) : t('common.loading')}</p>`;
}

/** What an answer is shown by, or why there is none. */
export function Answered({from, children}) {
  if (!from.answer) {
    return from.failure ? html`<${Failure} failure=${from.failure} again=${from.reload} />` : html`<${Loading} />`;
  }
  return html`${from.failure && html`<${Failure} failure=${from.failure} again=${from.reload} staleSince=${from.at} />`}
    <${Missing} missing=${from.answer.missing} />
    ${children(from.answer)}`;
}

/** `again` repeats a query, and `staleSince` is the time of the response that is still shown below. */
export function Failure({failure, again, staleSince}) {
  if (failure.lacking) {
    return html`<${Notice} title=${t('common.notSupported')} live>${failure.message}<//>`;
  }
  return html`<${Notice} kind="bad" title=${t('common.requestFailed')} live reveal=${!again} className=${staleSince ? 'stale' : ''}>
    <div>${withLinks(failure.message)}</div>${staleSince && html`<div>${t('common.stale', {time: clock(staleSince)})}</div>`}
    ${again && html`<button type="button" class="small" onClick=${again}>${t('common.tryAgain')}</button>`}
  <//>`;
}

/** A heading with what belongs beside it. */
export function Title({text, children}) {
  useEffect(() => {
    document.title = typeof text === 'string' ? `${text} · Covey` : 'Covey';
  }, [text]);
  return html`<header class="title"><h1 tabindex="-1">${text}</h1><div class="actions">${children}</div></header>`;
}

export function Card({title, actions, children, className = ''}) {
  return html`<section class=${`card ${className}`}>
    ${title && html`<div class="card-head"><h2>${title}</h2>${actions && html`<div class="actions">${actions}</div>`}</div>`}
    ${children}
  </section>`;
}

/**
 * A table that becomes a list on a phone.
 * `columns` are [heading, row => content, class, {content, sort} of an interactive heading]; `empty` is said where there are no rows.
 */
export function Table({label, columns, rows, keyOf, empty}) {
  if (rows.length === 0) {
    return html`<p class="empty">${empty}</p>`;
  }
  return html`<table aria-label=${label}>
    <thead><tr>${columns.map(([heading, , kind, head]) => html`<th scope="col" class=${kind} aria-sort=${head?.sort}>${head?.content ?? (heading || html`<span class="hidden">${t('common.actions')}</span>`)}</th>`)}</tr></thead>
    <tbody>${rows.map((row, i) => html`<tr key=${keyOf ? keyOf(row) : i}>
      ${columns.map(([heading, content, kind = '']) => {
        const cell = content(row);
        return html`<td class=${cell === '–' ? `${kind} none` : kind} data-label=${heading}><div>${cell}</div></td>`;
      })}
    </tr>`)}</tbody>
  </table>`;
}

export function Field({label, hint, children, className = ''}) {
  return html`<label class=${`field ${className}`}><span>${label}</span>${children}${hint && html`<small>${hint}</small>`}</label>`;
}

/** A dialogue over the page. The browser keeps the focus in it. Escape calls `close`, and closes it unless it `stays`. */
export function Dialog({title, close, stays = false, children}) {
  const dialog = useRef(null);
  useEffect(() => {
    const before = document.activeElement;
    dialog.current.showModal();
    dialog.current.querySelector('form input:not([type=checkbox]), form textarea')?.focus();
    // The page is inert until the dialog has been removed.
    return () => queueMicrotask(() => before?.focus?.());
  }, []);
  function closed() {
    if (stays) {
      dialog.current.showModal();
    }
    close();
  }
  return html`<dialog ref=${dialog} tabindex="-1" onClose=${closed} aria-label=${typeof title === 'string' ? title : undefined}>
    <div class="card-head"><h2>${title}</h2><button class="quiet" type="button" aria-label=${t('common.close')} onClick=${close}>✕</button></div>
    ${children}
  </dialog>`;
}

const IDLE = {busy: false, failure: null, result: null};

/**
 * Runs something that takes a while. While it runs, `busy` is true; then `failure` or `result` has its outcome.
 * `clear` and a later run discard the outcome of a run in flight, whose promise then resolves to null, as after a failure.
 */
export function useWork(work) {
  const [state, setState] = useState(IDLE);
  const latest = useRef(0);
  async function run(...values) {
    const own = ++latest.current;
    setState({...IDLE, busy: true});
    let outcome;
    try {
      outcome = {...IDLE, result: await work(...values)};
    } catch (failure) {
      outcome = {...IDLE, failure};
    }
    if (own !== latest.current) {
      return null;
    }
    setState(outcome);
    return outcome.result;
  }
  function clear() {
    latest.current++;
    setState(IDLE);
  }
  return {...state, run, clear};
}
