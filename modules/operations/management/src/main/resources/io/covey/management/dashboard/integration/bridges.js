// Bridges to other brokers.
import {html} from '../common/page.js';
import {useAnswer} from '../common/api.js';
import {naturally, number, t} from '../i18n/text.js';
import {Answered, Badge, Card, Said, Table, Title, address} from '../common/parts.js';
import {ExportCsv} from '../common/csv.js';
import {AddSection, CERTIFICATE_INPUTS, EditSection} from './section-form.js';
import {DeadLetters} from './dead-letters.js';
import {Rates} from './rates.js';

const INPUTS = [
  {key: 'address', label: t('bridges.remoteBroker'), required: true, example: 'broker.example:1883'},
  {key: 'topics', label: t('bridges.topics'), kind: 'lines', required: true, example: 'plant/# out 1', hint: t('bridges.topicsHint')},
  {key: 'user-name', label: t('common.user')},
  {key: 'password', label: t('bridges.password'), kind: 'secret'},
  {key: 'tls', label: 'TLS', kind: 'switch'},
  ...CERTIFICATE_INPUTS,
];

export function Bridges({parameters: {id}, mayChange}) {
  const found = useAnswer('bridges', 5);
  const selected = found.answer?.bridges.find((bridge) => bridge.name === id);
  return html`<${Title} text=${t('common.bridges')}><${ExportCsv} path="bridges" list="bridges" />
    ${mayChange && html`<${AddSection} kind="bridges" text=${t('bridges.add')} inputs=${INPUTS} done=${found.reload} />`}<//>
    <${Card}><${Answered} from=${found}>${(answer) => html`
      <${Table} label=${t('common.bridges')} rows=${naturally(answer.bridges, (bridge) => bridge.name)} keyOf=${(bridge) => `${bridge.name}\n${bridge.node}`} empty=${t('bridges.noBridgesConfigured')} columns=${[
        [t('bridges.name'), (bridge) => html`<b><${Said} text=${bridge.name} /></b>`, 'words'],
        [t('common.state'), (bridge) => html`<${Badge} kind=${!bridge.connected ? 'bad' : bridge.problem ? 'warning' : 'good'}>${bridge.connected ? t('common.connected') : t('bridges.notConnected')}<//><div>${bridge.connected ? bridge.problem : bridge.state}</div>`],
        [t('bridges.remoteBroker'), (bridge) => html`<${Said} text=${bridge.remote} />`, 'words'],
        [t('common.node'), (bridge) => bridge.node ?? '–'],
        [t('bridges.forwardedOut'), (bridge) => number(bridge.copiedOut), 'number'],
        [t('bridges.forwardedIn'), (bridge) => number(bridge.copiedIn), 'number'],
        [t('common.queue'), (bridge) => html`<a href=${address('client', {id: `$bridge/${bridge.name}`})}>${number(bridge.queued ?? 0)}</a>`, 'number'],
        [t('common.dropped'), (bridge) => number(bridge.dropped), 'number'],
        [t('common.deadLetters'), (bridge) => bridge.deadLetters > 0 ? html`<a href=${address('bridges', {id: bridge.name})}>${number(bridge.deadLetters)}</a>` : 0, 'number'],
        ['', (bridge) => mayChange ? html`<div class="actions tight"><${EditSection} section=${`bridges.${bridge.name}`} inputs=${INPUTS} done=${found.reload} /></div>`
          : html`<a href=${address('configuration', {search: `bridges.${bridge.name}.`})}>${t('configuration.settings')}</a>`],
      ]} />`}<//><//>
    ${selected && html`<h2>${id}</h2>
      <${DeadLetters} path=${`bridges/${encodeURIComponent(id)}/dead-letters`} count=${selected.deadLetters} mayChange=${mayChange} />`}
    ${found.answer && html`<${Rates} at=${found.at} isComplete=${found.answer.missing.nodes.length === 0} counters=${found.answer.bridges.flatMap((bridge) => [
      [`${bridge.name}: ${t('bridges.forwardedOut')}`, bridge.copiedOut], [`${bridge.name}: ${t('bridges.forwardedIn')}`, bridge.copiedIn]])} />`}`;
}
