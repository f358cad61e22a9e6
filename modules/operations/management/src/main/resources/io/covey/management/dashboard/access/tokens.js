// The named tokens of the REST API.
import {html} from '../common/page.js';
import {ask, useAnswer} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Answered, Card, Field, Table, Time, Title} from '../common/parts.js';
import {Change, write} from '../common/change.js';

/** @typedef {{name: string, role: string, createdAt: string}} Token */

/** @param {{mayChange: boolean}} properties */
export function Tokens({mayChange}) {
  const found = useAnswer('tokens');
  /** @type {[unknown, (token: Token) => unknown][]} */
  const columns = [
    [t('bridges.name'), (token) => token.name],
    [t('tokens.access'), (token) => token.role === 'operate' ? t('frame.readWrite') : t('frame.readOnly')],
    [t('tokens.created'), (token) => html`<${Time} at=${token.createdAt} />`],
    ['', (token) => mayChange && html`<${Change} text=${t('common.delete')} confirm=${t('common.delete')} kind="small danger" done=${found.reload}
      send=${() => ask(`tokens/${encodeURIComponent(token.name)}`, {method: 'DELETE'})}><p><b>${token.name}</b></p><p>${t('tokens.deleteEffect')}</p><//>`],
  ];
  return html`<${Title} text=${t('tokens.title')}>${mayChange && html`
    <${Change} text=${t('tokens.create')} kind="main" done=${found.reload} send=${(/** @type {object} */ body) => write('POST', 'tokens', body)}
      outcome=${(/** @type {{token: string}} */ result) => html`<p>${t('tokens.shownOnce')}</p><pre>${result.token}</pre>`}>
      <${Field} label=${t('bridges.name')}><input name="name" required spellcheck=${false} /><//>
      <${Field} label=${t('tokens.access')}><select name="role">
        <option value="read">${t('frame.readOnly')}</option><option value="operate">${t('frame.readWrite')}</option></select><//>
    <//>`}<//>
    <${Card}><${Answered} from=${found}>${(/** @type {{tokens: Token[]}} */ answer) => html`
      <${Table} label=${t('tokens.title')} rows=${answer.tokens} keyOf=${(/** @type {Token} */ token) => token.name} columns=${columns} empty=${t('tokens.none')} />`}<//><//>`;
}
