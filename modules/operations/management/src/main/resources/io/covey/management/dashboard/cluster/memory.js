// Who holds the memory of the nodes.
import {html} from '../common/page.js';
import {bytes, localized, t} from '../i18n/text.js';
import {Card, ClientLink, Said, Table, address} from '../common/parts.js';

/**
 * @typedef {import('./finding-list.js').Finding} Finding
 * @typedef {{kind: string, bytes: number, rejected: boolean, remedy: string, remedyId?: string,
 *     largest: {name: string, bytes: number}[]}} Kind
 * @typedef {{kinds: Kind[], recentRejections: Record<string, number>, silentConsumers: number, silentClientIds: string[]}} Usage
 */

/**
 * The name of each kind, in the order of the plot.
 * @type {Record<string, unknown>}
 */
export const KINDS = {
  sessions: t('memory.sessions'),
  subscriptions: t('memory.subscriptions'),
  retained: t('memory.retained'),
  delayed: t('memory.delayed'),
  connections: t('memory.connections'),
  queues: t('memory.queues'),
  buffers: t('memory.buffers'),
  incoming: t('memory.incoming'),
};

/** @param {Kind} kind */
function nameOf(kind) {
  return KINDS[kind.kind] ?? kind.kind;
}

/** @param {Kind} kind */
function remedyOf(kind) {
  return localized('memoryRemedy', kind.remedyId ?? '', kind.remedy);
}

/** @param {Kind} kind */
function holdersOf(kind) {
  return kind.largest.map((holder, i) => html`${i > 0 && t('findings.separator')}<${Said} text=${holder.name} max=${60} /> (${bytes(holder.bytes)})`);
}

/**
 * @param {{name: string, memoryUsage?: Usage}} node
 * @returns {Finding[]}
 */
export function ofMemory({name, memoryUsage: usage}) {
  if (!usage) {
    return [];
  }
  const page = {link: t('memory.title'), href: address('node', {id: name})};
  const full = usage.kinds.filter((kind) => kind.rejected);
  const n = Object.values(usage.recentRejections).reduce((all, count) => all + count, 0);
  /** @type {Finding[]} */
  const found = [];
  if (full.length > 0) {
    found.push({key: `full ${name}`, kind: 'bad', title: t('memory.full', {name, kinds: full.map(nameOf).join(', ')}),
      text: html`${remedyOf(full[0])} ${holdersOf(full[0])}`, ...page});
  }
  if (n > 0) {
    found.push({key: `rejected ${name}`, kind: 'bad', title: t('memory.rejected', {name, n}),
      text: html`<code>${Object.keys(usage.recentRejections).join(', ')}</code>`, ...page});
  }
  if (usage.silentConsumers > 0) {
    found.push({key: `silent ${name}`, kind: 'warning', title: t('memory.silent', {n: usage.silentConsumers}),
      text: usage.silentClientIds.map((id, i) => html`${i > 0 && t('findings.separator')}<${ClientLink} id=${id} />`)});
  }
  return found;
}

/** @param {{usage: Usage}} properties */
export function MemoryCard({usage}) {
  const columns = [
    [t('memory.kind'), nameOf],
    [t('memory.size'), (/** @type {Kind} */ kind) => bytes(kind.bytes), 'number'],
    [t('memory.largest'), holdersOf, 'words'],
    [t('memory.remedy'), remedyOf, 'words'],
  ];
  return html`<${Card} title=${t('memory.title')}><${Table} label=${t('memory.title')} columns=${columns} rows=${usage.kinds} keyOf=${nameOf} /><//>`;
}
