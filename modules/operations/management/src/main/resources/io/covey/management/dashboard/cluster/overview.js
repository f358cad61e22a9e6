// The first page: what is wrong, in words; how much there is to do; each node.
import {html} from '../common/page.js';
import {useMemo, useRef, useState} from '../lib/hooks.js';
import {useAnswer} from '../common/api.js';
import {bytes, duration, naturally, number, percent, t} from '../i18n/text.js';
import {Answered, Badge, Card, Failure, Notice, Said, Table, Title, address} from '../common/parts.js';
import {FindingList} from './finding-list.js';
import {REFUSALS_MAX, findings} from './findings.js';
import {PendingRestarts} from '../common/effect.js';
import {Plot} from '../common/plot.js';
import {useHistory} from './history.js';
import {KINDS} from './memory.js';
import {Plugins} from './plugins.js';
import {Rebalance} from './rebalance.js';

const NODES_SECONDS = 5;
const REFUSALS_SECONDS = 15;

const PERIODS = [
  [15, t('overview.minutes', {n: 15})],
  [60, t('overview.hours', {n: 1})],
  [360, t('overview.hours', {n: 6})],
  [1440, t('overview.hours', {n: 24})],
  [10_080, t('overview.days', {n: 7})],
];

export const STATES = {
  ready: ['good', t('overview.ready')],
  notReady: ['bad', t('overview.notReady')],
  draining: ['warning', t('overview.draining')],
  gone: ['bad', t('overview.down')],
  unknown: ['', t('overview.unknown')],
};

function sum(nodes, name) {
  return nodes.reduce((all, node) => all + (node[name] ?? 0), 0);
}

function Figure({name, value, href}) {
  return html`<div class="figure"><b>${value}</b><span>${href ? html`<a href=${href}>${name}</a>` : name}</span></div>`;
}

