// A dialog that shows the connections per node, and starts, follows and cancels a rebalance.
import {html, useEffect, useState} from '../common/page.js';
import {ask, useAnswer, withQuery} from '../common/api.js';
import {number, t} from '../i18n/text.js';
import {Answered, Dialog, Failure, Field, Notice, Said, Table, useWork} from '../common/parts.js';

const POLL_MILLIS = 1000;

/**
 * @typedef {{node: string, connections: number, surplus: number}} Share
 * @typedef {{state: string, detail: string, closed: number, notReturned?: number}} Run
 * @typedef {{balanced: boolean, nodes: Share[], blockers: string[], nodesDown: number, run: Run | null}} Status
 */

/** @type {Record<string, unknown[]>} */
const STATES = {
  running: ['info', t('rebalance.running')],
  balanced: ['good', t('rebalance.finished')],
  cancelled: ['info', t('rebalance.cancelled')],
  clientsReturn: ['warning', t('rebalance.clientsReturn')],
  clientsOffline: ['warning', t('rebalance.clientsOffline')],
  interrupted: ['warning', t('rebalance.interrupted')],
};

/** @type {[unknown, (share: Share) => unknown, string][]} */
const COLUMNS = [
  [t('common.node'), (share) => html`<${Said} text=${share.node} />`, 'words'],
  [t('overview.connections'), (share) => number(share.connections), 'number'],
  [t('rebalance.toMove'), (share) => number(share.surplus), 'number'],
];

/** @param {string} text the server's reason why a node cannot take part */
function blocker(text) {
  const [, name, state] = /^node (.+) is not (ready|responding)\b/.exec(text) ?? [];
  return state ? (state === 'ready' ? t('rebalance.nodeNotReady', {name}) : t('rebalance.nodeSilent', {name})) : text;
}

/** @param {{run: Run}} properties */
function Progress({run}) {
  const [kind, title] = STATES[run.state] ?? ['info', run.detail];
  return html`<${Notice} kind=${kind} title=${title} live>${t('rebalance.closed', {n: run.closed})}
    ${Boolean(run.notReturned) && html`<div>${t('rebalance.notReturned', {n: run.notReturned})}</div>`}<//>`;
}

/** @param {{close: () => void}} properties */
function RebalanceDialog({close}) {
  const status = useAnswer('rebalance');
  // The periodic requests of useAnswer are discarded while a dialog is open.
  useEffect(() => {
    const timer = setInterval(status.reload, POLL_MILLIS);
    return () => clearInterval(timer);
  }, []);
  const [rate, setRate] = useState('');
  const work = useWork((/** @type {string} */ method) => ask(withQuery('rebalance', method === 'POST' ? {rate} : {}), {method}).then(status.reload));
  /** @param {Status} response */
  const contents = ({balanced, nodes, blockers, nodesDown, run}) => html`
    <${Table} label=${t('overview.nodes')} columns=${COLUMNS} rows=${nodes} keyOf=${(/** @type {Share} */ share) => share.node} />
    ${blockers.length > 0 && html`<${Notice} kind="warning" title=${t('rebalance.blocked')}>${blockers.map(blocker).join('; ')}<//>`}
    ${nodesDown > 0 && html`<${Notice} kind="warning" title=${t('rebalance.nodesDown', {n: nodesDown})} />`}
    ${run && html`<${Progress} run=${run} />`}
    ${run?.state !== 'running' && html`<${Field} label=${t('rebalance.rate')}><input type="number" min="1" max="5000" value=${rate}
      placeholder="cluster.rebalance-rate" onInput=${(/** @type {{target: HTMLInputElement}} */ event) => setRate(event.target.value)} /><//>`}
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    <div class="actions">
      ${run?.state === 'running'
        ? html`<button disabled=${work.busy} onClick=${() => work.run('DELETE')}>${t('rebalance.stop')}</button>`
        : html`<button class="main" disabled=${work.busy || balanced || blockers.length > 0} onClick=${() => work.run('POST')}>${t('rebalance.start')}</button>`}
      <button onClick=${close}>${t('common.close')}</button>
    </div>`;
  return html`<${Dialog} title=${t('rebalance.title')} close=${close}>
    <p>${t('rebalance.effect')}</p><${Answered} from=${status}>${contents}<//><//>`;
}

export function Rebalance() {
  const [open, setOpen] = useState(false);
  return html`<button class="small" onClick=${() => setOpen(true)}>${t('rebalance.title')}</button>
    ${open && html`<${RebalanceDialog} close=${() => setOpen(false)} />`}`;
}
