// Translates the findings of the server's health verdict, and lists the refused clients after them.
import {bytes, duration, language, localized, percent, t} from '../i18n/text.js';
import {ClientLink, Prose, Said, address} from '../common/parts.js';
import {html} from '../common/page.js';
import {why} from '../clients/reasons.js';
import {COMPONENT_TEXTS} from './component-findings.js';
import {holdersOf, nameOf, remedyOf} from './memory.js';

const LATELY_MILLIS = 15 * 60_000;
export const REFUSALS_MAX = 100;
const RIVALS_MAX = 3;
const NAMES_MAX = 5;

/** Lists the first few of some names, and counts the others. */
function listed(names) {
  const first = names.slice(0, NAMES_MAX).join(t('findings.separator'));
  return names.length > NAMES_MAX ? t('findings.andMore', {names: first, n: names.length - NAMES_MAX}) : first;
}

/**
 * @param {{name: string, shared: boolean, bytes: number}} queue one of a node's largest queues
 * @returns {object} its name and size
 */
function largeQueue(queue, index) {
  const name = queue.shared ? html`<${Said} text=${queue.name} />` : html`<${ClientLink} id=${queue.name} />`;
  return html`${index > 0 && t('findings.separator')}${name} (${bytes(queue.bytes)})`;
}

function nearDiskLimit(subject, affected) {
  const disks = affected.map((node) => node.queuesOnDisk);
  const share = Math.max(...disks.map((disk) => disk.bytes / disk.bytesMax));
  const seconds = Math.min(...disks.map((disk) => disk.secondsUntilFull || Infinity));
  const forecast = seconds < Infinity ? t('findings.fullIn', {time: duration(seconds)}) : '';
  // Each replica of a queue reports it.
  const queues = new Map(disks.flatMap((disk) => disk.largest).map((queue) => [`${queue.shared} ${queue.name}`, queue]));
  const largest = [...queues.values()].sort((one, other) => other.bytes - one.bytes).slice(0, NAMES_MAX);
  return {title: t('findings.nodeNearDiskLimit', {...subject, share: percent(share)}),
    text: html`${forecast} ${t('findings.atDiskLimit')} ${t('findings.largestQueues')} ${largest.map(largeQueue)}`,
    link: t('findings.clientsQueuedMessages'), href: address('clients', {queued: 'true'})};
}

/** Translates the condition of a reason such as "lease: not held". Only the server's English text has the details. */
function notReadyReason(reason) {
  return language === 'en' ? reason : localized('value', `unmet_${reason.split(':')[0]}`, reason);
}

/** Returns what the reserve of the heap means for a failover. */
function outlook({severity}, advice) {
  return `${severity === 'critical' ? t('findings.reserveTooSmall') : t('findings.reserveSuffices')} ${advice}`;
}

function memoryPage([node]) {
  return {link: t('memory.title'), href: address('node', {id: node.name})};
}

function ofFullMemory(subject, nodes, {cause}) {
  const kind = nodes[0].memoryUsage.kinds.find((each) => each.kind === cause);
  return {title: t('memory.full', {...subject, kinds: nameOf(kind)}), text: html`${remedyOf(kind)} ${holdersOf(kind)}`, ...memoryPage(nodes)};
}

function ofDrops(n, reason) {
  const remedy = localized('dropRemedy', reason, '');
  return {title: t('findings.dropped', {n, cause: localized('dropCause', reason, reason.replaceAll('_', ' '))}),
    text: html`${remedy && t('findings.sentence', {text: remedy})}
      ${reason === 'queue_full' && html` <a href=${address('groups')}>${t('subscriptions.groups')}</a> ·`}`,
    ...['queue_full', 'absent_session'].includes(reason)
      && {link: t('findings.clientsDroppedMessages'), href: address('clients', {dropped: 'true'})}};
}

/**
 * The texts of the kinds that are shown once for all affected nodes. Each function gets the values for its placeholders,
 * those nodes, and the worst of their findings.
 */
