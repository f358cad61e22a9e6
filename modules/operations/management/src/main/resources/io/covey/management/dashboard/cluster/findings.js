// What is wrong, in words, the worst first.
import {bytes, duration, percent, t} from '../i18n/text.js';
import {ClientLink, Said, address} from '../common/parts.js';
import {html} from '../common/page.js';
import {why} from '../clients/reasons.js';
import {ofDrops} from './drop-findings.js';
import {ofMemory} from './memory.js';

const LATELY_MILLIS = 15 * 60_000;
export const REFUSALS_MAX = 100;
const RIVALS_MAX = 3;
const NAMES_MAX = 5;
const FULL = 0.9;
const DISK_WARNING = 0.7;

/** Lists the first few of some names, and counts the others. */
function listed(names) {
  const first = names.slice(0, NAMES_MAX).join(t('findings.separator'));
  return names.length > NAMES_MAX ? t('findings.andMore', {names: first, n: names.length - NAMES_MAX}) : first;
}

/**
 * Reports a problem once for all nodes that have it.
 * @param {(subject: {name: string, count: number}, affected: object[]) => object} describe returns the finding without its key
 * @returns {object[]} the finding, or nothing
 */
function once(key, affected, describe) {
  const names = affected.map((node) => node.name);
  return names.length === 0 ? [] : [{key: `${key} ${names}`, ...describe({name: listed(names), count: names.length}, affected)}];
}

function total(nodes, value) {
  return nodes.reduce((all, node) => all + value(node), 0);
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
  return {kind: share > FULL ? 'bad' : 'warning', title: t('findings.nodeNearDiskLimit', {...subject, share: percent(share)}),
    text: html`${forecast} ${t('findings.atDiskLimit')} ${t('findings.largestQueues')} ${largest.map(largeQueue)}`,
    link: t('findings.clientsQueuedMessages'), href: address('clients', {queued: 'true'})};
}

/**
 * @param {{name: string, queuesOnDisk?: {bytes: number, bytesMax: number, secondsUntilFull?: number, missingMessages: number,
 *     warningBytes?: number, stalledPartitions: number, largest: {name: string, shared: boolean, bytes: number}[]}}[]} nodes those of GET /api/v1/nodes
 * @returns {object[]} the findings about their queues on disk
 */
function ofDisk(nodes) {
  const where = (test) => nodes.filter((node) => node.queuesOnDisk && test(node.queuesOnDisk));
  return [
    ...once('disk', where((disk) => disk.bytes >= (disk.warningBytes ?? disk.bytesMax * DISK_WARNING)), nearDiskLimit),
    ...once('stalled', where((disk) => disk.stalledPartitions > 0), (subject, affected) => ({kind: 'bad',
      title: t('findings.nodeCopyStalled', {...subject, n: total(affected, (node) => node.queuesOnDisk.stalledPartitions)}),
      text: t('findings.startNodesCheckDisk')})),
    ...once('copy', where((disk) => disk.stalledPartitions === 0 && disk.missingMessages > 0), (subject, affected) => ({kind: 'warning',
      title: t('findings.nodeCopying', {...subject, n: total(affected, (node) => node.queuesOnDisk.missingMessages)}),
      text: t('findings.doNotStop')})),
  ];
}

/**
 * @param {{name: string, partitionsAtRisk: number, quorumAtRisk: boolean}} zone an entry of the zones of GET /api/v1/nodes
 * @returns {object[]} the findings about what its loss would cost
 */
function ofZone(zone) {
  const name = html`<${Said} text=${zone.name} />`;
  const found = [];
  if (zone.partitionsAtRisk > 0) {
    found.push({key: `zone data ${zone.name}`, kind: 'warning', title: t('findings.zoneHoldsAllReplicas', {name, n: zone.partitionsAtRisk}),
      text: t('findings.zoneDataAdvice')});
  }
  if (zone.quorumAtRisk) {
    found.push({key: `zone quorum ${zone.name}`, kind: 'warning', title: t('findings.zoneHoldsQuorum', {name}),
      text: t('findings.zoneQuorumAdvice')});
  }
  return found;
}

/**
 * @param {{name: string, memoryBytes: number, memoryBytesMax: number,
 *     failoverMemory?: {neededBytes: number, reserveBytes: number, reserveBytesMax: number}}[]} nodes those of GET /api/v1/nodes
 * @returns {object[]} the findings about their memory for a failover
 */
function ofFailoverMemory(nodes) {
  const inUse = (node) => node.failoverMemory.reserveBytes > 0 && node.memoryBytes > node.memoryBytesMax;
  const excess = (node) => (inUse(node) ? node.memoryBytes : node.failoverMemory.neededBytes) - node.memoryBytesMax;
  const over = nodes.filter((node) => node.failoverMemory && excess(node) > 0);
  const outlook = (affected, advice) => affected.some((node) => excess(node) > node.failoverMemory.reserveBytesMax)
    ? {kind: 'bad', text: `${t('findings.reserveTooSmall')} ${advice}`}
    : {kind: 'warning', text: `${t('findings.reserveSuffices')} ${advice}`};
  return [
    ...once('reserve', over.filter(inUse), (subject, affected) => ({title: t('findings.nodeUsesReserve', subject),
      ...outlook(affected, t('findings.startOrAddNode'))})),
    ...once('failover', over.filter((node) => !inUse(node)), (subject, affected) => ({title: t('findings.nodeNeedsReserve', subject),
      ...outlook(affected, t('findings.addMemoryOrNode'))})),
  ];
}

