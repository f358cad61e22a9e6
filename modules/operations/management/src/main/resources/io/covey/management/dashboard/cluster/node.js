// The details of one node.
import {html} from '../common/page.js';
import {useAnswer} from '../common/api.js';
import {bytes, duration, number, percent, t} from '../i18n/text.js';
import {Answered, Badge, Card, Notice, Said, Title, address} from '../common/parts.js';
import {PendingRestarts} from '../common/effect.js';
import {Facts} from '../common/controls.js';
import {ListenerCards} from './listeners.js';
import {MemoryCard} from './memory.js';
import {STATES} from './overview.js';
import {Plugins} from './plugins.js';

/**
 * @typedef {{name: string, state: keyof typeof STATES, reasons: string[], version?: string, commit: string, zone: string,
 *     memoryUsage?: import('./memory.js').Usage, queuesOnDisk?: {bytes: number, bytesMax: number}} & Record<Count, number>} Node
 * @typedef {'uptimeSeconds' | 'processorLoad' | 'heapBytes' | 'heapBytesMax' | 'memoryBytes' | 'memoryBytesMax' | 'connections'
 *     | 'receivedPerSecond' | 'sentPerSecond' | 'partitions' | 'partitionsMoving' | 'sessions' | 'subscriptions'
 *     | 'queueMessages' | 'retainedMessages'} Count
 */

const REFRESH_SECONDS = 5;

/**
 * @param {number} used
 * @param {number} max
 */
function usage(used, max) {
  return t('overview.usedOfMax', {used: bytes(used), max: bytes(max)});
}

/** @param {{node: Node}} properties */
function Details({node}) {
  return html`<${PendingRestarts} nodes=${[node]} /><div class="cards">
    <${Card} title=${t('node.process')}><${Facts} facts=${[
      [t('overview.version'), `${node.version} (${node.commit})`],
      [t('overview.zone'), node.zone],
      [t('overview.uptime'), duration(node.uptimeSeconds)],
      [t('overview.cpu'), percent(node.processorLoad ?? 0)],
      [t('overview.heap'), usage(node.heapBytes, node.heapBytesMax)],
      [t('overview.connections'), number(node.connections)],
      [t('overview.incomingRate'), number(node.receivedPerSecond ?? 0)],
      [t('overview.outgoingRate'), number(node.sentPerSecond ?? 0)],
    ]} /><//>
    <${Card} title=${t('node.data')}><${Facts} facts=${[
      [t('node.partitions'), number(node.partitions)],
      [t('node.underReplicated'), number(node.partitionsMoving)],
      [t('node.sessions'), number(node.sessions)],
      [t('common.subscriptions'), number(node.subscriptions)],
      [t('overview.queuedMessages'), number(node.queueMessages)],
      [t('common.retainedMessages'), number(node.retainedMessages)],
      [t('overview.sessionMemory'), usage(node.memoryBytes, node.memoryBytesMax)],
      [t('overview.queuesOnDisk'), node.queuesOnDisk && usage(node.queuesOnDisk.bytes, node.queuesOnDisk.bytesMax)],
    ]} /><//></div>
    ${node.memoryUsage && html`<${MemoryCard} usage=${node.memoryUsage} />`}
    <${Plugins} nodes=${[node]} />
    <${ListenerCards} node=${node.name} />`;
}

/** @param {{parameters: {id?: string}, me: {node: string}}} properties */
export function NodeDetails({parameters, me}) {
  const name = parameters.id ?? me.node;
  const found = useAnswer('nodes', REFRESH_SECONDS);
  /** @param {{nodes: Node[]}} response */
  function show(response) {
    const node = response.nodes.find((each) => each.name === name);
    if (!node) {
      return html`<${Notice} kind="warning" title=${t('node.unknown')} />`;
    }
    const [kind, state] = STATES[node.state] ?? ['', node.state];
    return html`<div class="row"><${Badge} kind=${kind}>${state}<//>
        ${node.version && html`<a href=${address('configuration', {node: name})}>${t('common.configuration')}</a>`}</div>
      ${node.reasons.map((reason) => html`<${Notice} kind="warning"><${Said} text=${reason} whole /><//>`)}
      ${node.version && html`<${Details} node=${node} />`}`;
  }
  return html`<${Title} text=${t('node.title', {name})} /><${Answered} from=${found}>${show}<//>`;
}