/** Refused clients are listed with the findings, but are no part of the verdict. Only a current response has a verdict. */
function Findings({nodes, isStale}) {
  const refusals = useAnswer(`refusals?limit=${REFUSALS_MAX}`, REFUSALS_SECONDS);
  return html`${isStale && html`<${Notice} kind="warning" title=${t('overview.healthUnknown')} />`}
    ${!isStale && nodes.findings.length === 0 && html`<${Notice} kind="good" title=${t('overview.clusterHealthy')}>
      ${t('overview.healthyDetail', {n: nodes.nodes.filter((node) => node.state === 'ready').length, all: nodes.nodes.length})}<//>`}
    <${FindingList} findings=${findings(nodes, refusals.answer?.refusals ?? [])} isComplete=${!isStale && Boolean(refusals.answer)} />`;
}

function Charts({history, chosen}) {
  const plots = useMemo(() => {
    const shown = history.nodes.has(chosen) ? [chosen] : [...history.nodes.keys()];
    const each = (name) => shown.map((node) => ({label: node, values: history.nodes.get(node)[name]}));
    const total = (name) => history.times.map((_, i) => {
      const values = shown.map((node) => history.nodes.get(node)[name]?.[i] ?? null).filter((value) => value !== null);
      return values.length > 0 ? values.reduce((one, other) => one + other) : null;
    });
    return [
      [t('overview.messagesPerSecond'), [
        {label: t('overview.received'), values: total('receivedPerSecond')},
        {label: t('overview.sent'), values: total('sentPerSecond')},
        {label: t('overview.dropped'), values: total('droppedPerSecond')},
      ], number],
      [t('overview.connections'), each('connections'), number],
      [t('overview.publishAcknowledgementLatency'), each('acknowledgeMillisP99'), (value) => `${number(value)} ms`],
      [t('overview.queuedMessages'), each('queueMessages'), number],
      [t('memory.title'), Object.entries(KINDS).map(([kind, label]) => ({label, values: total(`memory.${kind}`)})), bytes, true],
    ];
  }, [history, chosen]);
  return html`<div class="cards">${plots.map(([title, series, show, stacked]) => html`
    <${Card} key=${title} title=${title}><${Plot} label=${title} times=${history.times} series=${series} show=${show} stacked=${stacked} /><//>`)}</div>`;
}

function Plots() {
  const [minutes, setMinutes] = useState(PERIODS[0][0]);
  const [chosen, choose] = useState('');
  const {history, failure, reload} = useHistory(minutes);
  // The previous period stays until the next has loaded, so that the page does not jump.
  const last = useRef(null);
  last.current = history ?? last.current;
  const names = [...(last.current?.nodes.keys() ?? [])];
  return html`
    <div class="chart-controls">
      <div class="periods" role="group" aria-label=${t('overview.period')}>${PERIODS.map(([length, label]) => html`
        <button type="button" class="small" aria-pressed=${length === minutes} onClick=${() => setMinutes(length)}>${label}</button>`)}</div>
      ${names.length > 1 && html`<select aria-label=${t('overview.charts')} value=${names.includes(chosen) ? chosen : ''} onChange=${(event) => choose(event.target.value)}>
        <option value="">${t('overview.allNodes')}</option>${names.map((name) => html`<option value=${name}>${name}</option>`)}
      </select>`}
    </div>
    ${failure && html`<${Failure} failure=${failure} again=${reload} />`}
    ${last.current && (history || !failure) && html`<${Charts} history=${last.current} chosen=${chosen} />`}`;
}

function Nodes({nodes, mayChange}) {
  const columns = [
    [t('common.node'), (node) => html`<a href=${address('node', {id: node.name})}><b><${Said} text=${node.name} /></b></a>`, 'words'],
    [t('common.state'), (node) => html`<${Badge} kind=${(STATES[node.state] ?? ['', ''])[0]}>${(STATES[node.state] ?? ['', node.state])[1]}<//>`],
    ...(nodes.some((node) => node.zone) ? [[t('overview.zone'), (node) => node.zone || '–']] : []),
    [t('overview.version'), (node) => node.version ?? '–'],
    [t('overview.uptime'), (node) => node.uptimeSeconds === undefined ? '–' : duration(node.uptimeSeconds)],
    [t('overview.connections'), (node) => node.connections === undefined ? '–' : number(node.connections), 'number'],
    [t('overview.cpu'), (node) => node.processorLoad === undefined ? '–' : percent(node.processorLoad), 'number'],
    [t('overview.heap'), (node) => node.heapBytes === undefined ? '–' : t('overview.usedOfMax', {used: bytes(node.heapBytes), max: bytes(node.heapBytesMax)}), 'number'],
    [t('overview.sessionMemory'), (node) => node.memoryBytes === undefined ? '–' : t('overview.usedOfMax', {used: bytes(node.memoryBytes), max: bytes(node.memoryBytesMax)}), 'number'],
    [t('overview.queuesOnDisk'), ({queuesOnDisk: disk}) => disk ? t('overview.usedOfMax', {used: bytes(disk.bytes), max: bytes(disk.bytesMax)}) : '–', 'number'],
  ];
  return html`<${Card} title=${t('overview.nodes')} actions=${mayChange && nodes.length > 1 && html`<${Rebalance} />`} className="node-summary"><${Table} label=${t('overview.nodes')} columns=${columns} rows=${naturally(nodes, (node) => node.name)} keyOf=${(node) => node.name} /><//>`;
}

export function Overview({mayChange}) {
  const nodes = useAnswer('nodes', NODES_SECONDS);
  return html`<${Title} text=${t('common.overview')} />
    <${Answered} from=${nodes}>${(answer) => html`
      <div class="figures">
        <${Figure} name=${t('overview.connections')} value=${number(sum(answer.nodes, 'connections'))} href=${address('clients', {state: 'connected'})} />
        <${Figure} name=${t('overview.offlineSessions')} value=${number(sum(answer.nodes, 'offlineSessions'))} href=${address('clients', {state: 'offline'})} />
        <${Figure} name=${t('overview.incomingRate')} value=${number(sum(answer.nodes, 'receivedPerSecond'))} />
        <${Figure} name=${t('overview.outgoingRate')} value=${number(sum(answer.nodes, 'sentPerSecond'))} />
        <${Figure} name=${t('overview.queued')} value=${number(sum(answer.nodes, 'queueMessages'))} href=${address('clients', {queued: 'true'})} />
        <${Figure} name=${t('common.retainedMessages')} value=${number(sum(answer.nodes, 'retainedMessages'))} href=${address('retained')} />
        <${Figure} name=${t('common.subscriptions')} value=${number(sum(answer.nodes, 'subscriptions'))} href=${address('subscriptions')} />
      </div>
      <${Nodes} nodes=${nodes.failure ? answer.nodes.map((node) => ({...node, state: 'unknown'})) : answer.nodes} mayChange=${mayChange} />
      <${Findings} nodes=${answer} isStale=${Boolean(nodes.failure)} />
      <${PendingRestarts} nodes=${answer.nodes} />
      <${Plots} />
      <${Plugins} nodes=${answer.nodes} />`}<//>`;
}