function ofNodes(nodes) {
  const inState = (state) => nodes.filter((node) => node.state === state);
  const nearMemoryLimit = nodes.filter((node) => node.memoryBytesMax > 0 && !node.memoryUsage?.kinds.some((kind) => kind.rejected)
    && (node.memoryBytes - (node.failoverMemory?.reserveBytes ?? 0)) / node.memoryBytesMax > FULL);
  return [
    ...once('gone', inState('gone'), (subject) => ({kind: 'bad', title: t('findings.nodeDown', subject),
      text: t('findings.stillCountsToward')})),
    ...once('not ready', inState('notReady'), (subject, affected) => ({kind: 'bad', title: t('findings.nodeNotReady', subject),
      text: [...new Set(affected.flatMap((node) => node.reasons))].join('; ')})),
    ...once('draining', inState('draining'), (subject) => ({kind: 'warning', title: t('findings.nodeDraining', subject),
      text: t('findings.stopOnceClients')})),
    ...once('moving', nodes.filter((node) => node.partitionsMoving > 0), (subject, affected) => ({kind: 'warning',
      title: t('findings.nodeUnderReplicated', {...subject, n: total(affected, (node) => node.partitionsMoving)}),
      text: t('findings.doNotStop')})),
    ...once('memory', nearMemoryLimit, (subject) => ({kind: 'bad', title: t('findings.nodeNearMemory', subject),
      text: t('findings.oldestMessagesOffline'), link: t('memory.title'), href: address('node', {id: nearMemoryLimit[0].name})})),
  ];
}

/**
 * @param {{name: string, connected: boolean, state: string, problem?: string, dropped: number, droppedRecently?: boolean,
 *     deadLetters?: number}} bridge an entry of GET /api/v1/bridges
 * @returns {object[]} its findings
 */
function ofBridge(bridge) {
  const name = html`<${Said} text=${bridge.name} />`;
  const page = {link: t('common.bridges'), href: address('bridges')};
  const found = [];
  if (!bridge.connected) {
    found.push({key: `bridge down ${bridge.name}`, kind: 'bad', title: t('findings.bridgeNotConnected', {name}), text: bridge.state, ...page});
  } else if (bridge.problem) {
    found.push({key: `bridge problem ${bridge.name}`, kind: 'warning', title: t('findings.bridgeDegraded', {name}), text: bridge.problem, ...page});
  }
  if (bridge.droppedRecently) {
    found.push({key: `bridge drops ${bridge.name}`, kind: 'bad', title: t('findings.bridgeDroppedMessages', {name}),
      text: t('findings.logNamesMessages'), ...page});
  }
  if (bridge.deadLetters > 0) {
    found.push({key: `bridge dead letters ${bridge.name}`, kind: 'warning',
      title: t('findings.bridgeMessagesDead', {name, n: bridge.deadLetters}),
      link: t('common.deadLetters'), href: address('client', {id: `$bridge/${bridge.name}/dead-letters`})});
  }
  return found;
}

/**
 * @param {{name: string, state: string, problem: string, deadLetters: number, notConfiguredOn: string[],
 *     warnings: string[], deadLettersFull: boolean}} sink an entry of GET /api/v1/sinks
 * @returns {object[]} its findings
 */
function ofSink(sink) {
  const name = html`<${Said} text=${sink.name} />`;
  const page = {link: t('findings.whatToDo'), href: address('sinks', {id: sink.name})};
  const found = [];
  if (sink.state === 'full') {
    found.push({key: `sink full ${sink.name}`, kind: 'bad', title: t('findings.sinkFull', {name}), text: t('findings.sinkRejects'), ...page});
  }
  if (sink.problem) {
    found.push({key: `sink problem ${sink.name}`, kind: 'bad', title: t('findings.sinkCannotDeliver', {name}),
      text: html`<${Said} text=${sink.problem} />`, ...page});
  }
  if (sink.notConfiguredOn.length > 0) {
    found.push({key: `sink nodes ${sink.name}`, kind: 'warning', title: t('findings.sinkPartlyConfigured', {name}),
      text: t('sinks.notConfiguredOn', {nodes: sink.notConfiguredOn.join(', ')}), ...page});
  }
  if (sink.warnings.length > 0) {
    found.push({key: `sink warning ${sink.name}`, kind: 'warning', title: t('findings.sinkMisconfigured', {name}),
      text: html`<${Said} text=${sink.warnings[0]} />`, ...page});
  }
  if (sink.deadLetters > 0) {
    found.push({key: `sink dead letters ${sink.name}`, kind: sink.deadLettersFull ? 'bad' : 'warning',
      text: sink.deadLettersFull ? t('sinks.deadLettersFull') : undefined,
      title: t('findings.sinkDeadLetters', {name, n: sink.deadLetters}), ...page, link: t('common.deadLetters')});
  }
  return found;
}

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

export function findings(nodes, refusals, bridges, sinks, validations) {
  const found = [...ofNodes(nodes.nodes), ...ofDisk(nodes.nodes), ...ofFailoverMemory(nodes.nodes), ...ofDrops(nodes.nodes, validations),
    ...nodes.nodes.flatMap(ofMemory), ...bridges.flatMap(ofBridge), ...sinks.flatMap(ofSink),
    ...(nodes.zones ?? []).flatMap(ofZone), ...nodes.differences.filter(isPlugin).map(ofPlugin),
    ...ofDifferences(nodes.differences.filter((difference) => !isPlugin(difference)))];
  const ready = nodes.nodes.filter((node) => node.state === 'ready').length;
  if (nodes.quorumLost) {
    found.unshift({key: 'few', kind: 'bad', title: t('findings.clusterNoQuorum'),
      text: t('findings.readyNodesRequired', {n: ready, needed: nodes.nodesNeeded})});
  }
  return [...found, ...ofRefusals(refusals)].sort((one, other) => (one.kind === 'bad' ? 0 : 1) - (other.kind === 'bad' ? 0 : 1));
}
