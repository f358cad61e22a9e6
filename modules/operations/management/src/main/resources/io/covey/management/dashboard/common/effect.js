// Shows the clients and stored messages that a change of settings, ACL rules, roles or users would affect, before it is made.
import {html} from './page.js';
import {write} from './change.js';
import {describe} from './removal.js';
import {t} from '../i18n/text.js';
import {Missing, Notice, Said} from './parts.js';

/**
 * @typedef {{clientId: string, effect: string, detail: string}} AffectedClient
 * @typedef {{subject: string, kind: string, count: number, effect: string}} StoredData
 * @typedef {{stored?: StoredData[], effect?: {confirm?: string}, disconnected: number, denied: number, droppedMessages: number, queues: number, examples: AffectedClient[],
 *     release?: {messages: number, sessions: number, offlineSessions: number}, complete: boolean, timedOut: boolean, unknownUsers: number, notEvaluated: string[], warnings: string[],
 *     failed: {node: string, error: string}[], nodes: {node: string, changed: string[], restartRequired: string[]}[], missing: object}} ChangeEffect
 */

const INVALID = 400;
const TIMEOUT_MILLIS = 30_000;

/** @type {Record<string, (detail: string) => unknown>} */
const EFFECTS = {
  subscription: (detail) => t('effect.losesSubscription', {filter: html`<${Said} text=${detail} />`}),
  publish: (detail) => t('effect.losesPublish', {topic: html`<${Said} text=${detail} />`}),
  limit: (detail) => t('effect.exceedsLimit', {n: Number(detail)}),
};

/** @type {Record<string, (values: {subject: unknown, what: unknown}) => unknown>} */
const STORED = {
  deleted: (values) => t('effect.storedDeleted', values),
  orphaned: (values) => t('effect.storedOrphaned', values),
  redirected: (values) => t('effect.storedRedirected', values),
  inherited: (values) => t('effect.storedInherited', values),
};

/** @param {ChangeEffect} effect */
function isHarmful(effect) {
  return (effect.stored?.length ?? 0) + effect.disconnected + effect.denied + effect.droppedMessages + effect.notEvaluated.length > 0 || !effect.complete
    || effect.release !== undefined;
}

/** @param {{nodes: {node: string, changed?: string[], restartRequired: string[], hiddenKeys?: string[]}[]}} properties */
export function ChangedKeys({nodes}) {
  return nodes.map(({node, changed = [], restartRequired, hiddenKeys = []}) => html`
    ${changed.length > 0 && html`<div class="small">${t('effect.changedKeys', {node, keys: changed.join(', ')})}</div>`}
    ${hiddenKeys.length > 0 && html`<div class="small">${t('effect.hiddenKeys', {node, keys: hiddenKeys.join(', ')})}</div>`}
    ${restartRequired.length > 0 && html`<div class="small"><b>${t('effect.restartRequired', {node, keys: restartRequired.join(', ')})}</b></div>`}`);
}

/** @param {{nodes: {name: string, restartRequired?: string[]}[]}} properties those of GET /api/v1/nodes */
export function PendingRestarts({nodes}) {
  const pending = nodes.flatMap(({name, restartRequired}) => restartRequired?.length ? [{node: name, restartRequired}] : []);
  return pending.length > 0 && html`<${Notice} kind="warning" title=${t('effect.pendingRestarts')}><${ChangedKeys} nodes=${pending} /><//>`;
}

/** @param {{effect: ChangeEffect}} properties */
function Effect({effect}) {
  const {disconnected, denied, droppedMessages, queues, examples, notEvaluated, release, stored = []} = effect;
  return html`${effect.nodes.length > 0 && html`<${Notice} live kind=${isHarmful(effect) ? 'warning' : 'info'}
      title=${isHarmful(effect) ? t('effect.title') : t('effect.none')}>
      ${disconnected > 0 && html`<div>${t('effect.disconnected', {n: disconnected})}</div>`}
      ${denied > 0 && html`<div>${t('effect.denied', {n: denied})}</div>`}
      ${droppedMessages > 0 && html`<div>${t('effect.dropped', {n: droppedMessages, queues})}</div>`}
      ${stored.map(({subject, kind, count, effect: fate}) => html`<div>${STORED[fate]({subject: html`<${Said} text=${subject} />`, what: describe([[kind, count]])})}</div>`)}
      ${release && release.sessions > 0 && html`<div>${t('effect.release', {n: release.messages, sessions: release.sessions})}</div>`}
      ${release && release.offlineSessions > 0 && html`<div>${t('effect.releaseOffline', {n: release.offlineSessions})}</div>`}
      ${effect.timedOut && html`<div>${t('effect.incomplete')}</div>`}
      ${effect.unknownUsers > 0 && html`<div>${t('effect.unknownUsers', {n: effect.unknownUsers})}</div>`}
      ${notEvaluated.length > 0 && html`<div>${t('effect.notEvaluated', {keys: notEvaluated.join(', ')})}</div>`}
      <${ChangedKeys} nodes=${effect.nodes} /><//>`}
    ${examples.length > 0 && html`<pre tabindex="0">${examples.map((client) => html`
      <div><${Said} text=${client.clientId} max=${60} />: ${EFFECTS[client.effect]?.(client.detail) ?? client.detail}</div>`)}</pre>`}
    ${effect.warnings.map((warning) => html`<${Notice} kind="warning"><${Said} text=${warning} whole /><//>`)}
    ${effect.failed.map(({node, error}) => html`<${Notice} kind="bad" title=${t('effect.rejected', {node})}>${error}<//>`)}
    <${Missing} missing=${effect.missing} />`;
}

/**
 * Finds the effect of a change. If the preview is unavailable, the user decides, because the change may be the repair.
 *
 * @param {object} change the body of POST /api/v1/preview
 * @param {boolean} [creates] whether the change adds a section. The change itself then reports an invalid one
 * @returns {Promise<import('./change.js').Review>}
 */
export async function effectOf(change, creates = false) {
  try {
    /** @type {ChangeEffect} */
    const effect = await write('POST', 'preview', change, {timeoutMillis: TIMEOUT_MILLIS});
    if (creates && effect.nodes.length === 0) {
      return {asks: false, view: null};
    }
    const countsMessages = effect.droppedMessages > 0 || effect.release !== undefined
      || effect.stored?.some((each) => ['deleted', 'inherited'].includes(each.effect));
    return {asks: isHarmful(effect) || effect.failed.length + effect.warnings.length > 0, token: effect.effect?.confirm, countsMessages,
      view: html`<${Effect} effect=${effect} />`};
  } catch (failure) {
    const {status, message} = /** @type {Error & {status?: number}} */ (failure);
    if (status === INVALID) {
      throw failure;
    }
    return {asks: true, view: html`<${Notice} live kind="warning" title=${t('effect.unknown')}>${message}<//>`};
  }
}
