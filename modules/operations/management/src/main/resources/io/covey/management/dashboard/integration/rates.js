// Plots the rates of counters that a page polls, from the time at which it was opened.
import {html, useEffect, useState} from '../common/page.js';
import {number, t} from '../i18n/text.js';
import {Card} from '../common/parts.js';
import {Plot} from '../common/plot.js';

const POINTS_MAX = 720;

/** @typedef {{at: number, totals: Map<string, number>}} Sample */

/**
 * Returns null for a gap: a counter that is new, or has fallen because a node has restarted or not responded.
 *
 * @param {Sample} before
 * @param {Sample} after
 * @param {string} label
 */
function rate(before, after, label) {
  const added = (after.totals.get(label) ?? NaN) - (before.totals.get(label) ?? NaN);
  return added >= 0 ? added * 1000 / (after.at - before.at) : null;
}

/** @param {{at: number, isComplete: boolean, counters: [string, number][]}} properties `at` is when the counters were read */
export function Rates({at, isComplete, counters}) {
  const [samples, setSamples] = useState(/** @type {Sample[]} */ ([]));
  useEffect(() => {
    setSamples([...samples, {at, totals: new Map(isComplete ? counters : [])}].slice(-POINTS_MAX));
  }, [at]);
  /** @type {Sample[]} */
  const later = samples.slice(1);
  const series = counters.map(([label]) => ({label, values: later.map((sample, i) => rate(samples[i], sample, label))}));
  return counters.length > 0 && html`<${Card} title=${t('overview.messagesPerSecond')}>${later.length === 0
    ? html`<p class="empty">${t('rates.measuring')}</p>`
    : html`<${Plot} label=${t('overview.messagesPerSecond')} samples fromZero times=${later.map((sample) => sample.at / 1000)} series=${series} show=${number} />`}<//>`;
}
