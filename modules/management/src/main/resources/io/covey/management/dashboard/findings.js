// What is wrong, in words, the worst first.
import {bytes, duration, number, percent, t} from './text.js';
import {ClientLink, Said, address} from './parts.js';
import {html} from './page.js';
import {why} from './reasons.js';

const LATELY_MILLIS = 15 * 60_000;
const RIVALS_MAX = 3;
const FULL = 0.9;
const DISK_WARNING = 0.7;

/**
 * @param {{name: string, shared: boolean, bytes: number}} queue one of a node's largest queues
 * @returns {object} its list item
 */
function largeQueue(queue) {
  const name = queue.shared ? html`<${Said} text=${queue.name} />` : html`<${ClientLink} id=${queue.name} />`;
  return html`<li>${name} (${bytes(queue.bytes)})</li>`;
}

/**
 * @param {{name: string, queuesOnDisk?: {bytes: number, bytesMax: number, secondsUntilFull?: number, missingMessages: number,
 *     stalledPartitions: number, largest: {name: string, shared: boolean, bytes: number}[]}}} node an entry of GET /api/v1/nodes
 * @returns {object[]} the findings about its queues on disk
 */
function ofDisk(node) {
  const disk = node.queuesOnDisk;
  if (!disk) {
    return [];
  }
  const name = html`<${Said} text=${node.name} />`;
  const found = [];
  const share = disk.bytes / disk.bytesMax;
  if (share >= DISK_WARNING) {
    const forecast = disk.secondsUntilFull ? t('findings.fullIn', {time: duration(disk.secondsUntilFull)}) : '';
    found.push({key: `disk ${node.name}`, kind: share > FULL ? 'bad' : 'warning',
      title: t('findings.nodeNearDiskLimit', {name, share: percent(share)}),
      text: html`${forecast} ${t('findings.atDiskLimit')} ${t('findings.largestQueues')}<ul>${disk.largest.map(largeQueue)}</ul>`,
      link: t('findings.clientsQueuedMessages'), href: address('clients', {queued: 'true'})});
  }
  if (disk.stalledPartitions > 0) {
    found.push({key: `copy ${node.name}`, kind: 'bad', title: t('findings.nodeCopyStalled', {name, n: disk.stalledPartitions}),
      text: t('findings.startNodesCheckDisk')});
  } else if (disk.missingMessages > 0) {
    found.push({key: `copy ${node.name}`, kind: 'warning', title: t('findings.nodeCopying', {name, n: disk.missingMessages}),
      text: t('findings.doNotStop')});
  }
  return found;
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

function ofNode(node) {
  const name = html`<${Said} text=${node.name} />`;
  const found = [];
  if (node.state === 'gone') {
    found.push({key: `gone ${node.name}`, kind: 'bad', title: t('findings.nodeDown', {name}),
      text: t('findings.stillCountsToward')});
  } else if (node.state === 'notReady') {
    found.push({key: `not ready ${node.name}`, kind: 'bad', title: t('findings.nodeNotReady', {name}), text: node.reasons.join('; ')});
  } else if (node.state === 'draining') {
    found.push({key: `draining ${node.name}`, kind: 'warning', title: t('findings.nodeDraining', {name}), text: t('findings.stopOnceClients')});
  }
  if (node.partitionsMoving > 0) {
    found.push({key: `moving ${node.name}`, kind: 'warning', title: t('findings.nodeUnderReplicated', {n: node.partitionsMoving, name}),
      text: t('findings.doNotStop')});
  }
  if (node.memoryBytesMax > 0 && node.memoryBytes / node.memoryBytesMax > FULL) {
    found.push({key: `memory ${node.name}`, kind: 'bad', title: t('findings.nodeNearMemory', {name}),
      text: t('findings.oldestMessagesOffline'), link: t('findings.clientsQueuedMessages'), href: address('clients', {queued: 'true'})});
  }
  return found;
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
 * @param {{name: string, state: string, problem: string, deadLetters: number, notConfiguredOn: string[]}} sink an entry of
 *     GET /api/v1/sinks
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
  if (sink.deadLetters > 0) {
    found.push({key: `sink dead letters ${sink.name}`, kind: 'warning',
      title: t('findings.sinkDeadLetters', {name, n: sink.deadLetters}), ...page, link: t('common.deadLetters')});
  }
  return found;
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

/** Refusals of one reason are one finding. */
function ofRefusals(refusals) {
  const lately = refusals.filter((one) => Date.now() - new Date(one.at).getTime() < LATELY_MILLIS);
  const rivals = lately.filter((one) => one.event === 'takenOver');
  const reasons = new Map();
  for (const one of lately) {
    if (one.event !== 'takenOver') {
      const key = `${one.event} ${one.reason}`;
      reasons.set(key, [...(reasons.get(key) ?? []), one]);
    }
  }
  return [...rivals.slice(0, RIVALS_MAX).map(ofRivals), ...[...reasons].map(([key, all]) => {
    const first = all[0];
    const who = html`<${Said} text=${first.clientId || first.user || first.address} />`;
    return {
      key,
      kind: 'warning',
      title: all.length === 1 ? html`${who}: ${why(first)}` : t('findings.refusedClients', {n: all.length, why: why(first)}),
      link: t('findings.whatToDo'),
      href: address('refusals'),
    };
  })];
}

export function findings(nodes, refusals, bridges, sinks) {
  const found = [...nodes.nodes.flatMap(ofNode), ...nodes.nodes.flatMap(ofDisk), ...bridges.flatMap(ofBridge), ...sinks.flatMap(ofSink),
    ...(nodes.zones ?? []).flatMap(ofZone)];
  const ready = nodes.nodes.filter((node) => node.state === 'ready').length;
  if (ready < nodes.nodesNeeded) {
    found.unshift({key: 'few', kind: 'bad', title: t('findings.clusterNoQuorum'),
      text: t('findings.readyNodesRequired', {n: ready, needed: nodes.nodesNeeded})});
  }
  const dropped = nodes.nodes.reduce((all, node) => all + (node.droppedPerSecond ?? 0), 0);
  if (dropped > 0) {
    found.push({key: 'dropped', kind: 'warning', title: t('findings.messagesPerSecond', {rate: number(dropped)}),
      text: t('findings.dropCauses'), link: t('findings.clientsDroppedMessages'), href: address('clients', {dropped: 'true'})});
  }
  return [...found, ...ofRefusals(refusals)].sort((one, other) => (one.kind === 'bad' ? 0 : 1) - (other.kind === 'bad' ? 0 : 1));
}
