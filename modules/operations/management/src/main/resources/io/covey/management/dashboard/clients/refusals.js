// Refused connections: why, and what to do.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {useAnswer, withQuery} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Answered, Card, ClientLink, Field, Said, Table, Time, Title} from '../common/parts.js';
import {SetPassword} from '../access/password.js';
import {Event} from './timeline.js';
import {remedy, why} from './reasons.js';
import {ExportCsv} from '../common/csv.js';
import {needsPassword} from '../access/authentication.js';

const ALIVE_SECONDS = 5;

/** With another reason, the method has accepted the client. */
const AUTHENTICATION_REASONS = new Set(['bad_user_name_or_password', 'not_authorized', 'server_unavailable', 'server_busy']);

function Why({event, mayChange, shadowed}) {
  return html`<b>${why(event)}</b>${event.remedy && html`<div class="faint">${remedy(event)}</div>`}
    ${event.authMethod && AUTHENTICATION_REASONS.has(event.reason) && html`<div class="faint small">${t('authentication.decidedBy', {method: event.authMethod})}</div>`}
    ${mayChange && needsPassword(event, shadowed) && html`<div class="below"><${SetPassword} user=${event.user} /></div>`}`;
}

export function Refusals({mayChange}) {
  const [part, setPart] = useState('');
  const chains = useAnswer('authentication');
  const refusals = useAnswer(withQuery('refusals', {clientId: part, limit: 200}), ALIVE_SECONDS);
  return html`<${Title} text=${t('common.refusedConnections')}><${ExportCsv} path="refusals" list="refusals" query=${{clientId: part}} /><//>
    <${Card}>
      <form class="filters" role="search" onSubmit=${(event) => event.preventDefault()}>
        <${Field} label=${t('common.clientId')}><input type="search" value=${part} placeholder=${t('refusals.partClientId')} onInput=${(event) => setPart(event.target.value)} /><//></form>
      <${Answered} from=${refusals}>${(answer) => html`
        <${Table} label=${t('common.refusedConnections')} rows=${answer.refusals} empty=${t('refusals.noConnectionsRefused')} columns=${[
          [t('common.when'), (event) => html`<${Time} at=${event.at} />${event.times > 1 && html`<div class="faint small">${t('common.times', {n: event.times})}</div>`}`],
          [t('common.what'), (event) => html`<${Event} event=${event} />`],
          [t('common.clientId'), (event) => event.clientId ? html`<${ClientLink} id=${event.clientId} />` : '–'],
          [t('common.user'), (event) => event.user ? html`<${Said} text=${event.user} max=${24} />` : '–', 'short'],
          [t('common.address'), (event) => event.address, 'short'],
          [t('refusals.causeFix'), (event) => html`<${Why} event=${event} mayChange=${mayChange} shadowed=${chains.answer?.shadowed} />`],
        ]} />`}<//>
    <//>`;
}
