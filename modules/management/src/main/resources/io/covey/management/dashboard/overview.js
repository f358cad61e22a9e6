// The first page: what is wrong, in words; how much there is to do; each node.
import {html} from './page.js';
import {useMemo, useState} from './hooks.js';
import {useAnswer} from './api.js';
import {bytes, duration, number, percent, t} from './text.js';
import {Answered, Badge, Card, Field, Notice, Said, Table, Title, address} from './parts.js';
import {findings} from './findings.js';
import {Plot} from './plot.js';
import {useHistory} from './history.js';

const NODES_SECONDS = 5;
const REFUSALS_SECONDS = 15;

const STATES = {
  ready: ['good', t('ready')],
  notReady: ['bad', t('not ready')],
  draining: ['warning', t('draining')],
  gone: ['bad', t('gone')],
};

function sum(nodes, name) {
  return nodes.reduce((all, node) => all + (node[name] ?? 0), 0);
}

function Figure({name, value, href}) {
  return html`<div class="figure"><b>${value}</b><span>${href ? html`<a href=${href}>${name}</a>` : name}</span></div>`;
}

function Findings({nodes, refusals, bridges}) {
  const found = findings(nodes, refusals, bridges);
  if (found.length === 0) {
    return html`<${Notice} kind="good" title=${t('All is well')}>
      ${t('{n} of {all} {all|node|nodes} serve clients, and no connection was refused lately.', {n: nodes.nodes.filter((node) => node.state === 'ready').length, all: nodes.nodes.length})}<//>`;
  }
  return html`<section aria-label=${t('What needs attention')} class="findings">${found.map((one) => html`
    <${Notice} key=${one.key} kind=${one.kind} title=${one.title}>${one.text && html`<div>${one.text}</div>`}${one.href && html`<a href=${one.href}>${one.link}</a>`}<//>`)}</section>`;
}

function Plots({history}) {
  const [chosen, choose] = useState('');
  const names = Object.keys(history.nodes);
  const shown = names.includes(chosen) ? [chosen] : names;
  const total = (name) => history.times.map((_, i) => {
    const values = shown.map((node) => history.nodes[node][name]?.[i]).filter((value) => typeof value === 'number');
    return values.length > 0 ? values.reduce((one, other) => one + other) : null;
  });
  const each = (name) => shown.map((node) => ({label: node, values: history.nodes[node][name] ?? []}));
  const plots = useMemo(() => [
    [t('Messages per second'), [
      {label: t('received'), values: total('receivedPerSecond')},
      {label: t('sent'), values: total('sentPerSecond')},
      {label: t('dropped'), values: total('droppedPerSecond')},
    ], number],
    [t('Connections'), each('connections'), number],
    [t('Time until a publish is acknowledged (99 %)'), each('acknowledgeMillisP99'), (value) => `${number(value)} ms`],
    [t('Messages that wait in queues'), each('queueMessages'), number],
  ], [history, chosen]);
  return html`
    ${names.length > 1 && html`<div class="row"><${Field} label=${t('Plots of')}>
      <select value=${chosen} onChange=${(event) => choose(event.target.value)}>
        <option value="">${t('all nodes')}</option>${names.map((name) => html`<option value=${name}>${name}</option>`)}
      </select><//></div>`}
    <div class="cards">${plots.map(([title, series, show]) => html`
      <${Card} key=${title} title=${title}><${Plot} label=${title} times=${history.times} series=${series} show=${show} /><//>`)}</div>`;
}

function Nodes({nodes}) {
  const columns = [
    [t('Node'), (node) => html`<b><${Said} text=${node.name} /></b>`],
    [t('State'), (node) => html`<${Badge} kind=${(STATES[node.state] ?? ['', ''])[0]}>${(STATES[node.state] ?? ['', node.state])[1]}<//>`],
    [t('Version'), (node) => node.version ?? '–'],
    [t('Running for'), (node) => node.uptimeSeconds === undefined ? '–' : duration(node.uptimeSeconds)],
    [t('Connections'), (node) => node.connections === undefined ? '–' : number(node.connections), 'number'],
    [t('Processor'), (node) => node.processorLoad === undefined ? '–' : percent(node.processorLoad), 'number'],
    [t('Heap'), (node) => node.heapBytes === undefined ? '–' : t('{used} of {max}', {used: bytes(node.heapBytes), max: bytes(node.heapBytesMax)}), 'number'],
    [t('Queues and sessions'), (node) => node.memoryBytes === undefined ? '–' : t('{used} of {max}', {used: bytes(node.memoryBytes), max: bytes(node.memoryBytesMax)}), 'number'],
  ];
  return html`<${Card} title=${t('Nodes')}><${Table} label=${t('Nodes')} columns=${columns} rows=${nodes} keyOf=${(node) => node.name} /><//>`;
}

export function Overview() {
  const nodes = useAnswer('nodes', NODES_SECONDS);
  const refusals = useAnswer('refusals?limit=100', REFUSALS_SECONDS);
  const bridges = useAnswer('bridges', NODES_SECONDS);
  const history = useHistory(nodes);
  return html`<${Title} text=${t('Overview')} />
    <${Answered} from=${nodes}>${(answer) => html`
      <${Findings} nodes=${answer} refusals=${refusals.answer?.refusals ?? []} bridges=${bridges.answer?.bridges ?? []} />
      <div class="figures">
        <${Figure} name=${t('Connections')} value=${number(sum(answer.nodes, 'connections'))} href=${address('clients', {state: 'connected'})} />
        <${Figure} name=${t('Received per second')} value=${number(sum(answer.nodes, 'receivedPerSecond'))} />
        <${Figure} name=${t('Sent per second')} value=${number(sum(answer.nodes, 'sentPerSecond'))} />
        <${Figure} name=${t('Messages that wait')} value=${number(sum(answer.nodes, 'queueMessages'))} href=${address('clients', {queued: 'true'})} />
        <${Figure} name=${t('Retained messages')} value=${number(sum(answer.nodes, 'retainedMessages'))} href=${address('retained')} />
        <${Figure} name=${t('Subscriptions')} value=${number(sum(answer.nodes, 'subscriptions'))} />
      </div>
      ${history && html`<${Plots} history=${history} />`}
      <${Nodes} nodes=${answer.nodes} />`}<//>`;
}