const NODE_TEXTS = {
  node_down: (subject) => ({title: t('findings.nodeDown', subject), text: html`<${Prose} text=${t('findings.stillCountsToward')} />`}),
  node_not_ready: (subject, nodes) => ({title: t('findings.nodeNotReady', subject),
    text: [...new Set(nodes.flatMap((node) => node.reasons).map(notReadyReason))].join('; ')}),
  node_draining: (subject) => ({title: t('findings.nodeDraining', subject), text: t('findings.stopOnceClients')}),
  under_replicated: (subject) => ({title: t('findings.nodeUnderReplicated', subject), text: t('findings.doNotStop')}),
  copying: (subject) => ({title: t('findings.nodeCopying', subject), text: t('findings.doNotStop')}),
  copy_stalled: (subject) => ({title: t('findings.nodeCopyStalled', subject), text: t('findings.startNodesCheckDisk')}),
  near_disk_limit: nearDiskLimit,
  near_memory_limit: (subject, nodes) => ({title: t('findings.nodeNearMemory', subject), text: t('findings.oldestMessagesOffline'),
    ...memoryPage(nodes)}),
  memory_full: ofFullMemory,
  uses_reserve: (subject, nodes, worst) => ({title: t('findings.nodeUsesReserve', subject), text: outlook(worst, t('findings.startOrAddNode'))}),
  needs_reserve: (subject, nodes, worst) => ({title: t('findings.nodeNeedsReserve', subject), text: outlook(worst, t('findings.addMemoryOrNode'))}),
  publishes_rejected: (subject, nodes, {cause}) => ({title: t('memory.rejected', subject), text: html`<code>${cause}</code>`, ...memoryPage(nodes)}),
  silent_consumers: (subject, nodes) => ({title: t('memory.silent', subject), text: nodes.flatMap((node) => node.memoryUsage.silentClientIds)
    .map((id, i) => html`${i > 0 && t('findings.separator')}<${ClientLink} id=${id} />`)}),
  messages_withheld: ({n}) => ({title: t('findings.withheld', {n}), text: t('findings.withheldAdvice'),
    link: t('configuration.settings'), href: address('configuration', {search: 'access.'})}),
  messages_dropped: ({n}, nodes, {cause}) => ofDrops(n, cause),
  messages_evicted: ({n}, nodes) => ({...ofDrops(n, 'absent_session'),
    title: t('findings.evicted', {n, time: duration(Math.min(...nodes.map((node) => node.evictions?.ageSeconds ?? 0)))})}),
  clients_without_tenant: (subject) => ({title: t('tenants.fallback', subject), text: t('tenants.fallbackAdvice'),
    link: t('configuration.settings'), href: address('configuration', {search: 'tenancy'})}),
};

/**
 * @param {{key: string, kind: string, groups: string[][]}[]} differences those of GET /api/v1/nodes
 * @returns {object[]} one finding for all of them, or nothing
 */
function ofDifferences(differences) {
  const byGroups = new Map();
  for (const {key, kind, groups} of differences) {
    const nodes = groups.map(listed).join(' ≠ ');
    byGroups.set(nodes, [...(byGroups.get(nodes) ?? []), kind === 'content' ? t('findings.contentOf', {key}) : key]);
  }
  const text = [...byGroups].map(([nodes, keys]) => t('findings.keysDiffer', {keys: listed(keys), nodes})).join(' ');
  return differences.length === 0 ? [] : [{key: `files ${JSON.stringify(differences)}`, kind: 'warning',
    title: t('findings.filesDiffer'), text: `${text} ${t('findings.filesDifferAdvice')}`}];
}

/** Returns whether a difference is in a plugin's presence or build, as opposed to one of its settings. */
function isPlugin({key}) {
  return /^plugins\.[^.]+$/.test(key);
}

