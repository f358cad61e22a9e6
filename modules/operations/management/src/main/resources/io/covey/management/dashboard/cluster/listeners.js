// The MQTT listeners of all nodes, and their certificates.
import {html} from '../common/page.js';
import {useAnswer} from '../common/api.js';
import {clock, duration, number, t} from '../i18n/text.js';
import {Answered, Badge, Card, Said, Table, Title, address} from '../common/parts.js';

/**
 * @typedef {{use: string, subject: string, issuer: string, serialNumber: string, hostNames: string[], expiresAt: string}} Certificate
 * @typedef {{name: string, node: string, type: string, addresses: string[], connections: number | null,
 *     proxyProtocol: boolean, certificates: Certificate[]}} Listener
 * @typedef {Certificate & {listeners: Set<string>, nodes: Set<string>}} UsedCertificate
 */

const REFRESH_SECONDS = 10;
const WARNING_SECONDS = 14 * 86_400;

/** @type {Record<string, string>} */
const TYPES = {'tcp': 'TCP', 'tls': 'TLS', 'websocket': 'WebSocket', 'secure-websocket': 'WebSocket + TLS'};

/** @type {[unknown, (listener: Listener) => unknown, string?][]} */
const COLUMNS = [
  [t('common.listener'), (listener) => html`<b>${listener.name}</b>`],
  [t('common.node'), (listener) => html`<a href=${address('node', {id: listener.node})}><${Said} text=${listener.node} /></a>`],
  [t('bans.type'), (listener) => `${TYPES[listener.type] ?? listener.type}${listener.proxyProtocol ? ' + PROXY' : ''}`],
  [t('common.address'), (listener) => listener.addresses.map((each) => html`<div><${Said} text=${each} /></div>`)],
  [t('overview.connections'), (listener) => listener.connections === null ? html`<${Badge} kind="warning">${t('listeners.closed')}<//>`
    : html`<a href=${address('clients', {listener: listener.name, state: 'connected'})}>${number(listener.connections)}</a>`, 'number'],
  ['', (listener) => html`<a href=${address('configuration', {search: `listeners.${listener.name}.`, node: listener.node})}>${t('configuration.settings')}</a>`, 'number'],
];

/** @param {{at: string}} properties */
function Expiry({at}) {
  const seconds = (Date.parse(at) - Date.now()) / 1000;
  return html`<${Badge} kind=${seconds < 0 ? 'bad' : seconds < WARNING_SECONDS ? 'warning' : 'good'}>
    ${seconds < 0 ? t('listeners.expired') : t('listeners.remaining', {time: duration(seconds)})}<//><div class="faint small">${clock(at)}</div>`;
}

/** @type {[unknown, (certificate: UsedCertificate) => unknown][]} */
const CERTIFICATE_COLUMNS = [
  [t('listeners.subject'), (each) => html`<${Said} text=${each.subject} /><div class="faint small"><${Said} text=${each.hostNames.join(', ') || t('listeners.clientCa')} /></div>`],
  [t('listeners.issuer'), (each) => each.issuer === each.subject ? t('listeners.selfSigned') : html`<${Said} text=${each.issuer} />`],
  [t('listeners.expires'), (each) => html`<${Expiry} at=${each.expiresAt} />`],
  [t('listeners.usedBy'), (each) => html`${[...each.listeners].join(', ')}<div class="faint small">${[...each.nodes].join(', ')}</div>`],
];

/**
 * @param {Listener[]} listeners
 * @returns {UsedCertificate[]} each certificate once, the next to expire first
 */
function certificatesOf(listeners) {
  /** @type {Map<string, UsedCertificate>} */
  const all = new Map();
  for (const listener of listeners) {
    for (const certificate of listener.certificates) {
      const key = JSON.stringify(certificate);
      const used = all.get(key) ?? {...certificate, listeners: new Set(), nodes: new Set()};
      used.listeners.add(listener.name);
      used.nodes.add(listener.node);
      all.set(key, used);
    }
  }
  return [...all.values()].sort((one, other) => Date.parse(one.expiresAt) - Date.parse(other.expiresAt));
}

/** @param {{node?: string}} properties with a node, only its listeners are shown */
export function ListenerCards({node}) {
  const found = useAnswer('listeners', REFRESH_SECONDS);
  /** @param {{listeners: Listener[]}} response */
  function show(response) {
    const listeners = response.listeners.filter((listener) => node === undefined || listener.node === node);
    return html`<${Card} title=${t('configuration.listeners')}>
        <${Table} label=${t('configuration.listeners')} rows=${listeners} columns=${COLUMNS} empty=${t('listeners.none')} /><//>
      <${Card} title=${t('listeners.certificates')}>
        <${Table} label=${t('listeners.certificates')} rows=${certificatesOf(listeners)} columns=${CERTIFICATE_COLUMNS} empty=${t('listeners.noCertificates')} /><//>`;
  }
  return html`<${Answered} from=${found}>${show}<//>`;
}

export function Listeners() {
  return html`<${Title} text=${t('configuration.listeners')} /><${ListenerCards} />`;
}
