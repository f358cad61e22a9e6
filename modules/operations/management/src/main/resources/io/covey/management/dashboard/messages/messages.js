// A small MQTT client: publish, and see what comes.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {withQuery} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Badge, Card, Field, Notice, Said, Title} from '../common/parts.js';
import {Payload} from './payload.js';
import {PublishForm} from './publish.js';
import {time, useStream} from '../clients/trace.js';
import {MessageProperties} from './properties.js';

function Message({message}) {
  return html`<li>
    <div class="row"><b><${Said} text=${message.topic} /></b><span class="faint small">${time.format(message.receivedAt)} · QoS ${message.qos}</span>${message.retain && html`<${Badge} kind="info">${t('messages.retained')}<//>`}</div>
    <${Payload} message=${message} /><${MessageProperties} properties=${message.properties} /></li>`;
}

function Subscribe() {
  const [filter, setFilter] = useState('#');
  const [running, run] = useState(null);
  const stream = useStream(running && withQuery('subscribe', {filter: running, payloadBytes: 4096}));
  return html`<${Card} title=${t('common.subscribe')}>
    <form class="row" onSubmit=${(event) => {
      event.preventDefault();
      run(running === null ? filter : null);
    }}>
      <${Field} className="wide" label=${t('common.topicFilter')}><input required value=${filter} spellcheck=${false} disabled=${running !== null} onInput=${(event) => setFilter(event.target.value)} /><//>
      <button class=${running === null ? 'main' : ''}>${running === null ? t('common.subscribe') : t('common.stop')}</button>
    </form>
    ${stream.failed && html`<${Notice} kind="bad" live title=${t('messages.subscriptionFailed')}>${t('messages.checkNodeAndFilter')}<//>`}
    ${running !== null && stream.ended && html`<${Notice} kind="bad" live title=${t('messages.ended')}>${t('messages.endedDetail')}<//>`}
    ${stream.lost > 0 && html`<${Notice} kind="warning" title=${t('messages.messagesSkippedBecause', {n: stream.lost})} />`}
    ${running !== null && stream.open && stream.events.length === 0 && html`<p class="waiting" role="status">${t('messages.waitingMessages')}</p>`}
    <ol class="messages" aria-label=${t('messages.messagesNewestFirst')}>${stream.events.map((message) => html`<${Message} key=${message.key} message=${message} />`)}</ol>
  <//>`;
}

export function Messages({me, mayChange}) {
  return html`<${Title} text=${t('common.mqttClient')} />
    <div class="cards">${['monitor', 'support'].includes(me.role) ? html`<${Notice} title=${t('messages.hidden')} />` : html`<${Subscribe} />`}
      ${mayChange && html`<${Card} title=${t('common.publish')}><${PublishForm} /><//>`}</div>`;
}