function ofPlugin(difference) {
  const name = difference.key.split('.')[1];
  return {key: `plugin ${JSON.stringify(difference)}`, kind: 'warning',
    title: difference.kind === 'presence' ? t('findings.pluginMissing', {name}) : t('findings.pluginDiffers', {name}),
    text: t('findings.pluginAdvice', {nodes: difference.groups.map(listed).join(' ≠ ')})};
}

function ofRivals(event) {
  return {
    key: `rivals ${event.clientId}`,
    kind: 'warning',
    title: t('findings.severalDevicesUse', {id: html`<${Said} text=${event.clientId} max=${60} />`}),
    text: t('findings.eachNewConnection'),
    link: t('findings.whatToDo'),
    href: address('client', {id: event.clientId}),
  };
}

/** Identifies a client across nodes and attempts, each of which has another port. */
function clientOf(refusal) {
  return refusal.clientId || refusal.user || (refusal.address ?? '').replace(/:\d+$/, '');
}

/** Refusals of one reason are one finding, which counts each client once. */
function ofRefusals(refusals) {
  const lately = refusals.filter((one) => Date.now() - new Date(one.at).getTime() < LATELY_MILLIS);
  const rivals = new Map(lately.filter((one) => one.event === 'takenOver').map((one) => [one.clientId, one]));
  const reasons = new Map();
  for (const one of lately) {
    if (one.event !== 'takenOver') {
      const key = `${one.event} ${one.reason} ${one.messageId}`;
      reasons.set(key, [...(reasons.get(key) ?? []), one]);
    }
  }
  return [...[...rivals.values()].slice(0, RIVALS_MAX).map(ofRivals), ...[...reasons].map(([key, all]) => {
    const values = {n: new Set(all.map(clientOf)).size, why: why(all[0])};
    const several = lately.length < REFUSALS_MAX ? t('findings.refusedClients', values) : t('findings.refusedClientsAtLeast', values);
    return {
      key,
      kind: 'warning',
      title: values.n === 1 ? html`<${Said} text=${clientOf(all[0])} max=${60} />: ${values.why}` : several,
      link: t('findings.whatToDo'),
      href: address('refusals'),
    };
  })];
}

/** Returns the rows for findings of the same kind and cause. */
function rowsOf(same, cluster) {
  const [worst] = same;
  const names = same.map((finding) => finding.subject);
  const row = (finding, subject, texts) => ({key: `${finding.kind} ${finding.cause} ${subject}`,
    kind: finding.severity === 'critical' ? 'bad' : 'warning', ...texts});
  if (worst.kind in NODE_TEXTS) {
    const subject = {name: listed(names), count: names.length, n: same.reduce((sum, finding) => sum + finding.count, 0)};
    return [row(worst, names, NODE_TEXTS[worst.kind](subject, cluster.nodes.filter((node) => names.includes(node.name)), worst))];
  }
  if (worst.kind === 'configuration_differs') {
    return [...cluster.differences.filter(isPlugin).map(ofPlugin), ...ofDifferences(cluster.differences.filter((each) => !isPlugin(each)))];
  }
  if (worst.kind === 'quorum_lost') {
    const n = cluster.nodes.filter((node) => node.state === 'ready').length;
    return [row(worst, '', {title: t('findings.clusterNoQuorum'), text: t('findings.readyNodesRequired', {n, needed: cluster.nodesNeeded})})];
  }
  return same.map((finding) => row(finding, finding.subject, COMPONENT_TEXTS[finding.kind]?.(finding) ?? {title: finding.message, text: finding.remedy}));
}

export function findings(cluster, refusals) {
  const groups = new Map();
  for (const finding of cluster.findings ?? []) {
    const key = `${finding.kind} ${finding.cause}`;
    groups.set(key, [...(groups.get(key) ?? []), finding]);
  }
  return [...[...groups.values()].flatMap((same) => rowsOf(same, cluster)), ...ofRefusals(refusals)];
}
