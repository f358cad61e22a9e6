// A form to publish a message.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {ask, withQuery} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Failure, Field, Notice, useWork} from '../common/parts.js';
import {Duration} from '../common/controls.js';
import {PropertyFields} from './properties.js';

async function requireNoRetained(topic) {
  const {messages, missing} = await ask(withQuery('retained', {filter: topic, limit: 1, payloadBytes: 0}));
  if (messages[0]?.topic === topic || missing.partitions > 0) {
    throw new Error(missing.partitions > 0 ? t('retained.mayExist') : t('retained.exists', {topic}));
  }
}

/**
 * @param original a message whose payload, QoS and properties the form starts with
 * @param createsOnly whether a topic that has a retained message is rejected
 */
export function PublishForm({topic = '', original = {}, retained = false, createsOnly = false, done}) {
  const {payload = '', encoding = 'text', qos = 1, properties} = original;
  const [message, setMessage] = useState({topic, payload, encoding, qos, properties, retain: retained, expirySeconds: ''});
  const set = (change) => setMessage({...message, ...change});
  const work = useWork(async () => {
    const {expirySeconds, ...body} = message;
    if (createsOnly) {
      await requireNoRetained(message.topic);
    }
    const result = await ask('publish', {method: 'POST', body: expirySeconds === '' ? body : {...body, expirySeconds: Number(expirySeconds)}});
    done?.();
    return result;
  });
  return html`<form class="stack" onInput=${() => work.busy || work.clear()} onSubmit=${(event) => {
    event.preventDefault();
    work.run();
  }}>
    <${Field} label=${t('common.topic')}><input required value=${message.topic} placeholder="home/kitchen/lamp" spellcheck=${false} onInput=${(event) => set({topic: event.target.value})} /><//>
    <${Field} label=${t('common.payload')} hint=${encoding === 'base64' && 'Base64'}><textarea required=${retained} value=${message.payload} spellcheck=${false} onInput=${(event) => set({payload: event.target.value})} /><//>
    <div class="row">
      <${Field} label="QoS"><select value=${message.qos} onChange=${(event) => set({qos: Number(event.target.value)})}>${[0, 1, 2].map((level) => html`<option value=${level}>${level}</option>`)}</select><//>
      <${Duration} label=${t('publish.expiresAfter')} placeholder=${t('publish.never')} set=${(expirySeconds) => set({expirySeconds})} />
    </div>
    ${!retained && html`<label class="check"><input type="checkbox" checked=${message.retain} onChange=${(event) => set({retain: event.target.checked})} />${t('publish.retainDeliverFuture')}</label>`}
    <${PropertyFields} properties=${message.properties} initial=${properties} set=${(changed) => set({properties: changed})} />
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    ${work.result && html`<${Notice} live kind=${work.result.receivers || message.retain ? 'good' : 'warning'} title=${t('common.published')}>
      ${work.result.receivers ? t('publish.topicSubscribers') : t('publish.topicNoSubscribers')}<//>`}
    <div class="actions"><button class="main" disabled=${work.busy}>${t('common.publish')}</button></div>
  </form>`;
}
