// What operators have changed.
import {html, useState} from '../common/page.js';
import {useAnswer, withQuery} from '../common/api.js';
import {caller, localized, t} from '../i18n/text.js';
import {Answered, Badge, Card, Field, Said, Table, Time, Title} from '../common/parts.js';
import {ExportCsv} from '../common/csv.js';

function Value({text}) {
  return text === null ? '–' : html`<code><${Said} text=${text} whole /></code>`;
}

function Difference({value}) {
  return html`<div class="small"><${Said} text=${value.name} />: ${value.diff
    ? value.diff.map((line) => html`<div><code><${Said} text=${line} whole /></code></div>`)
    : html`${value.old !== null && html`<${Value} text=${value.old} /> → `}<${Value} text=${value.new} />`}</div>`;
}

/** Says what a request did. The server's own description has the details, but only in English. */
function Sentence({change: {operation, what}}) {
  const sentence = operation && localized('audit', operation.id, null, {subject: html`<b><${Said} text=${operation.subject} /></b>`});
  return html`${sentence && html`<div>${sentence}</div>`}${what && html`<div class=${sentence ? 'faint small' : ''}><${Said} text=${what} /></div>`}`;
}

export function Changes() {
  const [filters, setFilters] = useState({});
  const [cursors, setCursors] = useState([]);
  const found = useAnswer(withQuery('audit', {...filters, limit: 50, after: cursors.at(-1)}), 5);
  const filter = (name, label, type) => html`<${Field} label=${label}><input type=${type} onInput=${({target: {value}}) => {
    setFilters({...filters, [name]: type === 'search' ? value : new Date(value).toJSON()});
    setCursors([]);
  }} /><//>`;
  return html`<${Title} text=${t('common.auditLog')}><${ExportCsv} path="audit" list="changes" query=${filters} paged /><//>
    <${Card}><div class="row" role="search">
      ${filter('contains', t('configuration.search'), 'search')}${filter('who', t('changes.who'), 'search')}
      ${filter('since', t('changes.since'), 'datetime-local')}${filter('until', t('changes.until'), 'datetime-local')}
    </div><${Answered} from=${found}>${(answer) => html`
      <${Table} label=${t('common.auditLog')} rows=${answer.changes} empty=${t('changes.noChangesSince')} columns=${[
        [t('common.when'), (change) => html`<${Time} at=${change.at} />`],
        [t('changes.who'), (change) => html`<${Said} text=${caller(change.who)} /><div class="faint small">${change.address}</div>`],
        [t('common.what'), (change) => html`<${Sentence} change=${change} /><code class="faint"><${Said} text=${change.request} /></code>
          ${change.values?.map((value) => html`<${Difference} value=${value} />`)}`],
        [t('changes.result'), (change) => html`<${Badge} kind=${change.status < 400 ? 'good' : 'bad'}>${change.status < 400 ? t('changes.succeeded') : t('changes.failed', {status: String(change.status)})}<//>`],
        [t('common.node'), (change) => change.node],
      ]} />
      <div class="actions">
        ${cursors.length > 0 && html`<button onClick=${() => setCursors(cursors.slice(0, -1))}>${t('changes.newer')}</button>`}
        ${answer.next && html`<button onClick=${() => setCursors([...cursors, answer.next])}>${t('changes.older')}</button>`}
      </div>`}<//><//>`;
}
