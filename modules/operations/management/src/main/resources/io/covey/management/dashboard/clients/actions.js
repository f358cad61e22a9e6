// Actions on one client or on all that a filter finds. Those on many say first whom they reach.
import {html} from '../common/page.js';
import {useEffect, useState} from '../lib/hooks.js';
import {ask, withQuery} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Dialog, Failure, Field, Missing, Notice, Said, useWork} from '../common/parts.js';

const ACTIONS = {
  disconnect: [t('actions.disconnect'), t('actions.closesConnectionKeeps')],
  end: [t('actions.deleteSession'), t('actions.closesConnectionDeletes')],
  purge: [t('actions.purgeQueue'), t('actions.deletesQueuedMessages')],
  move: [t('actions.moveQueue'), t('actions.movesQueuedMessages')],
  subscribe: [t('common.subscribe'), t('actions.subscribesClientBehalf')],
  unsubscribe: [t('common.unsubscribe'), t('actions.unsubscribesClientBehalf')],
};

const FAILED_MAX = 100;
const DANGEROUS = ['end', 'purge'];

export function actionName(action) {
  return ACTIONS[action][0];
}

export function Result({result}) {
  return html`<${Notice} live kind=${result.failed.length > 0 ? 'warning' : 'good'} title=${t('actions.doneClients', {n: result.done})}>
      ${result.failed.map((one) => html`<div><${Said} text=${one.clientId} />: ${one.error}</div>`)}<//>
    <${Missing} missing=${result.missing} />`;
}

/** What an action has to know, such as a topic filter. `given` has what is settled already. */
function Details({action, given, body, set}) {
  const text = (name, label, hint) => given[name] ? html`<p><b><${Said} text=${given[name]} /></b></p>`
    : html`<${Field} label=${label}><input required value=${body[name] ?? ''} placeholder=${hint} spellcheck=${false} onInput=${(event) => set({[name]: event.target.value})} /><//>`;
  return html`
    ${action === 'move' && text('to', t('actions.targetClientId'), '')}
    ${['subscribe', 'unsubscribe'].includes(action) && text('filter', t('common.topicFilter'), 'home/#')}
    ${action === 'subscribe' && html`<${Field} label="QoS"><select value=${body.qos ?? 1} onChange=${(event) => set({qos: Number(event.target.value)})}>${[0, 1, 2].map((qos) => html`<option value=${qos}>${qos}</option>`)}</select><//>`}`;
}

function add(all, result) {
  all.done += result.done;
  all.failed.push(...result.failed.slice(0, FAILED_MAX - all.failed.length));
  all.missing.nodes = [...new Set([...all.missing.nodes, ...result.missing.nodes])];
  all.missing.partitions = Math.max(all.missing.partitions, result.missing.partitions);
}

/**
 * @param client the client id, or undefined for all that `selection` finds
 * @param clients several client ids, instead of `client`
 */
export function Confirm({action, client, clients, selection = {}, given = {}, close, done}) {
  const [details, setDetails] = useState(given);
  const named = clients ?? (client === undefined ? undefined : [client]);
  const path = 'clients/actions';
  const everybody = Object.keys(selection).length === 0 ? {clientId: '*'} : selection;
  const reach = useWork(() => ask(withQuery(path, {...everybody, dryRun: 'true'}), {method: 'POST', body: {action: 'disconnect'}}));
  const work = useWork(async () => {
    const all = {done: 0, failed: [], missing: {nodes: [], partitions: 0}};
    const request = {method: 'POST', body: {action, ...details}};
    for (const clientId of named ?? []) {
      try {
        add(all, await ask(`clients/${encodeURIComponent(clientId)}/actions`, request));
      } catch (failure) {
        if (named.length === 1) {
          throw failure;
        }
        all.failed.push({clientId, error: failure.message});
      }
    }
    for (let next = named ? null : ''; next !== null;) { // one request reaches a bounded number
      const result = await ask(withQuery(path, {...everybody, after: next}), request);
      add(all, result);
      next = result.next ?? null;
    }
    done?.();
    return all;
  });
  useEffect(() => {
    if (!named) {
      reach.run();
    }
  }, []);
  const [title, meaning] = ACTIONS[action];
  return html`<${Dialog} title=${title} close=${close}>
    ${work.result ? html`<${Result} result=${work.result} /><button class="main" onClick=${close}>${t('common.close')}</button>` : html`
      <form class="stack" onSubmit=${(event) => {
        event.preventDefault();
        work.run();
      }}>
        <p>${meaning}</p>
        ${named && (named.length === 1 ? html`<p><b><${Said} text=${named[0]} /></b></p>`
          : html`<pre>${named.map((id) => html`<div><${Said} text=${id} max=${60} /></div>`)}</pre>`)}
        <${Details} action=${action} given=${given} body=${details} set=${(change) => setDetails({...details, ...change})} />
        ${!named && !reach.result && !reach.failure && html`<p class="waiting">${t('actions.countingMatchingClients')}</p>`}
        ${reach.failure && html`<${Failure} failure=${reach.failure} again=${reach.run} />`}
        ${reach.result && html`<div><b>${reach.result.more && t('common.moreThanMatch', {n: reach.result.selected})} ${t('actions.affectsClients', {n: reach.result.selected})}</b>
          <pre>${reach.result.clients.slice(0, 20).map((id) => html`<div><${Said} text=${id} max=${60} /></div>`)}${reach.result.selected > 20 && html`<div>${t('common.more', {n: reach.result.selected - 20})}</div>`}</pre></div>
          <${Missing} missing=${reach.result.missing} />`}
        ${work.failure && html`<${Failure} failure=${work.failure} />`}
        <div class="actions">
          <button class=${`main ${DANGEROUS.includes(action) ? 'danger' : ''}`} disabled=${work.busy || !named && !reach.result}>
            ${reach.result ? t('actions.confirm', {action: title, n: reach.result.selected}) : title}</button>
          <button type="button" onClick=${close}>${t('common.cancel')}</button>
        </div>
      </form>`}
  <//>`;
}

/**
 * Buttons for actions. `names` are those that make sense. The dialogue stays when its button goes, since an action may end
 * what made sense of it.
 */
export function Actions({client, names = ['disconnect', 'subscribe', 'unsubscribe', 'move', 'purge', 'end'], ...more}) {
  const [open, setOpen] = useState(null);
  return html`<div class="actions" role="group" aria-label=${client === undefined ? t('actions.actionsAllMatching') : t('actions.actionsClient')}>
    ${names.map((name) => html`<button key=${name} class=${`small ${DANGEROUS.includes(name) ? 'danger' : ''}`} onClick=${() => setOpen(name)}>${ACTIONS[name][0]}</button>`)}
    ${open && html`<${Confirm} key=${open} action=${open} client=${client} close=${() => setOpen(null)} ...${more} />`}
  </div>`;
}
