// Actions on the clients whose rows are selected.
import {html, useState} from '../common/page.js';
import {t} from '../i18n/text.js';
import {Notice, Said} from '../common/parts.js';
import {Confirm, actionName, permitted} from './actions.js';
import {BanTerms, LongerBanExists, addBan, scopedValue} from '../access/bans.js';
import {Change} from '../common/change.js';

/** @param {{clientIds: string[], done: () => void}} properties */
function BanClients({clientIds, done}) {
  /**
   * Skips the clients that have a longer ban, and stops at any other failure. Repeating a ban does no harm.
   *
   * @param {Record<string, string>} fields
   */
  async function send(fields) {
    const results = [];
    const skipped = [];
    clientIds.forEach((value) => scopedValue({...fields, value})); // rejects another tenant's client before the first ban
    for (const value of clientIds) {
      try {
        results.push(await addBan({...fields, type: 'client', value}));
      } catch (failure) {
        if (!(failure instanceof LongerBanExists)) {
          throw new Error(String(t('clients.banStopped', {n: results.length, error: /** @type {Error} */ (failure).message})), {cause: failure});
        }
        skipped.push(value);
      }
    }
    if (results.length === 0) {
      throw new Error(String(t('bans.allLonger')));
    }
    return {...results.find((result) => result.failed.length + result.missing.nodes.length > 0) ?? results[0], skipped};
  }
  /** @param {string[]} ids */
  const list = (ids) => html`<pre>${ids.map((id) => html`<div><${Said} text=${id} max=${60} /></div>`)}</pre>`;
  /** @param {{skipped: string[]}} result */
  const outcome = ({skipped}) => skipped.length > 0 && html`<${Notice} title=${t('bans.skipped', {n: skipped.length})} />${list(skipped)}`;
  return html`<${Change} text=${t('bans.ban')} confirm=${t('bans.ban')} kind="small danger" send=${send} outcome=${outcome} done=${done}>
    <p>${t('bans.effect')}</p>${list(clientIds)}<${BanTerms} values=${clientIds} /><//>`;
}

/** @param {{clientIds: string[], mayChange: boolean, clear: () => void, changed: () => void}} properties */
export function Selection({clientIds, mayChange, clear, changed}) {
  const [action, open] = useState(null);
  return html`<div class="actions selected-rows" role="group" aria-label=${t('clients.selected', {n: clientIds.length})}>
    <b>${t('clients.selected', {n: clientIds.length})}</b>
    ${permitted(['disconnect', 'subscribe', 'unsubscribe', 'purge', 'end'], mayChange).map((/** @type {string} */ name) => html`
      <button class=${['purge', 'end'].includes(name) ? 'small danger' : 'small'} onClick=${() => open(name)}>${actionName(name)}</button>`)}
    <${BanClients} clientIds=${clientIds} done=${changed} />
    <button class="small quiet" onClick=${clear}>${t('clients.clearSelection')}</button>
    ${action && html`<${Confirm} action=${action} clients=${clientIds} close=${() => open(null)} done=${changed} />`}
  </div>`;
}
