// Who receives a topic.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {useAnswer, withQuery} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Answered, Card, Field, Table, Title, address} from '../common/parts.js';
import {Tabs} from '../common/controls.js';
import {SUBSCRIPTION_COLUMNS, SUBSCRIPTION_TABS} from './subscriptions.js';

const SHOWN_MAX = 200;

export function Receivers({parameters}) {
  const topic = parameters.topic ?? '';
  const [typed, setTyped] = useState(topic);
  const found = useAnswer(topic ? withQuery('subscriptions', {topic, limit: SHOWN_MAX}) : null, 5);
  return html`<${Title} text=${t('common.subscriptions')} /><${Tabs} current="receivers" pages=${SUBSCRIPTION_TABS} />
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
        <${Table} label=${t('receivers.matchingSubscriptionsLabel')} rows=${answer.receivers} keyOf=${(one) => `${one.clientId}\n${one.filter}`} empty=${t('receivers.noSubscriptionMatches')} columns=${SUBSCRIPTION_COLUMNS} />`}<//>`}
    <//>`;
}
