// Retained messages: find the stale one, read it, replace it, delete it.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {useAnswer, withQuery} from '../common/api.js';
import {bytes, t} from '../i18n/text.js';
import {Answered, Badge, Card, Dialog, Field, Notice, Said, Table, Time, Title} from '../common/parts.js';
import {Duration, TopicName, useLimit} from '../common/controls.js';
import {RemovalDialog, target} from '../common/removal.js';
import {Search} from '../common/search.js';
import {Payload} from './payload.js';
import {PublishForm} from './publish.js';
import {ExportCsv} from '../common/csv.js';
import {MessageProperties} from './properties.js';

const PER_PAGE = 100;
const TOTAL_SECONDS = 5;
const PAYLOAD_BYTES = 160;
const WHOLE_BYTES = 65_536;
const OLD_SECONDS = 30 * 86_400;

function age(message) {
  return message.publishedAt ? Date.now() - new Date(message.publishedAt).getTime() : 0;
}

/** Returns whether only the broker publishes to a topic, so that an operator can neither replace nor delete its message. */
export function isReserved(topic) {
  return /^\$(SYS|events|share|sparkplug\/certificates)(\/|$)/.test(topic);
}

export function DeleteRetained({selection, close, done}) {
  return html`<${RemovalDialog} sliced title=${t('retained.deleteRetainedMessages')} confirm=${t('common.delete')} targets=${[target('DELETE', 'retained', selection)]}
    examples=${(response) => response.topics} close=${close} done=${done}><p>${t('retained.newSubscribersNo')}</p><//>`;
}

function Whole({topic, close}) {
  const found = useAnswer(withQuery('retained', {filter: topic, limit: 1, payloadBytes: WHOLE_BYTES}));
  return html`<${Dialog} title=${t('retained.retainedMessage')} close=${close}>
    <${Answered} from=${found}>${(answer) => answer.messages.length === 0 ? html`<p>${t('retained.messageNoLonger')}</p>` : html`
      <pre><${Said} text=${answer.messages[0].topic} whole /></pre>
      <p class="faint">QoS ${answer.messages[0].qos} · ${bytes(answer.messages[0].bytes)} · <${Time} at=${answer.messages[0].publishedAt} />
        ${answer.messages[0].expiresAt && html` · ${t('retained.expires')} ${new Date(answer.messages[0].expiresAt).toLocaleString()}`}</p>
      <${MessageProperties} properties=${answer.messages[0].properties} />
      <pre><${Payload} message=${answer.messages[0]} whole /></pre>`}<//>
  <//>`;
}

/** Reads the whole message first, since the list has only the start of each payload. */
function Replace({topic, done}) {
  const found = useAnswer(withQuery('retained', {filter: topic, limit: 1, payloadBytes: WHOLE_BYTES}));
  return html`<${Answered} from=${found}>${({messages: [message]}) => message?.bytes > WHOLE_BYTES
    ? html`<${Notice} kind="warning" title=${t('retained.tooLargeToEdit', {size: bytes(message.bytes)})} />
      <${PublishForm} topic=${topic} original=${{qos: message.qos}} retained done=${done} />`
    : html`<${PublishForm} topic=${topic} original=${message} retained done=${done} />`}<//>`;
}

