// Bridges to other brokers.
import {html} from './page.js';
import {useAnswer} from './api.js';
import {number, t} from './text.js';
import {Answered, Badge, Card, Said, Table, Title, address} from './parts.js';

export function Bridges() {
  const found = useAnswer('bridges', 5);
  return html`<${Title} text=${t('Bridges')} />
    <${Card}><${Answered} from=${found}>${(answer) => html`
      <${Table} label=${t('Bridges')} rows=${answer.bridges} keyOf=${(bridge) => `${bridge.name}\n${bridge.node}`} empty=${t('There is no bridge. bridges.<name> in the configuration copies topics to and from other brokers.')} columns=${[
        [t('Name'), (bridge) => html`<b><${Said} text=${bridge.name} /></b>`],
        [t('State'), (bridge) => html`<${Badge} kind=${!bridge.connected ? 'bad' : bridge.problem ? 'warning' : 'good'}>${bridge.connected ? t('connected') : t('not connected')}<//><div>${bridge.connected ? bridge.problem : bridge.state}</div>`],
        [t('Remote broker'), (bridge) => html`<${Said} text=${bridge.remote} />`],
        [t('Node'), (bridge) => bridge.node ?? '–'],
        [t('Copied out'), (bridge) => number(bridge.copiedOut), 'number'],
        [t('Copied in'), (bridge) => number(bridge.copiedIn), 'number'],
        [t('Queue'), (bridge) => html`<a href=${address('client', {id: `$bridge/${bridge.name}`})}>${number(bridge.queued ?? 0)}</a>`, 'number'],
        [t('Dropped'), (bridge) => number(bridge.dropped), 'number'],
        [t('Dead letters'), (bridge) => bridge.deadLetters > 0 ? html`<a href=${address('client', {id: `$bridge/${bridge.name}/dead-letters`})}>${number(bridge.deadLetters)}</a>` : 0, 'number'],
      ]} />`}<//><//>`;
}
