// The named tokens of the REST API.
import {html, useState} from '../common/page.js';
import {ask, useAnswer} from '../common/api.js';
import {clock, t} from '../i18n/text.js';
import {Answered, Badge, Card, Field, Said, Table, Time, Title} from '../common/parts.js';
import {ExportCsv} from '../common/csv.js';
import {Duration} from '../common/controls.js';
import {Change, linesOf, write} from '../common/change.js';

/** @typedef {{name: string, role: string, topics?: string[], createdAt: string, expiresAt?: string, lastUsedAt?: string}} Token */

/** @type {Record<string, unknown>} */
export const ROLES = {read: t('frame.readOnly'), monitor: t('tokens.monitor'), support: t('tokens.support'),
  operate: t('frame.readWrite'), publish: t('tokens.publish')};

function RoleFields() {
  const [role, setRole] = useState('read');
  return html`<${Field} label=${t('tokens.access')}>
      <select name="role" onChange=${(/** @type {{target: HTMLSelectElement}} */ event) => setRole(event.target.value)}>
        ${Object.entries(ROLES).map(([name, text]) => html`<option value=${name}>${text}</option>`)}</select><//>
    ${role === 'publish' && html`<${Field} label=${t('bridges.topics')} hint=${t('tokens.topicsHint')}>
      <textarea name="topics" required placeholder="commands/#" spellcheck=${false} /><//>`}`;
}

/** @param {Record<string, string>} fields */
function create({name, role, topics, seconds}) {
  return write('POST', 'tokens', {name, role, topics: topics && linesOf(topics), expiresInSeconds: seconds ? Number(seconds) : undefined});
}

/** @param {Token} token */
function expiry({expiresAt}) {
  if (!expiresAt) {
    return t('tokens.never');
  }
  return html`${clock(expiresAt)} ${Date.parse(expiresAt) <= Date.now() && html`<${Badge} kind="warning">${t('tokens.expired')}<//>`}`;
}

/** @param {{mayChange: boolean}} properties */
export function Tokens({mayChange}) {
  const found = useAnswer('tokens');
  /** @type {[unknown, (token: Token) => unknown][]} */
  const columns = [
    [t('bridges.name'), (token) => token.name],
    [t('tokens.access'), (token) => html`${ROLES[token.role] ?? token.role}
      ${token.topics?.map((filter) => html`<div><code><${Said} text=${filter} /></code></div>`)}`],
    [t('tokens.created'), (token) => html`<${Time} at=${token.createdAt} />`],
    [t('tokens.expires'), expiry],
    [t('tokens.lastUsed'), (token) => token.lastUsedAt ? html`<${Time} at=${token.lastUsedAt} />` : '–'],
    ['', (token) => mayChange && html`<${Change} text=${t('common.delete')} confirm=${t('common.delete')} kind="small danger" done=${found.reload}
      send=${() => ask(`tokens/${encodeURIComponent(token.name)}`, {method: 'DELETE'})}><p><b>${token.name}</b></p><p>${t('tokens.deleteEffect')}</p><//>`],
  ];
  return html`<${Title} text=${t('tokens.title')}><${ExportCsv} path="tokens" list="tokens" />${mayChange && html`
    <${Change} text=${t('tokens.create')} kind="main" done=${found.reload} send=${create}
      outcome=${(/** @type {{token: string}} */ result) => html`<p>${t('tokens.shownOnce')}</p><pre>${result.token}</pre>`}>
      <${Field} label=${t('bridges.name')}><input name="name" required spellcheck=${false} /><//>
      <${RoleFields} />
      <${Duration} label=${t('tokens.lifetime')} name="seconds" placeholder=${t('tokens.never')} />
    <//>`}<//>
    <${Card}><${Answered} from=${found}>${(/** @type {{tokens: Token[]}} */ answer) => html`
      <${Table} label=${t('tokens.title')} rows=${answer.tokens} keyOf=${(/** @type {Token} */ token) => token.name} columns=${columns} empty=${t('tokens.none')} />`}<//><//>`;
}
