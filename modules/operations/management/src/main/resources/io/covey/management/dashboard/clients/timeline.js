// What became of connections, in words.
import {html} from '../common/page.js';
import {t} from '../i18n/text.js';
import {Badge, Notice, Time} from '../common/parts.js';
import {remedy, why} from './reasons.js';

const EVENTS = {
  connected: ['good', t('common.connected')],
  disconnected: ['', t('timeline.disconnected')],
  refused: ['bad', t('common.refused')],
  violation: ['bad', t('timeline.protocolViolation')],
  takenOver: ['warning', t('timeline.takenOver')],
  subscriptionRefused: ['warning', t('timeline.subscriptionRejected')],
};

export function Event({event}) {
  const [kind, text] = EVENTS[event.event] ?? ['', event.event];
  return html`<${Badge} kind=${kind}>${text}<//>`;
}

export function Timeline({events}) {
  if (events.length === 0) {
    return html`<p class="empty">${t('timeline.noRecentEvents')}</p>`;
  }
  return html`<ol class="timeline">${events.map((event) => html`<li>
    <div class="row"><${Event} event=${event} /><${Time} at=${event.at} />${event.times > 1 && html`<span class="faint">${t('common.times', {n: event.times})}</span>`}</div>
    ${event.event !== 'connected' && html`<div>${why(event)}</div>${event.remedy && html`<div class="faint">${remedy(event)}</div>`}`}
    <div class="faint small">${[event.address, event.listener, event.node, event.authMethod && t('authentication.decidedBy', {method: event.authMethod})].filter(Boolean).join(' · ')}</div>
  </li>`)}</ol>`;
}

/** A device that has lost its network takes its own connection over, but rarely so often. */
const RIVALRY_TIMES = 3;

const host = (address) => address.replace(/:\d+$/, '');

/** Says so when several devices use one client id: each throws out the others. */
export function Sharing({events}) {
  const thrown = events.filter((event) => event.event === 'takenOver');
  const times = thrown.reduce((all, event) => all + event.times, 0);
  if (times < RIVALRY_TIMES) {
    return null;
  }
  const addresses = [...new Set(events.map((event) => event.address).filter(Boolean))];
  const hosts = [...new Set(addresses.map(host))];
  // Programs on one machine differ by their ports only.
  const places = hosts.length > 1 ? hosts : addresses;
  return html`<${Notice} kind="bad" title=${t('timeline.severalDevicesUse')}>
    <div>${t('timeline.eachNewConnection', {n: times})}</div>
    <div>${t('timeline.giveEachDevice', {places: places.join(', ')})}</div><//>`;
}
