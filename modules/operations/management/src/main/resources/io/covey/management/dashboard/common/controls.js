// Small controls that several pages share.
import {html, useEffect, useState} from './page.js';
import {t, timeUnit, wholeUnitOf} from '../i18n/text.js';
import {Field, Said, address} from './parts.js';

const LIMIT_MAX = 1000;
const LIMIT_FACTOR = 4;
const TOPIC_LENGTH_MAX = 160;
const COPIED_MILLIS = 3000;
const HOUR_SECONDS = 3_600;
const TIME_UNITS = [1, 60, HOUR_SECONDS, 86_400];

/** @param {{label: unknown, value: string, options: unknown[][], set: (value: string) => void}} properties */
export function Choice({label, value, options, set}) {
  /** @param {{target: HTMLSelectElement}} event */
  const change = (event) => set(event.target.value);
  return html`<${Field} label=${label}><select value=${value} onChange=${change}>
    ${options.map(([option, text]) => html`<option value=${option}>${text}</option>`)}</select><//>`;
}

/** @param {{children?: unknown}} properties */
export function FilterForm({children}) {
  return html`<form class="filters" role="search" onSubmit=${(/** @type {Event} */ event) => event.preventDefault()}>${children}</form>`;
}

/**
 * Links to pages that share one menu entry.
 *
 * @param {{current: string, pages: [string, unknown][]}} properties
 */
export function Tabs({current, pages}) {
  return html`<div class="tabs">${pages.map(([page, text]) => html`
    <a href=${address(page)} aria-current=${page === current ? 'page' : undefined}>${text}</a>`)}</div>`;
}

/**
 * Holds the length of a list that has no cursor. It starts again when the query changes.
 *
 * @param {number} initial
 * @param {string} query
 * @returns {[number, object]} the limit, and the button that raises it or a hint to filter
 */
export function useLimit(initial, query) {
  const [raised, raise] = useState({query, limit: initial});
  const limit = raised.query === query ? raised.limit : initial;
  const more = () => raise({query, limit: Math.min(LIMIT_MAX, limit * LIMIT_FACTOR)});
  return [limit, limit < LIMIT_MAX ? html`<div><button onClick=${more}>${t('clients.showMore')}</button></div>`
    : html`<p class="faint">${t('common.filterForMore', {n: limit})}</p>`];
}

/**
 * Holds the position in a list that has a cursor. It starts again when the query changes.
 *
 * @param {string} query
 * @returns {[unknown, (next: unknown) => unknown]} the value of `after`, and a function that renders the buttons for `next`
 */
export function useCursor(query) {
  const [position, move] = useState({query, cursors: []});
  const cursors = position.query === query ? position.cursors : [];
  const pager = (/** @type {unknown} */ next) => (cursors.length > 0 || (next ?? null) !== null) && html`<div class="actions">
    <button disabled=${cursors.length === 0} onClick=${() => move({query, cursors: cursors.slice(0, -1)})}>${t('common.previousPage')}</button>
    <button disabled=${(next ?? null) === null} onClick=${() => move({query, cursors: [...cursors, next]})}>${t('common.nextPage')}</button></div>`;
  return [cursors.at(-1), pager];
}

/**
 * A length of time as a number and a unit. Its form field `name` has the seconds, or is empty.
 *
 * @param {{label: unknown, name?: string, initial?: number, placeholder?: unknown, hint?: unknown, set?: (seconds: string) => void}} properties
 */
export function Duration({label, name, initial, placeholder, hint, set}) {
  const entered = () => initial ? {amount: String(initial / wholeUnitOf(initial)), unit: wholeUnitOf(initial)} : {amount: '', unit: HOUR_SECONDS};
  const [{amount, unit}, setEntered] = useState(entered);
  /** @type {(count: string, length: number) => string} */
  const seconds = (count, length) => Number(count) > 0 ? String(Math.ceil(Number(count) * length)) : '';
  useEffect(() => { // a link can change the filter that the field shows
    if (initial !== undefined && initial !== Number(seconds(amount, unit))) {
      setEntered(entered());
    }
  }, [initial]);
  /** @type {(count: string, length: number) => void} */
  const change = (count, length) => {
    setEntered({amount: count, unit: length});
    set?.(seconds(count, length));
  };
  return html`<${Field} label=${label} hint=${hint}><div class="duration">
    <input type="number" min="1" value=${amount} placeholder=${placeholder} onInput=${(/** @type {any} */ event) => change(event.target.value, unit)} />
    <select aria-label=${t('common.unit')} value=${unit} onChange=${(/** @type {any} */ event) => change(amount, Number(event.target.value))}>
      ${TIME_UNITS.map((length) => html`<option value=${length}>${timeUnit(length)}</option>`)}</select></div><//>
    ${name && html`<input type="hidden" name=${name} value=${seconds(amount, unit)} />`}`;
}

/** @param {{facts: unknown[][]}} properties pairs of a name and a value; those without a value are left out */
export function Facts({facts}) {
  return html`<dl class="facts">${facts.filter(([, value]) => value).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}

/** @param {{topic: string}} properties a Topic Name, which wraps between its levels */
export function TopicName({topic}) {
  return topic.length > TOPIC_LENGTH_MAX ? html`<${Said} text=${topic} max=${TOPIC_LENGTH_MAX} />`
    : (topic.match(/[^/]*\/|[^/]+/g) ?? ['']).map((level) => html`<span class="level"><${Said} text=${level} /></span>`);
}

/**
 * Copies text. The Clipboard API is not available to a dashboard that is served over plain HTTP on a LAN.
 *
 * @param {string} text
 * @returns {boolean} whether the browser allowed it
 */
function copy(text) {
  /** @param {ClipboardEvent} event */
  function fill(event) {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  }
  document.addEventListener('copy', fill);
  const copied = document.execCommand('copy');
  document.removeEventListener('copy', fill);
  return copied;
}

/** @param {{label: unknown, text: string}} properties */
export function CopyButton({label, text}) {
  const [outcome, setOutcome] = useState(null);
  useEffect(() => {
    const timer = outcome && setTimeout(() => setOutcome(null), COPIED_MILLIS);
    return () => clearTimeout(timer);
  }, [outcome]);
  async function click() {
    const copied = copy(text) || await navigator.clipboard?.writeText(text).then(() => true, () => false);
    setOutcome(copied ? t('common.copied') : t('common.copyFailed'));
  }
  return html`<button class="small" aria-live="polite" onClick=${click}>${outcome ?? label}</button>`;
}