function Messages({messages, mayChange, open}) {
  const columns = [
    [t('common.topic'), (message) => html`<${TopicName} topic=${message.topic} />`],
    [t('common.payload'), (message) => html`${message.encoding === 'base64' && !message.sparkplug && !message.decoded?.text && html`<${Badge}>${'Base64'}<//> `}<${Payload} message=${message} />`, 'clipped'],
    [t('common.published'), (message) => html`<span class=${age(message) > OLD_SECONDS * 1000 ? 'old' : ''}><${Time} at=${message.publishedAt} /></span>`, 'short'],
    [t('retained.size'), (message) => bytes(message.bytes), 'number'],
    ['', (message) => html`<div class="actions tight"><button class="small" onClick=${() => open({show: 'whole', topic: message.topic})}>${t('retained.show')}</button>
      ${mayChange && !isReserved(message.topic) && html`<button class="small" onClick=${() => open({show: 'set', topic: message.topic})}>${t('retained.replace')}</button>
        <button class="small danger" onClick=${() => open({show: 'delete', selection: {filter: message.topic}})}>${t('common.delete')}</button>`}</div>`],
  ];
  return html`<${Table} label=${t('common.retainedMessages')} rows=${messages} keyOf=${(message) => message.topic} columns=${columns} empty=${t('retained.noRetainedMessage')} />`;
}

function Total({shown}) {
  const {answer} = useAnswer('nodes', TOTAL_SECONDS);
  const all = answer?.nodes.reduce((sum, node) => sum + (node.retainedMessages ?? 0), 0);
  // The nodes' statistics lag behind the list.
  return html`<p class="faint">${t('retained.total', {n: shown, all: answer ? Math.max(all, shown) : '…'})}</p>`;
}

export function Retained({parameters, mayChange}) {
  const [contains, setContains] = useState(parameters.contains ?? '');
  const [filter, setFilter] = useState(parameters.filter ?? '');
  const [order, setOrder] = useState('oldest');
  const [older, setOlder] = useState('');
  const [opened, open] = useState(null);
  const selection = {contains, filter, olderSeconds: older};
  const [limit, more] = useLimit(PER_PAGE, JSON.stringify([selection, order]));
  const found = useAnswer(withQuery('retained', {...selection, order, limit, payloadBytes: PAYLOAD_BYTES}));
  const close = () => open(null);
  return html`<${Title} text=${t('common.retainedMessages')}><${ExportCsv} path="retained" list="messages" query=${{...selection, order: 'topic', payloadBytes: WHOLE_BYTES}} paged />${mayChange && html`<button class="main" onClick=${() => open({show: 'set'})}>${t('retained.addRetainedMessage')}</button>`}<//>
    <${Card} className="retained">
      <form class="filters" role="search" onSubmit=${(event) => event.preventDefault()}>
        <${Field} label=${t('retained.topicContains')}><${Search} value=${contains} set=${setContains} /><//>
        <${Field} label=${t('common.topicFilter')}><input type="search" placeholder="home/#" value=${filter} onChange=${(event) => setFilter(event.target.value)} /><//>
        <${Duration} label=${t('retained.olderThan')} set=${setOlder} />
        <${Field} label=${t('retained.order')}><select value=${order} onChange=${(event) => setOrder(event.target.value)}>
          <option value="oldest">${t('retained.oldestFirst')}</option><option value="topic">${t('retained.byTopic')}</option></select><//>
      </form>
      <${Answered} from=${found}>${(answer) => {
        const {messages} = answer;
        return html`
          <${Total} shown=${messages.length} />
          <${Messages} messages=${messages} mayChange=${mayChange} open=${open} />
          ${(answer.next || order === 'oldest' && messages.length === limit) && more}
          ${mayChange && messages.length > 1 && !isReserved(filter) && Object.values(selection).some(Boolean) && html`<div><button class="danger" onClick=${() => open({show: 'delete', selection: {...selection, filter: filter || '#'}})}>${t('retained.deleteAllMatching')}</button></div>`}`;
      }}<//>
    <//>
    ${opened?.show === 'whole' && html`<${Whole} topic=${opened.topic} close=${close} />`}
    ${opened?.show === 'delete' && html`<${DeleteRetained} selection=${opened.selection} close=${close} done=${found.reload} />`}
    ${opened?.show === 'set' && html`<${Dialog} title=${opened.topic ? t('retained.replaceRetainedMessage') : t('retained.addRetainedMessage')} close=${close}>
      ${opened.topic ? html`<${Replace} topic=${opened.topic} done=${found.reload} />` : html`<${PublishForm} retained createsOnly done=${found.reload} />`}<//>`}`;
}
