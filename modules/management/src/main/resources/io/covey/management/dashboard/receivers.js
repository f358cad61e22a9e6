// Who receives a topic.
import {html} from './page.js';
import {useState} from './hooks.js';
import {useAnswer, withQuery} from './api.js';
import {t} from './text.js';
import {Answered, Card, ClientLink, Field, Said, Table, Title, address} from './parts.js';
import {State} from './clients.js';

const SHOWN_MAX = 200;

export function Receivers({parameters}) {
  const topic = parameters.topic ?? '';
  const [typed, setTyped] = useState(topic);
  const found = useAnswer(topic ? withQuery('subscriptions', {topic, limit: SHOWN_MAX}) : null, 5);
  return html`<${Title} text=${t('receivers.subscribersTopic')} />
    <${Card}>
      <form class="row" role="search" onSubmit=${(event) => {
        event.preventDefault();
        location.hash = address('receivers', {topic: typed});
      }}>
        <${Field} className="wide" label=${t('common.topic')}><input required type="search" placeholder="home/kitchen/lamp" value=${typed} spellcheck=${false} onInput=${(event) => setTyped(event.target.value)} /><//>
        <button class="main">${t('receivers.find')}</button>
      </form>
      ${topic && html`<${Answered} from=${found}>${(answer) => html`
        <p>${answer.total === 0 ? '' : t('receivers.matchingSubscriptions', {n: answer.total})}</p>
        <${Table} label=${t('receivers.matchingSubscriptionsLabel')} rows=${answer.receivers} keyOf=${(one) => `${one.clientId}\n${one.filter}`} empty=${t('receivers.noSubscriptionMatches')} columns=${[
          [t('common.clientId'), (one) => html`<${ClientLink} id=${one.clientId} />`],
          [t('common.state'), (one) => html`<${State} state=${one.state} />`],
          [t('common.topicFilter'), (one) => html`<${Said} text=${one.filter} />`],
          ['QoS', (one) => one.qos],
          [t('receivers.sharedGroup'), (one) => one.share ? html`<${Said} text=${one.share} />` : '–'],
        ]} />`}<//>`}
    <//>`;
}
