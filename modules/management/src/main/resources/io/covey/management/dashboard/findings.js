// What is wrong, in words, the worst first.
import {number, t} from './text.js';
import {Said, address} from './parts.js';
import {html} from './page.js';
import {why} from './reasons.js';

const LATELY_MILLIS = 15 * 60_000;
const RIVALS_MAX = 3;
const FULL = 0.9;

function ofNode(node) {
  const name = html`<${Said} text=${node.name} />`;
  const found = [];
  if (node.state === 'gone') {
    found.push({key: `gone ${node.name}`, kind: 'bad', title: t('The node {name} is gone', {name}),
      text: t('The cluster counts on it. Start it again, or take it out of cluster.members for good.')});
  } else if (node.state === 'notReady') {
    found.push({key: `not ready ${node.name}`, kind: 'bad', title: t('The node {name} does not serve clients', {name}), text: node.reasons.join('; ')});
  } else if (node.state === 'draining') {
    found.push({key: `draining ${node.name}`, kind: 'warning', title: t('The node {name} is being emptied', {name}), text: t('It can be stopped when its clients and data have moved.')});
  }
  if (node.partitionsMoving > 0) {
    found.push({key: `moving ${node.name}`, kind: 'warning', title: t('{n} {n|part|parts} of the sessions at {name} lack an up-to-date copy', {n: node.partitionsMoving, name}),
      text: t('They are being copied. Stop no other node until that is done.')});
  }
  if (node.memoryBytesMax > 0 && node.memoryBytes / node.memoryBytesMax > FULL) {
    found.push({key: `memory ${node.name}`, kind: 'bad', title: t('The memory for queues at {name} is almost full', {name}),
      text: t('Soon the oldest messages of absent clients give way.'), link: t('Clients with a queue'), href: address('clients', {queued: 'true'})});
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
  const page = {link: t('Bridges'), href: address('bridges')};
  const found = [];
  if (!bridge.connected) {
    found.push({key: `bridge down ${bridge.name}`, kind: 'bad', title: t('The bridge {name} is not connected', {name}), text: bridge.state, ...page});
  } else if (bridge.problem) {
    found.push({key: `bridge problem ${bridge.name}`, kind: 'warning', title: t('The bridge {name} is degraded', {name}), text: bridge.problem, ...page});
  }
  if (bridge.droppedRecently) {
    found.push({key: `bridge drops ${bridge.name}`, kind: 'bad', title: t('The bridge {name} has dropped messages', {name}),
      text: t('The log names the messages or the limit.'), ...page});
  }
  if (bridge.deadLetters > 0) {
    found.push({key: `bridge dead letters ${bridge.name}`, kind: 'warning',
      title: t('The bridge {name} has {n} {n|message|messages} in its dead-letter queue', {name, n: bridge.deadLetters}),
      link: t('Dead letters'), href: address('client', {id: `$bridge/${bridge.name}/dead-letters`})});
  }
  return found;
}

function ofRivals(event) {
  return {
    key: `rivals ${event.clientId}`,
    kind: 'warning',
    title: t('Several devices use the client id {id}', {id: html`<${Said} text=${event.clientId} max=${60} />`}),
    text: t('Each one that connects throws out the one before.'),
    link: t('What to do'),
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
      title: all.length === 1 ? html`${who}: ${why(first)}` : t('{n} clients: {why}', {n: all.length, why: why(first)}),
      link: t('What to do'),
      href: address('refusals'),
    };
  })];
}

export function findings(nodes, refusals, bridges) {
  const found = [...nodes.nodes.flatMap(ofNode), ...bridges.flatMap(ofBridge)];
  const ready = nodes.nodes.filter((node) => node.state === 'ready').length;
  if (ready < nodes.nodesNeeded) {
    found.unshift({key: 'few', kind: 'bad', title: t('Too few nodes are there to serve clients'),
      text: t('{n} of at least {needed} are ready.', {n: ready, needed: nodes.nodesNeeded})});
  }
  const dropped = nodes.nodes.reduce((all, node) => all + (node.droppedPerSecond ?? 0), 0);
  if (dropped > 0) {
    found.push({key: 'dropped', kind: 'warning', title: t('{rate} messages per second are being dropped', {rate: number(dropped)}),
      text: t('Queues are full, or clients do not read.'), link: t('Clients that lost messages'), href: address('clients', {dropped: 'true'})});
  }
  return [...found, ...ofRefusals(refusals)].sort((one, other) => (one.kind === 'bad' ? 0 : 1) - (other.kind === 'bad' ? 0 : 1));
}
