// Bridges to other brokers.
import {html} from './page.js';
import {ask, useAnswer} from './api.js';
import {number, t} from './text.js';
import {Answered, Badge, Card, Field, Said, Table, Title, address} from './parts.js';
import {Change, linesOf} from './change.js';

function AddBridge({done}) {
  function send({name, topics, ...fields}) {
    const values = Object.entries({...fields, topics: linesOf(topics).join('; ')}).filter(([, value]) => value !== '');
    return ask('configuration', {method: 'PATCH', body: Object.fromEntries(values.map(([key, value]) => [`bridges.${name}.${key}`, value]))});
  }
  return html`<${Change} text=${t('bridges.add')} kind="main" send=${send} done=${done}>
    <${Field} label=${t('bridges.name')}><input name="name" required placeholder="cloud" spellcheck=${false} /><//>
    <${Field} label=${t('bridges.remoteBroker')}><input name="address" required placeholder="broker.example:1883" spellcheck=${false} /><//>
    <${Field} label=${t('bridges.topics')} hint=${t('bridges.topicsHint')}><textarea name="topics" required placeholder="plant/# out 1" spellcheck=${false} /><//>
    <${Field} label=${t('common.user')}><input name="user-name" autocomplete="off" spellcheck=${false} /><//>
    <${Field} label=${t('bridges.password')}><input name="password" type="password" autocomplete="new-password" /><//>
    <label class="check"><input type="checkbox" name="tls" value="true" />TLS</label>
  <//>`;
}

export function Bridges({mayChange}) {
  const found = useAnswer('bridges', 5);
  return html`<${Title} text=${t('common.bridges')}>${mayChange && html`<${AddBridge} done=${found.reload} />`}<//>
    <${Card}><${Answered} from=${found}>${(answer) => html`
      <${Table} label=${t('common.bridges')} rows=${answer.bridges} keyOf=${(bridge) => `${bridge.name}\n${bridge.node}`} empty=${t('bridges.noBridgesConfigured')} columns=${[
        [t('bridges.name'), (bridge) => html`<b><${Said} text=${bridge.name} /></b>`, 'words'],
        [t('common.state'), (bridge) => html`<${Badge} kind=${!bridge.connected ? 'bad' : bridge.problem ? 'warning' : 'good'}>${bridge.connected ? t('common.connected') : t('bridges.notConnected')}<//><div>${bridge.connected ? bridge.problem : bridge.state}</div>`],
        [t('bridges.remoteBroker'), (bridge) => html`<${Said} text=${bridge.remote} />`, 'words'],
        [t('common.node'), (bridge) => bridge.node ?? '–'],
        [t('bridges.forwardedOut'), (bridge) => number(bridge.copiedOut), 'number'],
        [t('bridges.forwardedIn'), (bridge) => number(bridge.copiedIn), 'number'],
        [t('common.queue'), (bridge) => html`<a href=${address('client', {id: `$bridge/${bridge.name}`})}>${number(bridge.queued ?? 0)}</a>`, 'number'],
        [t('common.dropped'), (bridge) => number(bridge.dropped), 'number'],
        [t('common.deadLetters'), (bridge) => bridge.deadLetters > 0 ? html`<a href=${address('client', {id: `$bridge/${bridge.name}/dead-letters`})}>${number(bridge.deadLetters)}</a>` : 0, 'number'],
        ['', (bridge) => html`<a href=${address('configuration', {search: `bridges.${bridge.name}.`})}>${t('configuration.settings')}</a>`, 'short'],
      ]} />`}<//><//>`;
}
