// The overview's list of findings. The browser stores which of them the user has dismissed.
import {html, useState} from '../common/page.js';
import {t} from '../i18n/text.js';

const STORAGE_KEY = 'covey.dismissed';

/** More findings scroll within their list, so that the plots stay on the first screen. */
const COLLAPSED_ROWS = 2;

const DISMISSED_MILLIS = 24 * 3_600_000;

/**
 * @typedef {object} Finding
 * @property {string} key identifies the problem and what it affects
 * @property {string} kind warning or bad
 * @property {unknown} title
 * @property {unknown} [text]
 * @property {unknown} [link]
 * @property {string} [href]
 */

/**
 * Returns the id under which a finding is dismissed. It changes if the finding gets worse.
 * @param {Finding} finding
 */
function idOf(finding) {
  return `${finding.kind} ${finding.key}`;
}

/**
 * Returns the times of the dismissals that still apply, by id, and deletes the others. That of a critical finding ends
 * when the finding is resolved, so that the next failure is shown. Warnings come and go too often for that.
 * @param {Finding[]} findings
 * @param {boolean} isComplete whether a finding that is not in the list is resolved
 * @returns {Record<string, number>}
 */
function activeDismissals(findings, isComplete) {
  const stored = Object.entries(JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '{}'));
  const current = new Set(findings.map(idOf));
  const active = stored.filter(([id, at]) => Date.now() - at < DISMISSED_MILLIS
    && !(isComplete && id.startsWith('bad ') && !current.has(id)));
  if (active.length < stored.length) {
    localStorage.setItem(STORAGE_KEY, JSON.stringify(Object.fromEntries(active)));
  }
  return Object.fromEntries(active);
}

/** @param {{finding: Finding, dismiss: () => void}} properties */
function Row({finding, dismiss}) {
  return html`<li class=${`notice ${finding.kind}`}>
    <span class="mark" aria-hidden="true"></span>
    <div><strong>${finding.title}</strong>${' '}${finding.text}${' '}${finding.href && html`<a href=${finding.href}>${finding.link}</a>`}</div>
    <button type="button" class="quiet" title=${t('overview.dismiss')} aria-label=${t('overview.dismiss')} onClick=${dismiss}>✕</button>
  </li>`;
}

/** @param {{findings: Finding[], isComplete: boolean}} properties */
export function FindingList({findings, isComplete}) {
  const [, render] = useState({});
  const [isExpanded, expand] = useState(false);
  const dismissed = activeDismissals(findings, isComplete);
  /** @param {Record<string, number>} next */
  function store(next) {
    localStorage.setItem(STORAGE_KEY, JSON.stringify(next));
    render(next);
  }
  if (findings.length === 0) {
    return null;
  }
  const shown = findings.filter((finding) => !(idOf(finding) in dismissed));
  const hidden = findings.length - shown.length;
  return html`<section aria-label=${t('overview.alerts')} class="findings">
    ${shown.length > 0 && html`<ul class=${isExpanded ? '' : 'collapsed'}>${shown.map((finding) => html`
      <${Row} key=${finding.key} finding=${finding} dismiss=${() => store({...dismissed, [idOf(finding)]: Date.now()})} />`)}</ul>`}
    ${shown.length > COLLAPSED_ROWS && html`<button type="button" class="small" aria-expanded=${isExpanded} onClick=${() => expand(!isExpanded)}>
      ${isExpanded ? t('overview.collapse') : t('overview.expand', {n: shown.length})}</button>`}
    ${hidden > 0 && html`<button type="button" class="small" onClick=${() => store({})}>${t('overview.showDismissed', {n: hidden})}</button>`}
  </section>`;
}
